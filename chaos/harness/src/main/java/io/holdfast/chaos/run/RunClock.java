package io.holdfast.chaos.run;

import io.holdfast.chaos.history.Recorder;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.workload.Problems.Problem;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Waits, and reports the progress of the run meanwhile. A stop ends every wait. */
record RunClock(
    RealEnvironment environment,
    Recorder recorder,
    Progress progress,
    CompletableFuture<Stop> stop) {
  static final long TICK_MILLIS = 500;
  private static final long POLL_MILLIS = 50;

  /**
   * Why a run ends early: a driver broke the protocol, the cluster did not recover, or the budget
   * is spent. Later problems may follow from that, so they do not count.
   */
  record Stop(String how, List<Problem> earlier, Optional<RunRecord.Finding> violation) {}

  /** Ends the phases of a run that stops early. */
  static final class Stopped extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  long nowMillis() {
    return TimeUnit.NANOSECONDS.toMillis(environment.nowNanos());
  }

  boolean await(Supplier<CompletableFuture<Void>> task, long millis) throws InterruptedException {
    boolean ended =
        environment.await(
            () -> CompletableFuture.anyOf(task.get(), stop).thenRun(() -> {}), millis);
    endIfStopped();
    return ended;
  }

  /** Waits until the task has ended, or the run is stopped. */
  void await(Supplier<CompletableFuture<Void>> task) throws InterruptedException {
    boolean unused = await(task, Long.MAX_VALUE);
  }

  void say(String line) {
    progress.say(FaultDriver.at(nowMillis()) + line);
  }

  void endIfStopped() {
    if (stop.isDone()) {
      throw new Stopped();
    }
  }

  void waitUntil(long millis) throws InterruptedException {
    long left = millis - nowMillis();
    while (left > 0) {
      TimeUnit.MILLISECONDS.sleep(Math.min(left, TICK_MILLIS));
      endIfStopped();
      Recorder.Counts counts = recorder.counts();
      progress.tick(
          "%s%s operations, %s ok, %s refused, %s unknown"
              .formatted(
                  FaultDriver.at(nowMillis()),
                  counts.invoked(),
                  counts.ok(),
                  counts.fail(),
                  counts.unknown()));
      left = millis - nowMillis();
    }
  }

  void waitFor(BooleanSupplier condition) throws InterruptedException {
    while (!condition.getAsBoolean()) {
      waitUntil(nowMillis() + POLL_MILLIS);
    }
  }
}
