package io.holdfast.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A future whose completion withdraws an acquire before any other code can see it. A dependent
 * would be too late: those of the application run first, and may start the waiter's next acquire.
 */
final class AcquireFuture<T extends @Nullable Object> extends CompletableFuture<T> {
  private final AtomicReference<@Nullable Runnable> withdrawal = new AtomicReference<>();

  /** The action runs once, also if the client itself completes the future. */
  void beforeCompletion(Runnable action) {
    withdrawal.set(action);
    // For completeAsync and the obtrude methods, which call none of those below.
    CompletableFuture<T> unused = whenComplete((value, failure) -> withdraw());
  }

  void withdraw() {
    Runnable action = withdrawal.getAndSet(null);
    if (action != null) {
      action.run();
    }
  }

  @Override
  public boolean cancel(boolean mayInterruptIfRunning) {
    withdraw();
    return super.cancel(mayInterruptIfRunning);
  }

  @Override
  public boolean complete(T value) {
    withdraw();
    return super.complete(value);
  }

  @Override
  public boolean completeExceptionally(Throwable failure) {
    withdraw();
    return super.completeExceptionally(failure);
  }
}
