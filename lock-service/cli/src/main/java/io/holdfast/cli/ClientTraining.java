package io.holdfast.cli;

import io.holdfast.cli.cluster.ClusterPlan;
import io.holdfast.cli.cluster.Folders;
import io.holdfast.cli.cluster.LocalCluster;
import io.holdfast.cli.cluster.PeerProcess;
import io.holdfast.cli.cluster.ServerCertificate;
import io.holdfast.cli.common.ExitCodes;
import io.holdfast.cli.common.StopSignals;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs the common client commands, so that {@code holdfast prepare} learns which classes belong in
 * their class archive. The peer is another process, whose classes stay out of it. It uses TLS,
 * because a plain connection needs hardly a class that a secured one does not.
 */
final class ClientTraining {
  private static final List<String> COMMANDS =
      List.of(
          "lock --wait 1m --timeout 1m classes/lock true",
          "lock classes/lock true",
          "once --every 1d --zone Europe/Berlin classes/every true",
          "once --cron @hourly --wait 10s classes/cron true",
          "acquire --ttl 10s classes/acquire",
          "status",
          "jobs",
          "locks",
          "sessions",
          "status --help");

  private ClientTraining() {}

  public static void main(String[] arguments) throws Exception {
    Path directory = Files.createTempDirectory("holdfast-classes");
    try {
      train(directory);
    } finally {
      Folders.delete(directory);
    }
  }

  private static void train(Path directory) throws Exception {
    StopSignals.install();
    ServerCertificate tls =
        ServerCertificate.create(directory, "peer", "-keyalg", "EC", "-ext", "san=ip:127.0.0.1");
    ClusterPlan plan =
        ClusterPlan.onFreePorts("classes", directory, 1)
            .with(
                List.of(
                    "tls.enabled = true",
                    "tls.certificate-file = " + tls.certificate(),
                    "tls.key-file = " + tls.key()));
    try (LocalCluster cluster = new LocalCluster(plan, List.of("-XX:TieredStopAtLevel=1"))) {
      PeerProcess peer = cluster.start(1);
      for (String command : COMMANDS) {
        List<String> words = new ArrayList<>(List.of(command.split(" ", -1)));
        words.addAll(
            1, List.of("-e", plan.peer(1).clientAddress(), "--tls-ca=" + tls.certificate()));
        int exitCode = Main.run(words.toArray(String[]::new));
        if (exitCode != ExitCodes.OK) {
          throw new IllegalStateException(
              "'" + command + "' exited with " + exitCode + peer.logTail());
        }
      }
    }
  }
}
