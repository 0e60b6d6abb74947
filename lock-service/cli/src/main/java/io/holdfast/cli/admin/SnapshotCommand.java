package io.holdfast.cli.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.cli.common.Connection;
import io.holdfast.cli.common.ExitCodes;
import io.holdfast.cli.http.HttpApi;
import io.holdfast.cli.text.Durations;
import io.holdfast.locks.view.MachineCounts;
import io.holdfast.raft.PeerId;
import io.holdfast.server.OfflineRestore;
import io.holdfast.server.backup.BackupFile;
import io.holdfast.server.backup.BackupRestore;
import io.holdfast.server.backup.DirectoryBackup;
import io.holdfast.server.config.Config;
import io.holdfast.server.config.ConfigException;
import io.holdfast.server.config.ConfigKeys;
import io.holdfast.server.config.ConfigSources;
import io.holdfast.server.storage.DurableFile;
import io.holdfast.service.backup.BackupException;
import io.holdfast.service.backup.BackupHeader;
import io.holdfast.service.backup.BackupReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code holdfast snapshot}: backups of a cluster. */
@Command(
    name = "snapshot",
    description = "Save, inspect or restore a backup of the cluster's state.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      SnapshotCommand.Save.class,
      SnapshotCommand.Inspect.class,
      SnapshotCommand.Restore.class
    },
    footer = {
      "",
      "docs/operations.md describes backup and restore.",
      "",
      "Exit codes: 0 done, 1 refused or damaged, 2 usage, 4 unavailable."
    })
public final class SnapshotCommand {
  private SnapshotCommand() {}

  /** {@code holdfast snapshot save}. */
  @Command(
      name = "save",
      mixinStandardHelpOptions = true,
      description = {
        "Save the state of a running cluster to a file. The backup contains"
            + " everything acknowledged before the command started. The file gets its"
            + " final name only after a trial restore succeeds, and no existing file is"
            + " overwritten.",
        "",
        "With --data-dir, read the data directory of a stopped peer instead, without changing it."
            + " That peer may lack the latest changes. Use this if the other disks are lost."
      },
      footer = {
        "",
        "Example:",
        "  holdfast snapshot save monday.backup",
        "  holdfast snapshot save rescued.backup --data-dir /var/lib/holdfast"
      })
  static final class Save implements Callable<Integer> {
    @Spec private CommandSpec spec;
    @Mixin private Connection connection;

    @Parameters(paramLabel = "FILE", description = "Destination file; must not exist.")
    private Path file;

    @Option(
        names = "--data-dir",
        paramLabel = "DIR",
        description = "Read this data directory of a stopped peer, and contact no cluster.")
    private @Nullable Path dataDirectory;

    @Option(names = "--json", description = "Print a summary of the backup as JSON.")
    private boolean json;

    @Override
    public Integer call() throws InterruptedException, IOException, BackupException {
      if (Files.exists(file)) {
        throw new FileAlreadyExistsException(file + " already exists; choose another file name");
      }
      Path absolute = file.toAbsolutePath();
      if (!Files.isDirectory(absolute.resolveSibling("."))) {
        throw new IOException("directory " + absolute.getParent() + " does not exist");
      }
      Content content;
      Optional<PeerId> survivor;
      try (DurableFile backup = DurableFile.begin(file)) {
        survivor = fetch(backup.partial());
        content = prove(backup.partial());
        backup.commit();
      }
      print(spec, file, content, json);
      survivor.ifPresent(peer -> warnOfGaps(peer, content.header()));
      return ExitCodes.OK;
    }

    /** Returns the stopped peer that the backup comes from, if any. */
    private Optional<PeerId> fetch(Path target)
        throws InterruptedException, IOException, BackupException {
      if (dataDirectory == null) {
        connection.admin().downloadBackup(target);
        return Optional.empty();
      }
      try {
        return Optional.of(DirectoryBackup.save(dataDirectory, target));
      } catch (AccessDeniedException denied) {
        throw new IOException("permission denied: " + denied.getFile(), denied);
      } catch (OutOfMemoryError full) {
        throw heapTooSmall(full);
      }
    }

