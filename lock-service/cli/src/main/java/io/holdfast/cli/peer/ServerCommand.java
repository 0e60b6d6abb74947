package io.holdfast.cli.peer;

import io.holdfast.cli.common.ExitCodes;
import io.holdfast.cli.common.Signals;
import io.holdfast.server.HoldfastServer;
import io.holdfast.server.config.Config;
import io.holdfast.server.config.ConfigException;
import io.holdfast.server.config.ConfigKeys;
import io.holdfast.server.config.ConfigSources;
import io.holdfast.server.config.DevelopmentNode;
import io.holdfast.server.config.LogFormat;
import io.holdfast.server.config.LogLevel;
import io.holdfast.server.config.OwnAddress;
import io.holdfast.server.gateway.access.AuditLog;
import io.holdfast.server.log.Logging;
import io.holdfast.server.warmup.WarmUp;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code holdfast server}: one peer, in the foreground, until it is told to stop. */
@Command(
    name = "server",
    description = {
      "Run one peer in the foreground until SIGTERM or Ctrl-C. SIGHUP reloads"
          + " principals and certificates. The peers of a new cluster wait for 'holdfast init'."
    },
    footer = {
      "",
      "Configuration keys are described in docs/generated/configuration.md."
          + " Flags override environment variables, which override the file.",
      "",
      "Exit codes: 0 stopped on request, 1 failed, 2 invalid configuration, 65 damaged data.",
      "",
      "Example:",
      "  holdfast server --config peer-1.properties --set log.format=json"
    })
public final class ServerCommand implements Callable<Integer> {
  private static final long READY_POLL_MILLIS = 50;

  @Spec private CommandSpec spec;

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description =
          "Configuration file with 'key = value' lines. Default: HOLDFAST_CONFIG, if set.")
  private @Nullable Path file;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "One configuration key; may be repeated.")
  private List<String> settings = List.of();

  @Option(
      names = "--join",
      description = {
        "Join an existing cluster (cluster.join=true). A new peer starts with an"
            + " empty data directory, and cluster.peers must list the members and this peer. Then run"
            + " 'holdfast member add'."
      })
  private boolean join;

  @Option(
      names = "--found",
      description = {
        "After a restore, or with cluster.auto-init: bootstrap even if a minority of the peers is"
            + " unreachable (cluster.found=true)."
      })
  private boolean found;

  @Option(
      names = "--stop-with-parent",
      hidden = true,
      description = "Stop when standard input is closed, as happens when the parent process dies.")
  private boolean stopWithParent;

  @Option(
      names = "--development",
      description =
          "Run a single throwaway node on port 7070, without authentication, with its data in"
              + " 'development' below data.dir. Meant for the container image.")
  private boolean development;

  @Override
  public Integer call() throws Exception {
    List<String> flags = new ArrayList<>(settings);
    if (join) {
      flags.add("cluster.join=true");
    }
    if (found) {
      flags.add("cluster.found=true");
    }
    Path chosen = file != null ? file : environmentFile();
    ConfigSources sources = new ConfigSources(Optional.ofNullable(chosen), System.getenv(), flags);
    Config config;
    try {
      config = Config.load(development ? DevelopmentNode.of(sources) : sources);
    } catch (ConfigException wrong) {
      PrintWriter err = spec.commandLine().getErr();
      err.println(wrong.getMessage());
      if (!development
          && chosen == null
          && wrong.problems().stream()
              .anyMatch(it -> it.key().equals(ConfigKeys.CLUSTER_PEERS.name()))) {
        err.println("For a single throwaway node, run 'server --development'.");
      }
      return ExitCodes.USAGE;
    }
    if (development) {
      Logging.configure(LogFormat.TEXT, LogLevel.INFO, "peer-1");
      LoggerFactory.getLogger("io.holdfast.server").warn(DevelopmentNode.WARNING);
    }
    return run(config, stopWithParent);
  }

  /** Runs a peer until it is told to stop; returns the exit code. */
  public static int run(@Nullable Path file, List<String> flags, boolean stopWithParent)
      throws Exception {
    return run(
        Config.load(new ConfigSources(Optional.ofNullable(file), System.getenv(), flags)),
        stopWithParent);
  }

  private static int run(Config config, boolean stopWithParent) throws Exception {
    log(config, "peer-" + config.get(ConfigKeys.PEER_ID));
    OwnAddress.check(config).ifPresent(LoggerFactory.getLogger("io.holdfast.server")::warn);
    HoldfastServer server = start(() -> HoldfastServer.start(config));
    atExit(server::close);
    Signals.on("HUP", server::reload);
    // Without this the exit code would be 143, which service managers take for a failure.
    Signals.on("TERM", () -> System.exit(ExitCodes.OK));
    if (stopWithParent) {
      Thread watch = new Thread(ServerCommand::awaitParentsEnd, "parent");
      watch.setDaemon(true);
      watch.start();
    }
    ServiceManager.ready(server);
    warmUpWhenReady(server);
    String failure = server.failure().get();
    Logging.printLast(() -> System.err.println("holdfast: " + failure));
    return ExitCodes.REFUSED;
  }

  /** The log of a start that crashes comes before its stack trace. */
  static HoldfastServer start(Callable<HoldfastServer> start) throws Exception {
    try {
      return start.call();
    } catch (Error e) {
      Logging.flush();
      throw e;
    }
  }

  /** Runs this when the process ends, and then writes the rest of the log. */
  static void atExit(Runnable stop) {
    Runnable hook =
        () -> {
          try {
            stop.run();
          } finally {
            Logging.flush();
          }
        };
    Runtime.getRuntime().addShutdownHook(new Thread(hook, "stop"));
  }

  /** Not earlier, because the warm-up would compete with the start for the CPU. */
  private static void warmUpWhenReady(HoldfastServer server) throws InterruptedException {
    while (!server.state().ready()) {
      if (server.failure().isDone()) {
        return;
      }
      Thread.sleep(READY_POLL_MILLIS);
    }
    WarmUp.startOnce();
  }

  /**
   * Sets up the log as a peer's configuration says.
   *
   * @param who stands in each of its lines
   */
  static void log(Config config, String who) {
    Logging.configureQueued(
        config.get(ConfigKeys.LOG_FORMAT), config.get(ConfigKeys.LOG_LEVEL), who);
    config
        .find(ConfigKeys.AUDIT_FILE)
        .ifPresent(audit -> Logging.auditTo(audit, AuditLog.LOGGER, who));
  }

  private static @Nullable Path environmentFile() {
    String named = System.getenv("HOLDFAST_CONFIG");
    return named == null || named.isEmpty() ? null : Path.of(named);
  }

  private static void awaitParentsEnd() {
    try {
      while (System.in.read() >= 0) {
        // The parent process sends nothing; only the end of standard input has a meaning.
      }
    } catch (IOException gone) {
      // A broken pipe means the same as its end.
    }
    System.exit(ExitCodes.OK);
  }
}
