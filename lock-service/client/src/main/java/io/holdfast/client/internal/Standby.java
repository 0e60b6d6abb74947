package io.holdfast.client.internal;

import io.holdfast.api.Limits;
import io.holdfast.api.Skip;
import io.holdfast.client.internal.Acquisition.Wish;
import io.holdfast.client.spi.ClientRuntime;
import io.holdfast.client.spi.ClientRuntime.Cancellable;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An acquire that outlasts an absent service. Until its wait ends, it retries every failure that
 * time can cure, each time as a new {@link Acquisition} of the same period.
 */
final class Standby implements PendingAcquire {
  private static final long PAUSE_FIRST_NANOS = 200_000_000L;
  private static final long PAUSE_MAX_NANOS = 5_000_000_000L;

  /** Starts the acquisitions. */
  interface Source {
    PendingAcquire acquire(Wish wish, Completion<List<LeaseCore>> completion);

    /** False if the client has ended, or the session that the caller chose. */
    boolean canRetry();
  }

  private final ClientRuntime runtime;
  private final CoreListener listener;
  private final Source source;
  private final Wish wish;
  private final Completion<? super List<LeaseCore>> completion;
  private final long startedNanos;
  private Consumer<Standby> onEnd = standby -> {};
  private volatile @Nullable PendingAcquire current;
  private @Nullable Cancellable pause;
  private int failures;
  private boolean ended;

  Standby(
      ClientRuntime runtime,
      CoreListener listener,
      Source source,
      Wish wish,
      Completion<? super List<LeaseCore>> completion) {
    this.runtime = runtime;
    this.listener = listener;
    this.source = source;
    this.wish = wish;
    this.completion = completion;
    this.startedNanos = runtime.nanoTime();
  }

  void start(Consumer<Standby> whenEnded) {
    onEnd = whenEnded;
    ask(wish);
  }

  private void ask(Wish next) {
    current =
        source.acquire(
            next,
            new Completion<>() {
              @Override
              public void succeeded(List<LeaseCore> leases) {
                end();
                completion.succeeded(leases);
              }

              @Override
              public void failed(CallFailure failure) {
                retryOrFail(failure);
              }
            });
  }

  private void retryOrFail(CallFailure failure) {
    long leftNanos = leftNanos();
    if (leftNanos <= 0 || !failure.isTransient() || !source.canRetry()) {
      fail(failure);
      return;
    }
    if (++failures == 1) {
      listener.standbyRetries(wish.locks().get(0), failure.detail().message());
    }
    long nanos = Backoff.nanos(failures, PAUSE_FIRST_NANOS, PAUSE_MAX_NANOS, runtime.random());
    // Pauses shrink towards the end of the wait, so that the last retry has time to connect.
    long nanosMax = Math.min(leftNanos, Math.max(PAUSE_FIRST_NANOS, leftNanos / 2));
    pause = runtime.schedule(Math.min(nanos, nanosMax), this::askAgain);
  }

  private void askAgain() {
    ask(isUnbounded() ? wish : wish.waiting(Math.max(1, leftNanos() / 1_000_000)));
  }

  private boolean isUnbounded() {
    return wish.waitMillis() == Limits.WAIT_FOR_EVER;
  }

  private long leftNanos() {
    return isUnbounded()
        ? Long.MAX_VALUE
        : wish.waitMillis() * 1_000_000 - (runtime.nanoTime() - startedNanos);
  }

  @Override
  public @Nullable Skip skip() {
    PendingAcquire last = current;
    return last == null ? null : last.skip();
  }

  @Override
  public void withdraw() {
    end();
    withdrawRequest();
  }

  /** Withdraws, and reports why to the caller. */
  void stop(CallFailure why) {
    withdrawRequest();
    fail(why);
  }

  private void withdrawRequest() {
    PendingAcquire last = current;
    if (last != null) {
      last.withdraw();
    }
  }

  /** Reports a failure to the caller, and sends nothing. */
  void fail(CallFailure why) {
    if (!ended) {
      completion.failed(why);
      end();
    }
  }

  private void end() {
    ended = true;
    if (pause != null) {
      pause.cancel();
    }
    onEnd.accept(this);
  }
}
