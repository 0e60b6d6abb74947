package io.holdfast.spring;

import io.holdfast.client.internal.work.ReturnedWork;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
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
    Guard.Enclosing enclosing = new Guard.Enclosing(List.of(), TransactionHolds.ofThread());
    Optional<Hold> admitted;
    try {
      admitted =
          future
              ? await(method.plan().admitAsync(invocation.getArguments(), enclosing))
              : method.plan().admit(invocation.getArguments(), enclosing);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      // The method may not declare the checked exception.
      throw new CancellationException("interrupted while waiting for the lock of " + method);
    } catch (ExecutionException failed) {
      return CompletableFuture.failedFuture(Objects.requireNonNullElse(failed.getCause(), failed));
    }
    Attempts attempts = method.attempts(invocation);
    if (admitted.isEmpty()) {
      attempts.requireSkippable(method);
      return Ending.isStage(method.resultType())
          ? CompletableFuture.<@Nullable Object>completedFuture(null)
          : null;
    }
    method.running().admit(admitted.get(), future ? null : Thread.currentThread());
    attempts.begin();
    try {
      return run(method, invocation, admitted.get(), attempts);
    } catch (Throwable thrown) {
      attempts.failed(thrown);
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
      GuardedMethod method, ProxyMethodInvocation invocation, Hold hold, Attempts attempts)
      throws Throwable {
    Interruption interruption = new Interruption(Thread.currentThread());
    if (method.plan().interruptOnLoss()) {
      hold.onLost(interruption::begin);
    }
    Object result;
    try {
      result = method.proceed(invocation, hold);
      if (method.ending() != Ending.RETURN_ONLY) {
        if (result instanceof CompletionStage<?> stage && method.canReturnFuture()) {
          interruption.end();
          return after(method, stage, hold, attempts);
        }
        if (method.hasOpenResult() || (result != null && Ending.isLate(result.getClass()))) {
          awaitReturned(method, hold, result);
        }
      }
    } catch (Throwable thrown) {
      method.failed(attempts, hold, thrown);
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
      returned(hold).await(result);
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
      GuardedMethod method, CompletionStage<?> stage, Hold hold, Attempts attempts) {
    CompletableFuture<@Nullable Object> result = new CompletableFuture<>();
    CompletableFuture<?> work = stage.toCompletableFuture();
    AtomicBoolean lost = new AtomicBoolean();
    hold.onLost(
        () -> {
          lost.set(true);
          work.cancel(true);
        });
    CompletableFuture<?> all =
        method.hasOpenResult()
            ? work.thenCompose(value -> afterReturned(method, hold, value))
            : work;
    CompletableFuture<?> unused =
        all.whenComplete(
            (value, failure) -> {
              if (failure != null) {
                method.failed(attempts, hold, Hold.cause(failure));
              }
              CompletableFuture<?> unusedRelease =
                  hold.finishAsync()
                      .whenComplete(
                          (done, notReleased) -> {
                            Throwable own = failure == null ? null : Hold.cause(failure);
                            if (notReleased != null
                                && (own == null || (lost.get() && work.isCancelled()))) {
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

  /** Interrupts a thread, but never after its call has ended. */
  private static final class Interruption {
    private final Thread thread;
    private boolean begun;
    private boolean ended;

    Interruption(Thread thread) {
      this.thread = thread;
    }

    synchronized void begin() {
      if (!ended) {
        begun = true;
        thread.interrupt();
      }
    }

    /** By the thread itself, which forgets the interrupt if the method has not seen it. */
    synchronized void end() {
      ended = true;
      if (begun) {
        boolean unused = Thread.interrupted();
      }
    }
  }
}
