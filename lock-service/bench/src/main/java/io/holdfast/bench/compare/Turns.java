package io.holdfast.bench.compare;

import io.holdfast.bench.worker.Burst;
import io.holdfast.bench.worker.Figure;
import io.holdfast.bench.worker.Measured;
import io.holdfast.bench.worker.Order;
import io.holdfast.bench.worker.RollingRestart;
import io.holdfast.bench.worker.Zones;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Starts the systems, gives them their turns, and stops them. */
final class Turns implements AutoCloseable {
  private final Plan.Timing timing;
  private final Programs programs;
  private final Path directory;
  private final Results results;
  private final PrintWriter progress;
  private final long beganNanos = System.nanoTime();
  private final Map<Contender, WorkerProcess> workers = new ConcurrentHashMap<>();
  private volatile boolean closing;
  private boolean clean = true;

  /**
   * @param directory for data
   */
  Turns(
      Plan.Timing timing,
      Programs programs,
      Path directory,
      Results results,
      PrintWriter progress) {
    this.timing = timing;
    this.programs = programs;
    this.directory = directory;
    this.results = results;
    this.progress = progress;
  }

  Programs programs() {
    return programs;
  }

  Path directory() {
    return directory;
  }

  /** Whether every system has done what it should. */
  boolean isClean() {
    return clean;
  }

  /** Ends every system that was started. Any thread. */
  @Override
  public void close() {
    closing = true;
    stopAllBut(List.of());
  }

  void stopAllBut(List<Contender> kept) {
    stop(workers.keySet().stream().filter(it -> !kept.contains(it)).toList());
  }

  void stop(List<Contender> contenders) {
    List<WorkerProcess> ending =
        contenders.stream().filter(workers::containsKey).map(workers::get).toList();
    ending.forEach(WorkerProcess::requestStop);
    ending.forEach(WorkerProcess::close);
    contenders.forEach(workers::remove);
  }

  /** Starts those systems that are not running, measures their first seconds, and warms them. */
  void start(List<Contender> contenders) {
    for (Contender contender : contenders) {
      if (!workers.containsKey(contender)) {
        startUnder(contender, Load.WARM_UP.get(0));
        warmUntilLevel(contender, /* allowsErrors= */ true);
      }
    }
  }

  /** Starts a system with empty data and loads it at once. None of these seconds is replaced. */
  void startUnder(Contender contender, Load load) {
    launch(contender);
    attempt(
        contender,
        worker -> add(contender, Load.cold(load), worker.load(load, 0, Load.COLD_SECONDS, 0)));
  }

  /** Starts a system with empty data, and measures one round of a load without a warm-up. */
  void startAndMeasure(Contender contender, Load load) {
    launch(contender);
    attempt(contender, worker -> add(contender, load, worker.load(load, 0, timing.seconds(), 0)));
  }

  /**
   * Starts those systems that are not running, for trials that restart their members. A long
   * warm-up would be lost with the first restarts.
   */
  void startForTrials(List<Contender> contenders) {
    for (Contender contender : contenders) {
      if (!workers.containsKey(contender)) {
        launch(contender);
        warmUp(contender, Load.WARM_UP.subList(0, 1), timing.warmUpSeconds());
      }
    }
  }

  void warmUntilLevel(Contender contender, boolean allowsErrors) {
    attempt(contender, worker -> warmUntilLevel(contender, worker, allowsErrors));
  }

  private void warmUntilLevel(Contender contender, WorkerProcess worker, boolean allowsErrors)
      throws IOException {
    WarmUp warmUp = new WarmUp();
    while (warmUp.seconds() < timing.firstWarmUpSeconds() * Load.WARM_UP.size()
        || (warmUp.isRising() && warmUp.seconds() < timing.firstWarmUpSecondsMax())) {
      for (Load load : Load.WARM_UP) {
        Measured slice = warm(worker, load, 0, WarmUp.SLICE_SECONDS);
        if (slice.errors() > 0 && !allowsErrors) {
          throw new IOException("a call failed during the warm-up: " + slice.firstError());
        }
        warmUp.add(load, slice.perSecond());
      }
    }
    results.warmUp(contender.id(), warmUp);
    tell("%s, seconds of warm-up: %s", contender.title(), warmUp);
  }

  /** A load that is not reported. An overlap fails the system all the same. */
  private static Measured warm(WorkerProcess worker, Load load, int warmUpSeconds, int seconds)
      throws IOException {
    Measured measured = worker.load(load, warmUpSeconds, seconds, 0);
    if (measured.overlaps() > 0) {
      throw new IOException("held twice " + measured.overlaps() + " times during the warm-up");
    }
    return measured;
  }

  /** Starts a system with empty data, unless it has failed before. */
  void launch(Contender contender) {
    if (closing || results.failures().containsKey(contender.title())) {
      return;
    }
    try {
      Path data = Files.createTempDirectory(directory, contender.id() + "-");
      WorkerProcess worker = WorkerProcess.start(contender, programs, data);
      workers.put(contender, worker);
      worker.awaitReady();
      results.version(contender.id(), worker.version());
      tell("%s is ready", worker.version());
    } catch (IOException | IllegalArgumentException e) {
      leaveOut(contender, e);
    }
  }

  void warmUp(Contender contender, List<Load> loads, int seconds) {
    for (Load load : loads) {
      attempt(contender, worker -> warm(worker, load, seconds, 1));
    }
  }

  /** Measures one more round of a load. */
  void load(Contender contender, Load load) {
    attempt(contender, worker -> add(contender, load, round(worker, load)));
  }

