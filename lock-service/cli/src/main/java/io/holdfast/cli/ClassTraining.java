package io.holdfast.cli;

import io.holdfast.cli.cluster.ClusterPlan;
import io.holdfast.cli.cluster.Folders;
import io.holdfast.cli.common.ExitCodes;
import io.holdfast.cli.http.AdminClient;
import io.holdfast.client.HoldfastClient;
import io.holdfast.server.HoldfastServer;
import io.holdfast.server.config.Config;
import io.holdfast.server.config.ConfigSources;
import io.holdfast.server.config.LogFormat;
import io.holdfast.server.config.LogLevel;
import io.holdfast.server.log.Logging;
import io.holdfast.server.storage.DurableFile;
import io.holdfast.server.warmup.WarmUp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Runs three peers in this process and uses them as a client does. The launcher starts it once with
 * {@code -XX:ArchiveClassesAtExit}: the JVM then keeps the classes that were loaded, and every
 * later start maps them instead of reading the jars.
 */
final class ClassTraining {
  private static final int PEERS = 3;

  /** The least that the configuration allows. */
  private static final int SNAPSHOT_ENTRIES = 100;

  private static final long MILLIS_MAX = Duration.ofMinutes(1).toMillis();

  private ClassTraining() {}

  public static void main(String[] arguments) throws Exception {
    int code = ExitCodes.OK;
    try {
      train();
    } catch (Exception e) {
      System.err.println(e);
      code = ExitCodes.REFUSED;
    }
    System.exit(code); // The threads of the peers would go on.
  }

  private static void train() throws Exception {
    PeerJvm.configure();
    Logging.configure(LogFormat.TEXT, LogLevel.INFO, "classes");
    WarmUp.run(); // A peer runs it in the background, where it might not finish before the exit.
    Path directory = Files.createTempDirectory("holdfast-classes");
    Runtime.getRuntime().addShutdownHook(new Thread(() -> delete(directory), "delete"));
    ClusterPlan plan =
        ClusterPlan.onFreePorts("classes", directory, PEERS)
            .with(
                List.of("cluster.auto-init = true", "snapshot.log-entries = " + SNAPSHOT_ENTRIES));
    for (ClusterPlan.PeerPlan peer : plan.peers()) {
      Path file = peer.configurationFile();
      DurableFile.write(file, plan.configurationOf(peer));
      if (peer.id() == PEERS) {
        Thread command = new Thread(() -> run("server", "--config", file.toString()), "server");
        command.setDaemon(true);
        command.start();
      } else {
        HoldfastServer.start(
            Config.load(new ConfigSources(Optional.of(file), Map.of(), List.of())));
      }
    }
    String peers = String.join(",", plan.clientAddresses());
    long begun = System.nanoTime();
    while (run("status", "-e", peers) != ExitCodes.OK) {
      if (Duration.ofNanos(System.nanoTime() - begun).toMillis() > MILLIS_MAX) {
        throw new IllegalStateException("the peers did not elect a leader");
      }
    }
    run("acquire", "-e", peers, "--ttl", "10s", "classes/one");
    run("lock", "-e", peers, "classes/two", "--", "true");
    run(
        "lock",
        "-e",
        peers,
        "--every",
        "1d",
        "--zone",
        "Europe/Berlin",
        "classes/job",
        "--",
        "true");
    run("once", "-e", peers, "--cron", "@hourly", "--wait", "10s", "classes/cron", "--", "true");
    run("jobs", "-e", peers);
    try (HoldfastClient client = HoldfastClient.connect(peers)) {
      for (int entries = 0; entries <= SNAPSHOT_ENTRIES; entries += 2) {
        client.lock("classes/three").acquire().close();
      }
    }
    AdminClient.plainAt(plan.clientAddresses().get(0), Duration.ofMillis(MILLIS_MAX)).metrics();
    run("locks", "-e", peers);
    run("sessions", "-e", peers);
    run("member", "list", "-e", peers);
  }

  private static int run(String... arguments) {
    return Main.run(arguments);
  }

  private static void delete(Path directory) {
    try {
      Folders.delete(directory);
    } catch (IOException left) {
      // A temporary folder that stays behind does no harm.
    }
  }
}
