package io.holdfast.client.internal;

import io.holdfast.api.Limits;
import io.holdfast.api.Skip;
import io.holdfast.client.internal.Acquisition.Wish;
import io.holdfast.client.spi.ClientRuntime;
import io.holdfast.client.spi.ClientRuntime.Cancellable;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The retries of an acquire. Until its wait ends, it retries the failures that its {@link Source}
 * accepts, each time as a new {@link Acquisition} of the same wish.
 */
final class Standby implements PendingAcquire {
  private static final long PAUSE_FIRST_NANOS = 200_000_000L;
  private static final long PAUSE_MAX_NANOS = 5_000_000_000L;

  /** Starts the acquisitions. */
  interface Source {
    PendingAcquire acquire(Wish wish, Completion<List<LeaseCore>> completion);

    /** Whether to retry a failure that time can cure. */
    boolean retries(CallFailure failure);

    /** False for a plain acquire, which retries only during overload. */
    boolean standsBy();
  }

  private final ClientRuntime runtime;
  private final CoreListener listener;
  private final Source source;
  private final Wish wish;
  private final Completion<? super List<LeaseCore>> completion;
  private final long startedNanos;
  private final Set<Standby> standbys;
  private volatile @Nullable PendingAcquire current;
  private @Nullable Cancellable pause;
  private int failures;
  private boolean ended;

  /**
   * @param standbys those that the client stops; this one is there from its first retry to its end
   */
  Standby(
      ClientRuntime runtime,
      CoreListener listener,
      Set<Standby> standbys,
      Source source,
      Wish wish,
      Completion<? super List<LeaseCore>> completion) {
    this.runtime = runtime;
    this.listener = listener;
    this.standbys = standbys;
    this.source = source;
    this.wish = wish;
    this.completion = completion;
    this.startedNanos = runtime.nanoTime();
  }

  void start() {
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
    if (leftNanos <= 0 || !failure.isTransient() || !source.retries(failure)) {
      fail(failure);
      return;
    }
    if (++failures == 1) {
      standbys.add(this);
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

  /** A plain acquire goes on, because the application may need it to finish its work. */
  void jvmShutsDown() {
    if (source.standsBy()) {
      stop(CallFailure.shuttingDown());
    }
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
    standbys.remove(this);
  }
}
