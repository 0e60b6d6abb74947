package io.holdfast.chaos.run;

import io.holdfast.chaos.history.Recorder;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Waits, and reports the progress of the run meanwhile. A stop ends every wait. */
record RunClock(
    RealEnvironment environment, Recorder recorder, Progress progress, CompletableFuture<?> stop) {
  static final long TICK_MILLIS = 500;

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
}
