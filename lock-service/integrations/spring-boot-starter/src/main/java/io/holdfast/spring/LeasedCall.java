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
          awaitReturned(method, hold, result);
        }
      }
    } catch (Throwable thrown) {
      hold.failed(thrown);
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

  private static void awaitReturned(GuardedMethod method, Hold hold, @Nullable Object result) {
    try {
      if (!returned(hold).await(result)) {
        hold.progress().makeVoid();
      }
      hold.failIfInterrupted();
    } catch (LateWork late) {
      method.report(late.risk);
    }
  }

  private static CompletableFuture<@Nullable Object> afterReturned(
      GuardedMethod method, Hold hold, @Nullable Object result) {
    return returned(hold)
        .<@Nullable Object>after(result)
        .exceptionallyCompose(
            failure -> {
              if (!(Hold.cause(failure) instanceof LateWork late)) {
                return CompletableFuture.failedFuture(failure);
              }
              method.report(late.risk);
              return CompletableFuture.completedFuture(result);
            });
  }

  /** Runs the action when the futures in a result are complete, as far as they have callbacks. */
  static void afterFuturesIn(@Nullable Object result, Hold hold, Runnable action) {
    CompletableFuture<?> unused =
        returned(hold)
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
  private static final class LateWork extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String risk;

    LateWork(Object value) {
      this.risk =
          "it returned a "
              + value.getClass().getName()
              + ", whose work would run after the release. Declare the return type, move the"
              + " annotation to the method that does the work, or set releaseOnReturn";
    }
  }

  private static ReturnedWork returned(Hold hold) {
    return new ReturnedWork(
        value -> value instanceof Callable<?> || Ending.isLate(value.getClass()),
        LateWork::new,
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
        method.hasOpenResult()
            ? work.thenCompose(value -> afterReturned(method, hold, value))
            : work;
    CompletableFuture<?> unused =
        all.whenComplete(
            (value, failure) -> {
              if (failure != null) {
                hold.failed(Hold.cause(failure));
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
