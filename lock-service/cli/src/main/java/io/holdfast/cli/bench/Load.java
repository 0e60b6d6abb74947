package io.holdfast.cli.bench;

import io.holdfast.cli.load.Loop;
import io.holdfast.cli.load.Timetable;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.jspecify.annotations.Nullable;

/** A {@link Loop} of the Java client's asynchronous calls, measured second by second. */
public final class Load {
  private static final int SIGNIFICANT_DIGITS = 3;
  private static final long LATENCY_MICROS_MAX = TimeUnit.DAYS.toMicros(1);

  /** How long pairs under way may take after the end. */
  private static final int PATIENCE_SECONDS = 10;

  private final Plan plan;
  private final List<HoldfastClient> clients = new ArrayList<>();
  private final HoldWatch holds = new HoldWatch();

  /** With a fixed range: one that grows stops all callers meanwhile, anew in every second. */
  private final Recorder latencies = new Recorder(LATENCY_MICROS_MAX, SIGNIFICANT_DIGITS);

  private final List<Second> course = new ArrayList<>();
  private final Loop loop;
  private final String payload;

  private final LongAdder violations = new LongAdder();
  private final AtomicLong lastGrantNanos = new AtomicLong();
  private final AtomicLong longestGapNanos = new AtomicLong();
  private volatile @Nullable String firstViolation;

  private final CountDownLatch finished = new CountDownLatch(1);

  /**
   * What to do.
   *
   * @param callers loops at once, 1 or more
   * @param connections clients they share, 1 or more
   * @param locks locks they share; as many as callers gives each its own
   * @param prefix beginning of the locks' names
   * @param warmUp time before anything is counted
   * @param duration time that is counted
   * @param pairsPerSecond due in an open loop, all callers together; empty in a closed loop
   * @param payloadBytes length of the value that is published on each hold; 0 publishes none
   */
  public record Plan(
      int callers,
      int connections,
      int locks,
      String prefix,
      Duration warmUp,
      Duration duration,
      OptionalDouble pairsPerSecond,
      int payloadBytes) {}

  /**
   * One second, or the last part of one.
   *
   * @param latencyMicros of the pairs that ended in it
   */
  public record Second(double seconds, Histogram latencyMicros) {
    public double pairsPerSecond() {
      return latencyMicros.getTotalCount() / seconds;
    }
  }

  /**
   * What was measured.
   *
   * @param latencyMicros of one acquire and release together, in microseconds
   * @param course second by second
   * @param errors callers that got an exception instead of an answer
   * @param violations locks held twice, tokens that did not grow
   * @param longestGapMillis longest time without any grant
   */
  public record Outcome(
      double seconds,
      long pairs,
      Histogram latencyMicros,
      List<Second> course,
      long errors,
      Optional<String> firstError,
      long violations,
      Optional<String> firstViolation,
      double longestGapMillis) {
    public double pairsPerSecond() {
      return pairs / seconds;
    }

    private Outcome withoutEnd(int callers) {
      String waits = callers + " clients were still waiting for a lock long after the run ended";
      return new Outcome(
          seconds,
          pairs,
          latencyMicros,
          course,
          errors + callers,
          firstError.or(() -> Optional.of(waits)),
          violations,
          firstViolation,
          longestGapMillis);
    }
  }

  /**
   * @param newClient makes one connection's client
   */
  public Load(Plan plan, Supplier<HoldfastClient> newClient) {
    this.plan = plan;
    OptionalDouble rate = plan.pairsPerSecond();
    this.loop =
        new Loop(
            rate.isEmpty() ? Timetable.CLOSED : Timetable.even(rate.getAsDouble(), plan.callers()));
    this.payload = "x".repeat(plan.payloadBytes());
    for (int i = 0; i < plan.connections(); i++) {
      clients.add(newClient.get());
    }
  }

  /** Learns how the load goes; called by the thread that runs it. */
  public interface Progress {
    /** Another second is over. */
    void second(double pairsPerSecond);

