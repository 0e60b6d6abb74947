package io.holdfast.client;

import io.holdfast.client.internal.common.CallFailure;
import io.holdfast.client.internal.common.Completion;
import io.holdfast.client.internal.session.Holding;
import io.holdfast.client.internal.session.ScopedWork;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The wait of a thread that closes a client or a session; see {@link HoldfastClient#close}. */
final class Closing {
  /** How much longer than the request timeout a close without work waits for the client itself. */
  private static final long GRACE_NANOS = 1_000_000_000L;

  enum Result {
    CLOSED,
    /** Work still runs, and the close goes on in the background. */
    DRAINING,
    /** No work runs, but the core has not finished in time. */
    OVERDUE
  }

  private final Calls calls;
  private final long beganNanos = System.nanoTime();

  /** The work that ran when the core began to close. */
  private final CompletableFuture<List<ScopedWork>> running = new CompletableFuture<>();

  private final CompletableFuture<Boolean> closed = new CompletableFuture<>();

  /**
   * Begins the close. Both functions run inside the core.
   *
   * @param close gets an action for the end of the close
   * @param work lists the work that the close waits for
   */
  Closing(Calls calls, Consumer<Runnable> close, Supplier<List<ScopedWork>> work) {
    this.calls = calls;
    calls.start(
        Completion.<List<ScopedWork>>of(running::complete, this::coreFailed),
        begun -> {
          close.accept(() -> closed.complete(true));
          begun.succeeded(work.get());
        });
  }

  /** All leases have ended with that core. */
  private void coreFailed(CallFailure failure) {
    running.complete(List.of());
    closed.complete(true);
  }

  /** Completed inside the core. */
  CompletableFuture<?> closed() {
    return closed;
  }

  Result await() {
    if (!calls.isDoneWithin(nanosLeft(), running)) {
      return Result.DRAINING;
    }
    List<ScopedWork> work = running.join();
    if (work.isEmpty()) {
      return calls.isDoneWithin(nanosLeft() + GRACE_NANOS, closed) ? Result.CLOSED : Result.OVERDUE;
    }
    if (work.stream().anyMatch(Closing::isOwn)) {
      return Result.DRAINING;
    }
    // A thread in System.exit waits for the shutdown hooks, and never returns to its work.
    work.stream().filter(it -> !it.workers().canBeAwaited()).forEach(ScopedWork::end);
    return calls.isDoneWithin(nanosLeft(), closed) ? Result.CLOSED : Result.DRAINING;
  }

  private long nanosLeft() {
    return Math.max(0, calls.requestTimeoutNanos() - (System.nanoTime() - beganNanos));
  }

  /** Whether the calling thread runs this work. */
  static boolean isOwn(ScopedWork work) {
    Holding hold = work.hold();
    return work.workers().includeCaller()
        || CurrentLease.of(hold.lock()).filter(it -> it.token() == hold.token()).isPresent();
  }
}