  /** Measures one more round of a load, of which no second is replaced. */
  void loadWhole(Contender contender, Load load) {
    attempt(
        contender,
        worker ->
            add(contender, load, worker.load(load, timing.warmUpSeconds(), timing.seconds(), 0)));
  }

  /** Measures one more round of a load in a network, and the floor of that round. */
  void load(Contender contender, Network network, Load plain, double fsyncMicros) {
    Load load = network.apply(plain);
    attempt(
        contender,
        worker -> {
          worker.run(it -> network.arrange(it.zones()));
          Measured measured = round(worker, load);
          boolean near = network.isMajorityNear(contender.setup().members());
          Zones.Delay delay = worker.ask(it -> it.zones().takeDelay(near));
          add(contender, load, measured);
          results.addZoneFloor(contender.id(), load.toString(), new ZoneFloor(delay, fsyncMicros));
        });
  }

  private Measured round(WorkerProcess worker, Load load) throws IOException {
    return worker.load(load, timing.warmUpSeconds(), timing.seconds(), timing.extraSeconds());
  }

  private void add(Contender contender, Load load, Measured measured) {
    results.add(contender.id(), load.toString(), measured);
    clean &= Report.complaint(measured).isEmpty();
    tell(
        "round %d, %s: %s %,.0f/s, p50 %.2f ms, p99 %.2f ms",
        results.rounds(contender.id(), load.toString()).size(),
        load.title(),
        contender.title(),
        measured.perSecond(),
        measured.percentileMillis(50),
        measured.percentileMillis(99));
  }

  void failOver(Contender contender, Signal signal, int trial) {
    attempt(
        contender,
        worker -> {
          String prefix = "failover/" + signal + "-" + trial + "/";
          double millis = worker.ask(it -> it.failOver(signal.name(), prefix));
          results.addOutage(contender.id(), signal, millis);
          tell(
              "SIG%s of the leader, trial %d: %s %,.0f ms",
              signal, trial, contender.title(), millis);
        });
  }

  void rollingRestart(Contender contender, int trial) {
    attempt(
        contender,
        worker -> {
          RollingRestart restart = worker.ask(it -> it.rollingRestart("restart/" + trial + "/"));
          results.addRestart(contender.id(), restart);
          tell(
              "rolling restart %d: %s, longest acquire %,.0f ms, %d of %,d failed",
              trial,
              contender.title(),
              restart.longestMillis(),
              restart.failedAcquires(),
              restart.acquires());
        });
  }

  /** Starts a system with empty data, measures one burst, and stops it. */
  void burst(Contender contender, int hosts, int trial) {
    launch(contender);
    attempt(
        contender,
        worker -> {
          Burst burst = worker.ask(it -> it.burst(hosts));
          results.addBurst(contender.id(), burst);
          tell(
              "trial %d: %s, %,d of %,d jobs ran, the last after %,.0f ms, %,d hosts failed",
              trial,
              contender.title(),
              burst.jobsRun(),
              hosts,
              burst.lastMillis(),
              burst.failedHosts());
        });
    stop(List.of(contender));
  }

  /** Adds a running system's figures to the table of this title. */
  void figures(Contender contender, String table, Order<List<Figure>> order) {
    tell("%s: %s", table, contender.title());
    ask(contender, order).ifPresent(figures -> results.addFigures(table, contender, figures));
  }

  /** Starts a system with empty data, measures its figures, and stops it. */
  void startForFigures(Contender contender, String table, Order<List<Figure>> order) {
    launch(contender);
    figures(contender, table, order);
    stop(List.of(contender));
  }

  /** Adds one round to a row. */
  void sample(Samples.Row row, List<Figure> figures) {
    results.samples().add(row, figures);
    List<String> values =
        figures.stream().map(it -> it.measure() + " " + FigureTables.text(it.value())).toList();
    tell("%s: %s, %s", row.load(), row.system(), String.join(", ", values));
  }

  /** For a load whose table has no place for errors, so that one fails the system. */
  static Measured faultless(Measured measured) throws IOException {
    Optional<String> complaint = Report.complaint(measured);
    if (complaint.isPresent()) {
      throw new IOException(complaint.get());
    }
    return measured;
  }

  void floor() throws IOException {
    results.addFloor(Floor.measure(directory));
  }

  double fsyncMicros() throws IOException {
    return Floor.fsync(directory);
  }

  /** The answer of a system's worker. Empty if the system is not running, or fails now. */
  <A> Optional<A> ask(Contender contender, Order<A> order) {
    List<A> answer = new ArrayList<>();
    attempt(contender, worker -> answer.add(worker.ask(order)));
    return answer.stream().findFirst();
  }

  interface Task {
    void run(WorkerProcess worker) throws IOException;
  }

  /** A system that failed once is left out from then on. Its earlier measurements stay. */
  void attempt(Contender contender, Task task) {
    WorkerProcess worker = workers.get(contender);
    if (closing || worker == null) {
      return;
    }
    try {
      task.run(worker);
    } catch (IOException | IllegalArgumentException e) {
      leaveOut(contender, e);
    }
  }

  private void leaveOut(Contender contender, Exception cause) {
    clean = false;
    String why = String.valueOf(cause.getMessage());
    tell("%s is skipped: %s", contender.title(), why);
    // Reports are published, so they get neither the log's tail nor this machine's paths.
    results.failed(
        contender.title(), why.lines().findFirst().orElse("").replace(directory.toString(), "DIR"));
    stop(List.of(contender));
  }

  private void tell(String format, Object... values) {
    long seconds = (System.nanoTime() - beganNanos) / 1_000_000_000;
    progress.printf(Locale.ROOT, "%2d:%02d ", seconds / 60, seconds % 60);
    progress.println(String.format(Locale.ROOT, format, values));
    progress.flush();
  }
}
