package io.holdfast.spring;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;

/**
 * One run of the code inside a guard: of an advice with everything behind it, or of the method.
 *
 * <p>The advice before it may have changed threads, answered the caller already, or proceeded more
 * than once. So every step uses the hold until its code has returned and its future is complete,
 * puts the leases on its own thread, and {@linkplain Turns takes turns} with earlier runs.
 */
final class Step {
  private final GuardedMethod method;
  private final Hold hold;
  private final Object place;
  private final boolean ofMethod;
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

  /**
   * @param hold retained for this step
   * @param place identifies the code that runs: an advice, or {@code method} itself
   */
  Step(GuardedMethod method, Hold hold, Object place) {
    this.method = method;
    this.hold = hold;
    this.place = place;
    this.ofMethod = place.equals(method);
  }

  @SuppressWarnings("FutureReturnValueIgnored") // The proxy returns futures as objects.
  @Nullable Object run(MethodInvocation invocation) throws Throwable {
    Object result;
    try {
      awaitTurn();
      result = proceed(invocation);
    } catch (Throwable thrown) {
      end(null, thrown);
      throw thrown;
    }
    if (result instanceof CompletionStage<?> stage
        && method.followsResult()
        && method.canReturnFuture()) {
      if (ofMethod) {
        hold.failIfInterrupted();
      }
      return copy(stage);
    }
    end(result, null);
    return result;
  }

  private void awaitTurn() throws ExecutionException {
    Optional<Duration> limit = method.plan().waitForEarlierAttempt();
    CompletableFuture<?> earlier = hold.turns().take(place, ended);
    // Advice can abandon a subscription unseen, so reactive runs always take turns.
    if (limit.isPresent() && (method.isReactive() || hold.turns().isAbandoned())) {
      try {
        earlier.get(TimeUnit.NANOSECONDS.convert(limit.get()), TimeUnit.NANOSECONDS);
      } catch (TimeoutException late) {
        throw method.stillRunning();
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        throw new CancellationException("interrupted while waiting for the lock of " + method);
      }
    }
  }

  private @Nullable Object proceed(MethodInvocation invocation) throws Throwable {
    boolean moved = !ThreadHolds.contains(hold);
    if (ofMethod) {
      hold.requireNoLoss();
      hold.enter();
      if (GuardedMethod.TRANSACTIONS && !method.isReactive()) {
        ThreadTransaction.enlist(hold);
      }
    }
    Interruption interruption =
        Interruption.onLoss(hold, moved && !method.isReactive() && method.plan().interruptOnLoss());
    if (moved) {
      method.running().add(this, Thread.currentThread());
    }
    try {
      return ThreadHolds.proceed(hold, invocation);
    } finally {
      if (moved) {
        method.running().remove(this);
      }
      interruption.end();
    }
  }

  /** Advice may complete or cancel the future that it gets, which does not stop the work. */
  private CompletableFuture<@Nullable Object> copy(CompletionStage<?> stage) {
    CompletableFuture<@Nullable Object> copy = new CompletableFuture<>();
    CompletableFuture<?> work = stage.toCompletableFuture();
    hold.turns().handOut(copy, ended);
    if (!work.isDone()) {
      hold.onLost(() -> work.cancel(true));
    }
    CompletableFuture<?> unused =
        work.whenComplete(
            (value, failure) -> {
              end(value, failure);
              if (failure == null) {
                copy.complete(value);
              } else if (hold.isLost() && failure instanceof CancellationException) {
                // Spring leaves a transaction open if its method returns a cancelled future.
                copy.completeExceptionally(new CompletionException(failure));
              } else {
                copy.completeExceptionally(failure);
              }
            });
    return copy;
  }

  private void end(@Nullable Object result, @Nullable Throwable failure) {
    if (failure != null) {
      failed(Hold.cause(failure));
    } else if (ofMethod && !method.isReactive()) {
      hold.failIfInterrupted();
      hold.methodSucceeded();
    }
    if (ofMethod && method.followsResult() && method.hasOpenResult()) {
      // The call waits for the futures in the result, unless advice has replaced the result.
      hold.onFinished(() -> LeasedCall.afterFuturesIn(method, result, hold, hold::leaveUnheard));
    } else {
      hold.leaveUnheard();
    }
    ended.complete(true);
    if (!ofMethod) {
      hold.turns().adviceEnded(place, method);
    }
  }

  private void failed(Throwable failure) {
    if (ofMethod) {
      hold.turns().methodFailed(failure);
    } else {
      hold.turns().adviceFailed(failure);
    }
    if (hold.isAnswered()) {
      hold.failed(failure);
    }
  }
}
