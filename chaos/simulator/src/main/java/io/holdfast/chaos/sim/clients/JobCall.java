package io.holdfast.chaos.sim.clients;

import io.holdfast.api.RunOutcome;
import io.holdfast.chaos.sim.checks.JobStart;
import io.holdfast.chaos.sim.checks.PeriodCheck;
import io.holdfast.client.Lease;
import io.holdfast.client.PeriodLock;
import io.holdfast.client.PeriodResult;
import io.holdfast.raft.sim.SimWorld;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The calls of an application for one start of a job. It reports each step to the check. */
final class JobCall {
  private final SimWorld world;
  private final PeriodCheck check;
  private final JobStart start;
  private final Function<Lease, CompletableFuture<RunOutcome>> work;
  private final Consumer<Optional<PeriodResult>> onEnd;
  private @Nullable CompletableFuture<PeriodResult> call;
  private boolean granted;
  private boolean succeeded;

  /**
   * @param work begins the work, whose future has the outcome to report
   * @param onEnd runs after the last call, and gets the answer if the start was skipped
   */
  JobCall(
      SimWorld world,
      PeriodCheck check,
      JobStart start,
      Function<Lease, CompletableFuture<RunOutcome>> work,
      Consumer<Optional<PeriodResult>> onEnd) {
    this.world = world;
    this.check = check;
    this.start = start;
    this.work = work;
    this.onEnd = onEnd;
  }

  static Throwable cause(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : null;
    return cause == null ? failure : cause;
  }

  /**
   * @param runs whether to call {@code runAsync}, or to acquire and release
   */
  void ask(PeriodLock lock, Duration wait, boolean runs) {
    start.scoped = runs;
    call = runs ? lock.runAsync(wait, this::run) : lock.acquireAsync(wait);
    whenDone(
        call,
        (result, failure) -> {
          if (granted) {
            ended(failure);
          } else if (result != null && result.granted()) {
            Lease lease = result.lease();
            whenDone(perform(lease), (outcome, none) -> release(lease, outcome));
          } else {
            notGranted(result, failure);
          }
        });
  }

  /** Cancels the call unless its work has begun. */
  void withdraw() {
    if (call != null && !granted) {
      call.cancel(false);
    }
  }

  /** The future would swallow an exception of the step. */
  private <T> void whenDone(
      CompletableFuture<T> future, BiConsumer<@Nullable T, @Nullable Throwable> step) {
    var unused =
        future.whenComplete(
            (result, failure) -> {
              try {
                step.accept(result, failure);
              } catch (RuntimeException uncaught) {
                world.violate("I17", "uncaught " + uncaught + " in " + start);
              }
            });
  }

  private void notGranted(@Nullable PeriodResult result, @Nullable Throwable failure) {
    if (result != null) {
      check.skipped(start, result);
    } else if (failure != null) {
      check.failed(start, cause(failure));
    }
    onEnd.accept(Optional.ofNullable(result));
  }

  private CompletableFuture<RunOutcome> perform(Lease lease) {
    granted = true;
    check.granted(start, lease);
    return work.apply(lease)
        .thenCompose(
            outcome -> {
              if (start.hasClosedClient() && !start.scoped) {
                return new CompletableFuture<>(); // The process exits without a release.
              }
              check.reports(start, outcome);
              succeeded = outcome == RunOutcome.SUCCEEDED;
              return CompletableFuture.completedFuture(outcome);
            });
  }

  /** The work of {@code runAsync}, which reports a success or a failure by itself. */
  private CompletableFuture<?> run(Lease lease) {
    return perform(lease)
        .thenCompose(
            outcome ->
                switch (outcome) {
                  case GIVEN_BACK -> lease.giveBackAsync();
                  case FAILED ->
                      CompletableFuture.<Void>failedFuture(new ArithmeticException("it fails"));
                  default ->
                      start.hasClosedClient() ? lease.succeedAsync() : CompletableFuture.allOf();
                });
  }

  private void release(Lease lease, @Nullable RunOutcome outcome) {
    whenDone(
        succeeded
            ? lease.succeedAsync()
            : outcome == RunOutcome.GIVEN_BACK ? lease.giveBackAsync() : lease.releaseAsync(),
        (done, failure) -> ended(failure));
  }

  private void ended(@Nullable Throwable failure) {
    if (succeeded) {
      check.succeeded(start, failure == null ? null : cause(failure));
    }
    onEnd.accept(Optional.empty());
  }
}
