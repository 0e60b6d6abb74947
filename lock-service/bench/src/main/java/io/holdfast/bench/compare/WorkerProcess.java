package io.holdfast.bench.compare;

import io.holdfast.bench.worker.Burst;
import io.holdfast.bench.worker.Line;
import io.holdfast.bench.worker.Measured;
import io.holdfast.bench.worker.RollingRestart;
import io.holdfast.bench.worker.Worker;
import io.holdfast.cli.cluster.ChildProcess;
import io.holdfast.cli.cluster.RunningJava;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The process that runs one system's members and clients. For one thread, but for close. */
final class WorkerProcess implements AutoCloseable {
  /** The same for every system's clients. */
  private static final List<String> JVM_OPTIONS =
      List.of("-XX:+UseSerialGC", "-XX:-UsePerfData", "-Xmx1g");

  private static final long END_PATIENCE_SECONDS = 60;

  private final String title;
  private final Path log;
  private final Process process;
  private final BufferedReader answers;
  private final BufferedWriter orders;
  private volatile String version = "";

  private WorkerProcess(String title, Path log, Process process) {
    this.title = title;
    this.log = log;
    this.process = process;
    this.answers = process.inputReader(StandardCharsets.UTF_8);
    this.orders = process.outputWriter(StandardCharsets.UTF_8);
  }

  /**
   * Starts a system; does not wait until it serves.
   *
   * @param directory for its data and logs
   */
  static WorkerProcess start(Contender contender, Programs programs, Path directory)
      throws IOException {
    Files.createDirectories(directory);
    Path log = directory.resolve("worker.log");
    List<String> command = new ArrayList<>();
    command.add(RunningJava.program());
    command.addAll(JVM_OPTIONS);
    command.addAll(programs.workerOptions(contender));
    command.addAll(List.of(Worker.class.getName(), contender.factory(), directory.toString()));
    if (contender.zones() > 0) {
      command.add(String.valueOf(contender.zones()));
    }
    Process process = new ProcessBuilder(command).redirectError(log.toFile()).start();
    return new WorkerProcess(contender.title(), log, process);
  }

  /** Waits until the system serves, or says why it does not. */
  void awaitReady() throws IOException {
    version = answer("ready").text("version");
  }

  String version() {
    return version;
  }

  Measured load(Load load, int warmUpSeconds, int seconds, int extra) throws IOException {
    order(load.order().with("warmUp", warmUpSeconds).with("seconds", seconds).with("extra", extra));
    return Measured.fromLine(answer("measured"));
  }

  /** Signals the leader under load, and returns the milliseconds until the next grant. */
  double failOver(Signal signal, String lockPrefix) throws IOException {
    order(Line.of("failover").with("signal", signal).with("lock", lockPrefix));
    return answer("outage").real("millis");
  }

  /** Restarts all members gracefully, one at a time, under load. */
  RollingRestart rollingRestart(String lockPrefix) throws IOException {
    order(Line.of("restart").with("lock", lockPrefix));
    return RollingRestart.fromLine(answer("restarted"));
  }

  /** Starts this many new clients at one instant. */
  Burst burst(int hosts) throws IOException {
    order(Line.of("burst").with("hosts", hosts));
    return Burst.fromLine(answer("burst"));
  }

  /** Acquires locks that no load uses until this many are held. */
  void hold(int locks) throws IOException {
    order(Line.of("hold").with("locks", locks));
    answer("held");
  }

  /** The delay between the members since the last call. */
  Results.Delay takePeerDelay() throws IOException {
    return takePeerDelay(/* near= */ false);
  }

  /**
   * @param near whether to return that of the near follower's link instead of all others
   */
  Results.Delay takePeerDelay(boolean near) throws IOException {
    Line delay = takeDelays(near);
    if (delay.number("messages") == 0) {
      throw new IOException("no message between the members passed through the proxy");
    }
    return new Results.Delay(delay.number("p50"), delay.number("p99"));
  }

  private Line takeDelays(boolean near) throws IOException {
    order(Line.of("delay").with("near", near));
    return answer("delay");
  }

  /** Sets the delays between the members, and forgets those that were achieved so far. */
  void arrange(Network network) throws IOException {
    order(network.order());
    answer("arranged");
    takeDelays(/* near= */ false);
  }

  /** Records a short history of one lock. */
  void record(String lock, Path file) throws IOException {
    order(Line.of("record").with("lock", lock).with("file", file.toAbsolutePath()));
    answer("recorded");
  }

  private void order(Line line) throws IOException {
    orders.write(line.encode());
    orders.newLine();
    orders.flush();
  }

  private Line answer(String expected) throws IOException {
    String text = answers.readLine();
    if (text == null) {
      throw new IOException(title + " ended\n" + tail());
    }
    Line line = Line.decode(text);
    if (!line.word().equals(expected)) {
      throw new IOException(line.values().getOrDefault("message", text) + "\n" + tail());
    }
    return line;
  }

  private String tail() throws IOException {
    List<String> lines = ChildProcess.logLines(log);
    return String.join("\n", lines.subList(Math.max(0, lines.size() - 10), lines.size()));
  }

  /** Asks the worker to end, by ending its input. */
  void requestStop() {
    try {
      orders.close();
    } catch (IOException e) {
      process.destroy();
    }
  }

  /** Asks the worker to end, waits, and kills it if it does not end in time. */
  @Override
  public void close() {
    requestStop();
    try {
      if (!process.waitFor(END_PATIENCE_SECONDS, TimeUnit.SECONDS)) {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().waitFor();
      }
    } catch (InterruptedException e) {
      process.destroy();
      Thread.currentThread().interrupt();
    }
  }
}
