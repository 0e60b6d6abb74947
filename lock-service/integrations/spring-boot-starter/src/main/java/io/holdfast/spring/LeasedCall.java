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
    if (admitted.isEmpty()) {
      return future ? CompletableFuture.<@Nullable Object>completedFuture(null) : null;
    }
    method.running().admit(admitted.get(), future ? null : Thread.currentThread());
    return run(method, invocation, admitted.get());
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
    Interruption interruption = new Interruption(Thread.currentThread());
    if (method.plan().interruptOnLoss()) {
      hold.onLost(interruption::begin);
    }
    Object result;
    try {
      result = method.proceed(invocation, hold);
      if (result instanceof CompletionStage<?> stage && method.canReturnFuture()) {
        interruption.end();
        return after(method, stage, hold);
      }
      if (method.hasOpenResult() || (result != null && Ending.isLate(result.getClass()))) {
        returned(method, hold).await(result);
      }
    } catch (Throwable thrown) {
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

  private static ReturnedWork returned(GuardedMethod method, Hold hold) {
    return new ReturnedWork(
        value -> value instanceof Callable<?> || Ending.isLate(value.getClass()),
        value ->
            method.refusal(
                "it returned a "
                    + value.getClass().getName()
                    + ", whose work would run after the release. Declare the return type, or move"
                    + " the annotation to the method that does the work"),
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
    AtomicBoolean lost = new AtomicBoolean();
    hold.onLost(
        () -> {
          lost.set(true);
          work.cancel(true);
        });
    CompletableFuture<?> all =
        method.hasOpenResult() ? work.thenCompose(returned(method, hold)::after) : work;
    CompletableFuture<?> unused =
        all.whenComplete(
            (value, failure) -> {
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
