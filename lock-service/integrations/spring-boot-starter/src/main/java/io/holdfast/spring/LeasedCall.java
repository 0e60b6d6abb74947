package io.holdfast.spring;

import io.holdfast.client.JobPeriod;
import io.holdfast.client.internal.work.ReturnedWork;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;

/**
 * Calls of methods that begin their work on the calling thread: plain ones, and those with futures.
 */
@SuppressWarnings("FutureReturnValueIgnored") // The proxy returns futures as objects.
final class LeasedCall {
  private LeasedCall() {}

  /**
   * The calling thread waits for the lock, so that the method keeps its transaction and context.
   */
  static @Nullable Object run(GuardedMethod method, ProxyMethodInvocation invocation)
      throws Throwable {
    boolean future = method.ending() == Ending.FUTURE;
    Optional<JobPeriod> period = TickCarrier.period(invocation);
    Guard.Enclosing enclosing =
        new Guard.Enclosing(List.of(), TransactionHolds.ofThread(), method.isTick(period), period);
    Optional<Hold> admitted;
    try {
      admitted =
          future
              ? await(method.planOf(invocation).admitAsync(invocation.getArguments(), enclosing))
              : method.planOf(invocation).admit(invocation.getArguments(), enclosing);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      // The method may not declare the checked exception.
      throw new CancellationException("interrupted while waiting for the lock of " + method);
    } catch (ExecutionException failed) {
      return CompletableFuture.failedFuture(Objects.requireNonNullElse(failed.getCause(), failed));
    }
    if (admitted.isEmpty()) {
      method.attempts(invocation).requireSkippable(enclosing.tick());
      return method.skipped();
    }
    method.running().admit(admitted.get(), future ? null : Thread.currentThread());
    try {
      return run(method, invocation, admitted.get());
    } catch (Throwable thrown) {
      method.attempts(invocation).failed(thrown);
      throw thrown;
    }
  }

  private static Optional<Hold> await(CompletableFuture<Optional<Hold>> admission)
      throws InterruptedException, ExecutionException {
    try {
      return admission.get();
    } catch (InterruptedException interrupted) {
      withdraw(admission, Hold::abandon);
      throw interrupted;
    }
  }

  /** Withdraws a request; if it was granted already, hands the hold on. */
  static void withdraw(CompletableFuture<Optional<Hold>> admission, Consumer<Hold> granted) {
    admission.cancel(false);
    CompletableFuture<Void> unused = admission.thenAccept(found -> found.ifPresent(granted));
  }

  private static @Nullable Object run(
      GuardedMethod method, ProxyMethodInvocation invocation, Hold hold) throws Throwable {
    hold.calledBy(Thread.currentThread());
    Interruption interruption = Interruption.onLoss(hold, method.plan().interruptOnLoss());
    Object result;
    try {
      result = method.proceed(invocation, hold);
      if (method.followsResult()) {
        if (result instanceof CompletionStage<?> stage && method.canReturnFuture()) {
          interruption.end();
          return after(method, stage, hold);
        }
        if (method.hasOpenResult() || (result != null && Ending.isLate(result.getClass()))) {
          if (!returned(method, hold).await(result)) {
            hold.progress().makeVoid();
          }
          hold.failIfInterrupted();
        }
      }
    } catch (Throwable thrown) {
      failed(hold, thrown);
      interruption.end();
      try {
        hold.finish();
      } catch (RuntimeException notReleased) {
        thrown.addSuppressed(notReleased);
      }
      throw thrown;
    }
    interruption.end();
    hold.finish();
    return result;
  }

  /** A refused result is no failure of the method, which has run: its job must not be repeated. */
  private static void failed(Hold hold, Throwable thrown) {
    if (!(thrown instanceof LateWork late && late.hold.equals(hold))) {
      hold.failed(thrown);
    }
  }

  /** Runs the action when the futures in a result are complete, as far as they have callbacks. */
  static void afterFuturesIn(
      GuardedMethod method, @Nullable Object result, Hold hold, Runnable action) {
    CompletableFuture<?> unused =
        returned(method, hold)
            .succeeds(result)
            .whenComplete(
                (succeeded, failure) -> {
                  if (failure != null) {
                    hold.undone();
                  } else if (!succeeded) {
                    hold.progress().makeVoid();
                  }
                  action.run();
                });
  }

  /** A result contains work whose end cannot be observed. */
  private static final class LateWork extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    private final transient Hold hold;

    LateWork(GuardedMethod method, Hold hold, Object value) {
      super(
          method.problem(
              "it returned a "
                  + value.getClass().getName()
                  + ", whose work would run after the release. Declare the return type, move the"
                  + " annotation to the method that does the work, or set releaseOnReturn"));
      this.hold = hold;
    }
  }

  private static ReturnedWork returned(GuardedMethod method, Hold hold) {
    return new ReturnedWork(
        value -> value instanceof Callable<?> || Ending.isLate(value.getClass()),
        value -> new LateWork(method, hold, value),
        future -> hold.onLost(() -> future.cancel(true)));
  }

  /**
   * Completes after the work and the release. A cancellation by the caller is not passed on: it
   * would complete the method's future without stopping the work behind it.
   */
  private static CompletableFuture<@Nullable Object> after(
      GuardedMethod method, CompletionStage<?> stage, Hold hold) {
    CompletableFuture<@Nullable Object> result = new CompletableFuture<>();
    CompletableFuture<?> work = stage.toCompletableFuture();
    hold.onLost(() -> work.cancel(true));
    CompletableFuture<?> all =
        method.hasOpenResult() ? work.thenCompose(returned(method, hold)::after) : work;
    CompletableFuture<?> unused =
        all.whenComplete(
            (value, failure) -> {
              if (failure != null) {
                failed(hold, Hold.cause(failure));
              }
              CompletableFuture<?> unusedRelease =
                  hold.finishAsync()
                      .whenComplete(
                          (done, notReleased) -> {
                            Throwable own = failure == null ? null : Hold.cause(failure);
                            if (notReleased != null
                                && (own == null
                                    || (hold.isLost() && own instanceof CancellationException))) {
                              result.completeExceptionally(Hold.cause(notReleased));
                            } else if (own != null) {
                              if (notReleased != null) {
                                own.addSuppressed(Hold.cause(notReleased));
                              }
                              result.completeExceptionally(own);
                            } else {
                              result.complete(value);
                            }
                          });
            });
    return result;
  }
}
