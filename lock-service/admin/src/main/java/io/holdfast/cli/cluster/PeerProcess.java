package io.holdfast.cli.cluster;

import io.holdfast.cli.cluster.ClusterPlan.PeerPlan;
import io.holdfast.cli.http.AdminClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * One peer in its own process. The process ends when its standard input closes, so that it cannot
 * outlive the command that started it.
 */
public final class PeerProcess extends ChildProcess {
  private static final String MAIN_CLASS = "io.holdfast.cli.Main";
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

  private final PeerPlan plan;

  private PeerProcess(PeerPlan plan, ProcessBuilder command) throws IOException {
    super("peer " + plan.id(), command, plan.logFile(), Logged.ALL);
    this.plan = plan;
  }

  /** Starts a peer from this process's class path. */
  static PeerProcess start(PeerPlan plan, List<String> jvmOptions) {
    List<String> command = new ArrayList<>();
    command.add(RunningJava.program());
    command.addAll(jvmOptions);
    command.addAll(RunningJava.classOptions());
    command.add(MAIN_CLASS);
    return start(plan, command, Map.of());
  }

  /** Starts a peer as an operator does, with this process's Java. */
  static PeerProcess launch(PeerPlan plan, Path launcher, List<String> jvmOptions) {
    return start(
        plan,
        List.of(launcher.toString()),
        Map.of(
            "JAVA_HOME", System.getProperty("java.home"),
            "HOLDFAST_JAVA_OPTS", String.join(" ", jvmOptions)));
  }

  private static PeerProcess start(
      PeerPlan plan, List<String> program, Map<String, String> environment) {
    List<String> command = new ArrayList<>(program);
    command.addAll(
        List.of("server", "--config", plan.configurationFile().toString(), "--stop-with-parent"));
    try {
      ProcessBuilder builder = new ProcessBuilder(command);
      // Only the file configures a local peer; the shell's variables may be meant for another
      // cluster.
      builder.environment().keySet().removeIf(name -> name.startsWith("HOLDFAST_"));
      builder.environment().put(ClusterPlan.AUTO_INIT, "true");
      builder.environment().putAll(environment);
      return new PeerProcess(plan, builder);
    } catch (IOException e) {
      throw new UncheckedIOException("peer " + plan.id() + " could not be started", e);
    }
  }

  public PeerPlan plan() {
    return plan;
  }

  /**
   * Waits until the peer serves.
   *
   * @throws IllegalStateException if it ends or is not ready in time; the message holds the end of
   *     its log
   */
  public void awaitReady(Duration timeout) throws InterruptedException {
    await(
        "it is ready", timeout, AdminClient.plainAt(plan.clientAddress(), PROBE_TIMEOUT)::isReady);
  }
}