    private void warnOfGaps(PeerId peer, BackupHeader header) {
      spec.commandLine()
          .getErr()
          .printf(
              "holdfast: the log of %s ends at index %d, term %d. Later changes that other peers"
                  + " acknowledged may be missing: grants, semaphore limits, or a higher"
                  + " session.ttl-max-millis. The last entries may never have been committed."
                  + " Tokens do not repeat after a restore. If several directories survive, use the"
                  + " one with the highest term, then the highest index.%n",
              peer, header.last().index(), header.last().term());
    }
  }

  /** {@code holdfast snapshot inspect}. */
  @Command(
      name = "inspect",
      mixinStandardHelpOptions = true,
      description = "Verify a backup with a trial restore in memory, and print a summary.",
      footer = {"", "Example:", "  holdfast snapshot inspect monday.backup"})
  static final class Inspect implements Callable<Integer> {
    @Spec private CommandSpec spec;

    @Parameters(paramLabel = "FILE", description = "The backup.")
    private Path file;

    @Option(names = "--json", description = "Print one JSON object.")
    private boolean json;

    @Override
    public Integer call() throws BackupException {
      print(spec, file, prove(file), json);
      return ExitCodes.OK;
    }
  }

  /** {@code holdfast snapshot restore}. */
  @Command(
      name = "restore",
      mixinStandardHelpOptions = true,
      description = {
        "Create the data directory of a new cluster's first peer from a backup."
            + " Run this for one peer and start the others with empty directories; they"
            + " receive the state from it. The old cluster must be permanently shut"
            + " down. New tokens are greater than those of any earlier cluster, and all"
            + " sessions are ended, so every lock is free. When run as root, the files"
            + " are given to the owner of the data directory, or of its parent if the"
            + " directory does not exist."
      },
      footer = {
        "",
        "The options below set the server's configuration keys. --config supplies"
            + " more from a file, ideally the one that the peer will be started with."
            + " Environment variables such as HOLDFAST_DATA_DIR apply as they do for a"
            + " server.",
        "",
        "Example:",
        "  holdfast snapshot restore monday.backup --config peer-1.properties",
        "  holdfast snapshot restore --no-backup --config peer-1.properties"
      })
  static final class Restore implements Callable<Integer> {
    @Spec private CommandSpec spec;

    @Parameters(paramLabel = "FILE", arity = "0..1", description = "The backup.")
    private @Nullable Path file;

    @Option(
        names = "--no-backup",
        description =
            "In place of FILE: start from an empty state, with tokens above those of any earlier"
                + " cluster. They come from this machine's clock, which must be correct.")
    private boolean noBackup;

    @Option(
        names = "--config",
        paramLabel = "FILE",
        description = "The new peer's configuration: lines of 'key = value'.")
    private @Nullable Path configuration;

    @Option(
        names = "--data-dir",
        paramLabel = "DIR",
        description = "data.dir: the destination; must be empty or not exist.")
    private @Nullable Path dataDirectory;

    @Option(
        names = "--cluster-id",
        paramLabel = "ID",
        description = "cluster.id: name of the new cluster; must differ from the backup's.")
    private @Nullable String clusterId;

    @Option(names = "--peer-id", paramLabel = "N", description = "peer.id: the ID of this peer.")
    private @Nullable Integer peerId;

    @Option(
        names = "--peers",
        paramLabel = "ID=HOST:PORT:PORT,...",
        description = "cluster.peers: all peers of the new cluster.")
    private @Nullable String peers;

