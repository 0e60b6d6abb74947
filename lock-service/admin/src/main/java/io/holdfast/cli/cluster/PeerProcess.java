package io.holdfast.cli.cluster;

import io.holdfast.cli.cluster.ClusterPlan.PeerPlan;
import io.holdfast.cli.http.HttpApi;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * One peer in its own process. The process ends when its standard input closes, so that it cannot
 * outlive the command that started it.
 */
public final class PeerProcess {
  private static final String MAIN_CLASS = "io.holdfast.cli.Main";
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);
  private static final long PROBE_INTERVAL_MILLIS = 20;
  private static final int LOG_TAIL_LINES = 15;

  private final PeerPlan plan;
  private final Process process;

  private PeerProcess(PeerPlan plan, Process process) {
    this.plan = plan;
    this.process = process;
  }

  /** Starts a peer from this process's class path. */
  static PeerProcess start(PeerPlan plan, List<String> jvmOptions) {
    List<String> command = new ArrayList<>();
    command.add(RunningJava.program());
    // The launcher names its class-data archive, with which the peers start faster too.
    String classes = System.getProperty("holdfast.classes");
    if (classes != null) {
      command.add("-XX:SharedArchiveFile=" + classes);
      command.add("-Xlog:cds*=off");
    }
    String bootJars = System.getProperty("holdfast.boot-jars");
    if (bootJars != null) {
      command.add("-Xbootclasspath/a:" + bootJars); // as when the archive was made
    }
    command.addAll(jvmOptions);
    command.add("-cp");
    command.add(System.getProperty("java.class.path"));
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
      ProcessBuilder builder =
          new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.appendTo(plan.logFile().toFile()));
      // Only the file configures a local peer; the shell's variables may be meant for another
      // cluster.
      builder.environment().keySet().removeIf(name -> name.startsWith("HOLDFAST_"));
      builder.environment().putAll(environment);
      return new PeerProcess(plan, builder.start());
    } catch (IOException e) {
      throw new UncheckedIOException("peer " + plan.id() + " could not be started", e);
    }
  }

  public PeerPlan plan() {
    return plan;
  }

  public long pid() {
    return process.pid();
  }

  public boolean isAlive() {
    return process.isAlive();
  }

  /** Ends the process at once, as a crash does (SIGKILL), and waits until it is gone. */
  public void kill() throws InterruptedException {
    process.destroyForcibly().waitFor();
  }

  /**
   * Asks the process to stop (SIGTERM) and waits.
   *
   * @return whether it ended in time; it is killed when it did not
   */
  public boolean stop(Duration patience) throws InterruptedException {
    process.destroy();
    if (process.waitFor(patience.toMillis(), TimeUnit.MILLISECONDS)) {
      return true;
    }
    kill();
    return false;
  }

  void requestStop() {
    process.destroy();
  }

  /** Waits until the process has ended by itself. */
  public int awaitEnd() throws InterruptedException {
    return process.waitFor();
  }

  /**
   * Waits until the peer serves.
   *
   * @throws IllegalStateException if it ends or is not ready in time; the message holds the end of
   *     its log
   */
  public void awaitReady(Duration patience) throws InterruptedException {
    long deadline = System.nanoTime() + patience.toNanos();
    HttpApi http = new HttpApi(List.of(), PROBE_TIMEOUT, null, Optional.empty());
    URI address = URI.create("http://" + plan.clientAddress());
    while (http.page(address, "/health/ready").isEmpty()) {
      if (process.waitFor(PROBE_INTERVAL_MILLIS, TimeUnit.MILLISECONDS)) {
        throw new IllegalStateException(
            "peer " + plan.id() + " ended with exit code " + process.exitValue() + logTail());
      }
      if (System.nanoTime() - deadline > 0) {
        throw new IllegalStateException(
            "peer "
                + plan.id()
                + " was not ready after "
                + patience.toSeconds()
                + " s"
                + logTail());
      }
    }
  }

  private String logTail() {
    try {
      List<String> lines = Files.readAllLines(plan.logFile(), StandardCharsets.UTF_8);
      List<String> tail = lines.subList(Math.max(0, lines.size() - LOG_TAIL_LINES), lines.size());
      return ". The end of its log (" + plan.logFile() + "):\n  " + String.join("\n  ", tail);
    } catch (IOException e) {
      return ". Its log " + plan.logFile() + " cannot be read: " + e.getMessage();
    }
  }
}