    /** The load is warm: from now on everything counts. */
    default void countingBegins() throws InterruptedException {}

    /** The counted time is over. */
    default void countingEnds() throws InterruptedException {}
  }

  /** Runs the load to its end. */
  public Outcome run(Progress progress) throws InterruptedException {
    try {
      loop.start(IntStream.range(0, plan.callers()).mapToObj(this::caller).toList());
      if (finished.await(plan.warmUp().toMillis(), TimeUnit.MILLISECONDS)) {
        throw new IllegalStateException("the benchmark was stopped during warm-up");
      }
      progress.countingBegins();
      latencies.reset();
      longestGapNanos.set(0);
      long began = System.nanoTime();
      awaitTelling(began, progress);
      double seconds = (System.nanoTime() - began) / 1e9;
      progress.countingEnds();
      Outcome outcome = outcome(seconds);
      int waiting = loop.awaitEnd(Duration.ofSeconds(PATIENCE_SECONDS));
      return waiting == 0 ? outcome : outcome.withoutEnd(waiting);
    } finally {
      loop.end();
      clients.forEach(HoldfastClient::close);
    }
  }

  /** Ends the load early; the figures until then count. Any thread. */
  public void finish() {
    finished.countDown();
  }

  public HoldWatch holds() {
    return holds;
  }

  private void awaitTelling(long began, Progress progress) throws InterruptedException {
    long secondBegan = began;
    long end = began + plan.duration().toNanos();
    boolean over = false;
    while (!over) {
      long left = end - System.nanoTime();
      long slice = Math.min(left, TimeUnit.SECONDS.toNanos(1));
      over = finished.await(slice, TimeUnit.NANOSECONDS) || System.nanoTime() - end >= 0;
      long now = System.nanoTime();
      Histogram ended = new Histogram(SIGNIFICANT_DIGITS);
      latencies.getIntervalHistogramInto(ended);
      Second second = new Second((now - secondBegan) / 1e9, ended);
      secondBegan = now;
      course.add(second);
      if (!over) {
        progress.second(second.pairsPerSecond());
      }
    }
  }

  private Outcome outcome(double seconds) {
    noteGap(System.nanoTime());
    Histogram all = new Histogram(SIGNIFICANT_DIGITS);
    course.forEach(second -> all.add(second.latencyMicros()));
    return new Outcome(
        seconds,
        all.getTotalCount(),
        all,
        List.copyOf(course),
        loop.errors(),
        loop.firstError().map(it -> it.getClass().getSimpleName() + ": " + it.getMessage()),
        violations.sum(),
        Optional.ofNullable(firstViolation),
        longestGapNanos.get() / 1e6);
  }

  private Loop.AsyncCaller caller(int number) {
    HoldfastClient client = clients.get(number % clients.size());
    String name = plan.prefix() + (number % plan.locks());
    return dueNanos ->
        client
            .lock(name)
            .acquireAsync()
            .thenCompose(this::publish)
            .thenCompose(this::release)
            .thenRun(() -> count(dueNanos));
  }

  private CompletableFuture<Lease> publish(Lease lease) {
    return payload.isEmpty()
        ? CompletableFuture.completedFuture(lease)
        : lease.publishAsync(payload).thenApply(published -> lease);
  }

  private CompletableFuture<Void> release(Lease lease) {
    noteGap(System.nanoTime());
    holds.granted(lease).ifPresent(this::violate);
    holds.releasing(lease);
    return lease.releaseAsync();
  }

  private void noteGap(long now) {
    long before = lastGrantNanos.getAndSet(now);
    if (before != 0) {
      longestGapNanos.accumulateAndGet(now - before, Math::max);
    }
  }

  private void count(long dueNanos) {
    latencies.recordValue(Math.min(Loop.microsSince(dueNanos), LATENCY_MICROS_MAX));
  }

  private void violate(String what) {
    violations.increment();
    if (firstViolation == null) {
      firstViolation = what;
    }
  }
}