    @Override
    public Integer call() throws BackupException, IOException {
      if (noBackup == (file != null)) {
        throw new ParameterException(spec.commandLine(), "give either FILE or --no-backup");
      }
      List<String> settings = new ArrayList<>();
      add(settings, "client.bind-host", "localhost"); // No port is opened, so none needs a guard.
      add(settings, "data.dir", dataDirectory);
      add(settings, "cluster.id", clusterId);
      add(settings, "peer.id", peerId);
      add(settings, "cluster.peers", peers);
      Config config;
      try {
        config =
            Config.load(
                new ConfigSources(Optional.ofNullable(configuration), System.getenv(), settings));
      } catch (ConfigException e) {
        spec.commandLine().getErr().println(e.getMessage());
        return ExitCodes.USAGE;
      }
      BackupRestore.Outcome outcome;
      try {
        outcome =
            file == null
                ? OfflineRestore.withoutBackup(config)
                : OfflineRestore.restore(file, config);
      } catch (OutOfMemoryError full) {
        throw heapTooSmall(full);
      }
      PrintWriter out = spec.commandLine().getOut();
      out.printf(
          "restored %s%n  log continues after index %d%n  tokens continue above"
              + " %d%n  %d session(s) ended%n  the data directory belongs to user"
              + " %s%nClients may trust their leases for up to %s after the old"
              + " cluster stopped. When that time has passed or%nthose clients have"
              + " stopped, start this peer, and the others with empty data directories.%n",
          file == null ? "an empty state" : file,
          outcome.last().index(),
          outcome.tokenFloor(),
          outcome.sessionsEnded(),
          Files.getOwner(config.get(ConfigKeys.DATA_DIR)).getName(),
          Durations.exact(outcome.leaseMillisMax()));
      if (file == null) {
        out.printf(
            "The tokens are derived from this machine's clock, which reads %s. If that is wrong, do not%nstart this peer: correct the clock, and restore into an empty directory again.%n",
            Instant.now().truncatedTo(ChronoUnit.SECONDS));
      }
      if (outcome.locksKept() > 0) {
        out.printf(
            "%d lock(s) that were released with keepFor stay locked for that time,"
                + " because the backup is from%nan earlier version. 'holdfast"
                + " force-release' releases them.%n",
            outcome.locksKept());
      }
      return ExitCodes.OK;
    }

    private static void add(List<String> settings, String key, @Nullable Object value) {
      if (value != null) {
        settings.add(key + "=" + value);
      }
    }
  }

  /** What a backup holds. */
  private record Content(
      BackupHeader header,
      MachineCounts counts,
      long longestTtlMillis,
      long leaseMillisMax,
      long stateBytes) {}

  private static Content prove(Path file) throws BackupException {
    try {
      return readAndRehearse(file);
    } catch (OutOfMemoryError full) {
      throw heapTooSmall(full);
    }
  }

  private static Content readAndRehearse(Path file) throws BackupException {
    BackupReader.Backup backup = BackupFile.read(file);
    Content content =
        new Content(
            backup.header(),
            backup.machine().capacity().counts(),
            backup.longestTtlMillis(),
            backup.leaseMillisMax(),
            backup.stateBytes());
    BackupRestore.rehearse(backup, Instant.now());
    return content;
  }

  private static BackupException heapTooSmall(OutOfMemoryError full) {
    return new BackupException(
        "the backup does not fit into a heap of "
            + (Runtime.getRuntime().maxMemory() >> 20)
            + " MB; give this command the heap of a peer, such as HOLDFAST_JAVA_OPTS=-Xmx2g",
        full);
  }

  private static void print(CommandSpec spec, Path file, Content backup, boolean asJson) {
    PrintWriter out = spec.commandLine().getOut();
    MachineCounts counts = backup.counts();
    List<String> peers =
        backup.header().configuration().members().keySet().stream().map(PeerId::toString).toList();
    if (asJson) {
      ObjectNode root = HttpApi.object();
      root.put("file", file.toString());
      root.put("cluster", backup.header().clusterId());
      root.put("index", backup.header().last().index());
      root.put("term", backup.header().last().term());
      ArrayNode list = root.putArray("peers");
      peers.forEach(list::add);
      root.put("sessions", counts.sessions());
      root.put("longestTtlMillis", backup.longestTtlMillis());
      root.put("leaseMillisMax", backup.leaseMillisMax());
      root.put("locks", counts.locks());
      root.put("holds", counts.holds());
      root.put("stateBytes", backup.stateBytes());
      out.println(HttpApi.text(root));
    } else {
      out.printf(
          "%s is intact%n  cluster %s, index %d, term %d, peers %s%n  %d lock(s),"
              + " %d hold(s), %d session(s), longest TTL %s%n  trial restore"
              + " succeeded; a lease may outlive the cluster by up to %s%n",
          file,
          backup.header().clusterId(),
          backup.header().last().index(),
          backup.header().last().term(),
          peers.stream().collect(Collectors.joining(" ")),
          counts.locks(),
          counts.holds(),
          counts.sessions(),
          Durations.exact(backup.longestTtlMillis()),
          Durations.exact(backup.leaseMillisMax()));
    }
  }
}
