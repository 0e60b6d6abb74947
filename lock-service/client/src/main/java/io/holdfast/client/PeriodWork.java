package io.holdfast.client;

import io.holdfast.client.internal.common.CallFailure;
import io.holdfast.client.internal.common.ClientLog;
import java.lang.System.Logger.Level;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Runs the work of a granted period, and records a success only if it has finished. After any other
 * end, the release by {@link LockedWork} records a failure.
 */
final class PeriodWork {
  private static final String STOPPED =
      "a close told its work to stop; work that finishes all the same must call succeed()";

  private PeriodWork() {}

  /**
   * From now on the work of a granted period may begin, so a close no longer gives it back.
   *
   * @throws ClientClosedException if a close came first
   */
  static PeriodResult claimed(PeriodResult result) {
    if (result.granted() && !result.lease().hold().claimRun()) {
      throw Failures.exception(CallFailure.closed());
    }
    return result;
  }

  static <E extends Exception> void run(PeriodResult granted, LockedAction<? super Lease, E> work)
      throws E {
    Lease lease = claimed(granted).lease();
    work.run(lease);
    if (lease.isReleased()) {
      warnIfFailed(lease);
    } else if (Thread.currentThread().isInterrupted()) {
      warn(lease, "its work was interrupted");
    } else if (lease.isStopping()) {
      warn(lease, STOPPED);
    } else {
      lease.succeed();
    }
  }

  static CompletionStage<PeriodResult> start(
      PeriodResult granted, Function<? super Lease, ? extends CompletionStage<?>> work) {
    Lease lease = claimed(granted).lease();
    CompletionStage<?> started = work.apply(lease);
    return Objects.requireNonNull(started, "the work of runAsync returned null instead of a future")
        .thenCompose(LockedWork::succeeds)
        .thenCompose(
            succeeded -> {
              if (!succeeded) {
                throw new IllegalStateException(
                    "the work has failed: a future in the value of its future did not succeed");
              }
              if (lease.isReleased()) {
                warnIfFailed(lease);
                return CompletableFuture.completedStage(granted);
              }
              if (lease.isStopping()) {
                warn(lease, STOPPED);
                return CompletableFuture.completedStage(granted);
              }
              return lease.succeedAsync().thenApply(recorded -> granted);
            });
  }

  private static void warnIfFailed(Lease released) {
    if (released.reportedOutcome().orElseThrow() == JobRun.Outcome.FAILED) {
      warn(released, "its work released its own lease; leave the lease open, or call succeed()");
    }
  }

  private static void warn(Lease lease, String why) {
    ClientLog.log(
        Level.WARNING,
        "attempt %s of period %s of '%s' counts as failed, because %s"
            .formatted(lease.attempt(), lease.period().orElseThrow(), lease.lock(), why),
        null);
  }
}
