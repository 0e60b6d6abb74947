package io.holdfast.bench.compare;

import io.holdfast.bench.worker.Measured;
import io.holdfast.bench.worker.Order;
import io.holdfast.bench.worker.Orders;
import io.holdfast.bench.worker.Recording;
import io.holdfast.bench.worker.Worker;
import io.holdfast.bench.worker.Workload;
import io.holdfast.cli.cluster.ChildProcess;
import io.holdfast.cli.cluster.RunningJava;
import java.io.IOException;
import java.io.Serializable;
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

  /** A worker that builds a link has its own network and processes, which end with it. */
  private static final List<String> ISOLATED =
      List.of("unshare", "--net", "--pid", "--kill-child", "--mount-proc");

  private static final long END_PATIENCE_SECONDS = 60;

  private final String title;
  private final Path log;
  private final Process process;
  private volatile String version = "";

  private WorkerProcess(String title, Path log, Process process) {
    this.title = title;
    this.log = log;
    this.process = process;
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
    List<String> command = new ArrayList<>(contender.setup().link() == null ? List.of() : ISOLATED);
    command.add(RunningJava.program());
    command.addAll(JVM_OPTIONS);
    command.addAll(programs.workerOptions(contender));
    command.addAll(List.of(Worker.class.getName(), contender.factory(), directory.toString()));
    Process process = new ProcessBuilder(command).redirectError(log.toFile()).start();
    Orders.write(process.getOutputStream(), contender.setup());
    return new WorkerProcess(contender.title(), log, process);
  }

  /** Waits until the system serves, or says why it does not. */
  void awaitReady() throws IOException {
    version = (String) answer();
  }

  String version() {
    return version;
  }

  Measured load(Load load, int warmUpSeconds, int seconds, int extra) throws IOException {
    Workload workload = load.workload();
    return ask(it -> workload.measure(it, warmUpSeconds, seconds, extra));
  }

  /** Waits until the worker has carried an order out, and returns its answer. */
  <A> A ask(Order<A> order) throws IOException {
    return begin(order).await();
  }

  /** The answer to an order that has begun. */
  interface Pending<A> {
    A await() throws IOException;
  }

  /** The answer must be awaited before the next order. */
  @SuppressWarnings("unchecked") // The worker answers with what the order returned.
  <A> Pending<A> begin(Order<A> order) throws IOException {
    Orders.write(process.getOutputStream(), order);
    return () -> (A) answer();
  }

  /** Records a short history of one lock. */
  void record(String lock, Path file) throws IOException {
    String name = file.toAbsolutePath().toString();
    run(it -> Recording.write(it.system(), lock, Path.of(name)));
  }

  /** An order without a result. */
  interface Action extends Serializable {
    void carryOut(Worker worker) throws Exception;
  }

  /** As {@link #ask}. */
  void run(Action action) throws IOException {
    ask(
        it -> {
          action.carryOut(it);
          return true;
        });
  }

  private Object answer() throws IOException {
    Object answer =
        Orders.read(process.getInputStream()).orElse(new Order.Failure(title + " ended"));
    if (answer instanceof Order.Failure failure) {
      throw new IOException(failure.message() + "\n" + tail());
    }
    return answer;
  }

  private String tail() throws IOException {
    List<String> lines = ChildProcess.logLines(log);
    return String.join("\n", lines.subList(Math.max(0, lines.size() - 10), lines.size()));
  }

  /** Asks the worker to end, by ending its input. */
  void requestStop() {
    try {
      process.getOutputStream().close();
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
