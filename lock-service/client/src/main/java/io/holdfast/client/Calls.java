package io.holdfast.client;

import io.holdfast.client.internal.ClientCore;
import io.holdfast.client.internal.cache.LockCache;
import io.holdfast.client.internal.common.CallFailure;
import io.holdfast.client.internal.common.Completion;
import io.holdfast.client.internal.common.CoreSettings;
import io.holdfast.client.internal.net.NioRuntime;
import io.holdfast.client.spi.ClientRuntime;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Carries calls from the application's threads into the core and results back. A synchronous
 * caller's thread is woken straight from the core; futures that applications see are completed by
 * {@link Callbacks}, so that no code of theirs runs inside the core.
 *
 * <p>If a task inside the core throws, out of memory for instance, its leases and calls end and a
 * new core takes its place.
 */
final class Calls {
  private final ClientRuntime runtime;
  private final Callbacks callbacks;
  private final Function<Calls, ClientCore> makeCore;
  private final long brieflyNanos;
  private final long requestTimeoutNanos;
  private final Candidates candidates = new Candidates();
  private final LockCache.Settings cacheSettings;
  private final Shutdown shutdown;
  private volatile ClientCore core;
  private volatile LockCache cache;

  /** Only inside the core. */
  private boolean closing;

  private final CompletableFuture<Boolean> closed = new CompletableFuture<>();

  Calls(
      ClientRuntime runtime,
      Callbacks callbacks,
      CoreSettings settings,
      LockCache.Settings cacheSettings,
      Function<Calls, ClientCore> makeCore) {
    this.runtime = runtime;
    this.callbacks = callbacks;
    this.brieflyNanos = settings.patienceNanos(0);
    this.requestTimeoutNanos = settings.requestTimeoutNanos();
    this.makeCore = makeCore;
    this.cacheSettings = cacheSettings;
    this.shutdown = new Shutdown(runtime instanceof NioRuntime ? this::stopStandbys : null);
    this.core = makeCore.apply(this);
    this.cache = new LockCache(runtime, core, cacheSettings, new ConcurrentHashMap<>());
    runtime.onFailure(this::failed);
    if (runtime instanceof NioRuntime) { // Virtual time says nothing about real threads.
      callbacks.reportStalls(task -> inside(() -> later(requestTimeoutNanos, task)));
    }
  }

  /** Starts a call. If that fails half-way, the caller still learns of it. */
  private record Start<T>(Consumer<Completion<T>> start, Completion<T> completion)
      implements Runnable {
    @Override
    public void run() {
      start.accept(completion);
    }
  }

  private void failed(@Nullable Runnable task, Throwable thrown) {
    cache.abandon(thrown);
    core.abandon(thrown);
    if (task instanceof Start<?> start) {
      start.completion().failed(CallFailure.broken(thrown));
    }
    ClientCore next = makeCore.apply(this);
    if (closing) {
      next.close(() -> closed.complete(true));
    }
    cache = new LockCache(runtime, next, cacheSettings, new ConcurrentHashMap<>());
    core = next;
    // The timers that would have ended their pauses are gone.
    later(CampaignPauses.FIRST_NANOS, () -> candidates.all().forEach(Candidate::endPause));
  }

  /** The core that serves calls. Use it inside tasks only. */
  ClientCore core() {
    return core;
  }

  /** The cached locks of that core. */
  LockCache cache() {
    return cache;
  }

  /** The wall clock, in milliseconds since the epoch. Any thread. */
  long wallMillis() {
    return runtime.wallClockMillis();
  }

  ClientRuntime.Windows windows() {
    return runtime.windows();
  }

  /** Monotonic time. Any thread. */
  long nanoTime() {
    return runtime.nanoTime();
  }

  long requestTimeoutNanos() {
    return requestTimeoutNanos;
  }

  Candidates candidates() {
    return candidates;
  }

  /** Runs a task inside the core. */
  void inside(Runnable task) {
    runtime.execute(task);
  }

  /** Runs a task inside the core after a delay. Inside a task only. */
  void later(long delayNanos, Runnable task) {
    runtime.schedule(delayNanos, task);
  }

  /** Starts a call inside the core. */
  <T> void start(Completion<T> completion, Consumer<Completion<T>> start) {
    runtime.execute(new Start<>(start, completion));
  }

  Shutdown shutdown() {
    return shutdown;
  }

  private void stopStandbys() {
    inside(() -> core.jvmShutsDown());
  }

  /** Ends all sessions and the connection. Inside the core. */
  void close(Runnable done) {
    if (!closing) {
      closing = true;
      core.close(() -> closed.complete(true));
    }
    CompletableFuture<Void> unused = closed.thenRun(done);
  }

  /** Runs code of the application. */
  Callbacks callbacks() {
    return callbacks;
  }

  /** Starts a call and waits for it; the call itself is bounded by the request timeout. */
  <T> T await(Consumer<Completion<T>> start) throws InterruptedException {
    return await(start, Failures::exception);
  }

  <T> T await(Consumer<Completion<T>> start, Function<CallFailure, HoldfastException> failure)
      throws InterruptedException {
    CompletableFuture<T> future = new CompletableFuture<>();
    start(completing(future, failure), start);
    return get(future);
  }

  /** The same, but an interrupt does not end the wait; it is kept for later. */
  <T> T awaitUninterruptibly(
      Consumer<Completion<T>> start, Function<CallFailure, HoldfastException> failure) {
    CompletableFuture<T> future = new CompletableFuture<>();
    start(completing(future, failure), start);
    return join(future);
  }

  /** Waits for a future that the core completes. An interrupt does not end the wait. */
  static <T> T join(CompletableFuture<T> future) {
    try {
      return future.join();
    } catch (CompletionException failed) {
      throw Failures.here(failed.getCause());
    }
  }

  /** Waits for a future that the core completes. */
  <T> T get(CompletableFuture<T> future) throws InterruptedException {
    try {
      return runtime.await(future);
    } catch (ExecutionException failed) {
      throw Failures.here(failed.getCause());
    }
  }

  /**
   * Waits for a future that the core completes, as long as the service has for a request that does
   * not wait. An interrupt does not end the wait.
   */
  void awaitBriefly(CompletableFuture<?> future) {
    isDoneWithin(brieflyNanos, future);
  }

  /** As {@link #awaitBriefly}, but runs a callback instead of waiting. */
  void afterBriefly(CompletableFuture<?> future, Runnable callback) {
    CompletableFuture<Boolean> over = new CompletableFuture<>();
    CompletableFuture<Void> unused = over.thenRun(() -> callbacks.complete(callback));
    inside(
        () -> {
          if (future.isDone()) {
            over.complete(true);
            return;
          }
          ClientRuntime.Cancellable timer =
              runtime.schedule(brieflyNanos, () -> over.complete(true));
          CompletableFuture<?> unusedEnd =
              future.whenComplete(
                  (value, failure) -> {
                    timer.cancel();
                    over.complete(true);
                  });
        });
  }

  /**
   * Waits for a future that the core completes. An interrupt does not end the wait.
   *
   * @return whether it was completed in time
   */
  boolean isDoneWithin(long nanos, CompletableFuture<?> future) {
    long deadline = System.nanoTime() + nanos;
    long leftNanos = nanos;
    boolean interrupted = false;
    boolean inTime = true;
    while (inTime && !future.isDone()) {
      try {
        runtime.await(future, leftNanos);
      } catch (InterruptedException later) {
        interrupted = true;
        leftNanos = deadline - System.nanoTime();
      } catch (ExecutionException failed) {
        break;
      } catch (TimeoutException over) {
        inTime = false;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    return inTime;
  }

  /** Starts a call and returns a future for the application. */
  <T, R> CompletableFuture<R> async(
      Consumer<Completion<T>> start, Function<? super T, ? extends R> result) {
    return async(start, result, Failures::exception);
  }

  <T, R> CompletableFuture<R> async(
      Consumer<Completion<T>> start,
      Function<? super T, ? extends R> result,
      Function<CallFailure, HoldfastException> exception) {
    CompletableFuture<R> future = new CompletableFuture<>();
    start(
        new Completion<>() {
          @Override
          public void succeeded(T value) {
            callbacks.complete(() -> future.complete(result.apply(value)));
          }

          @Override
          public void failed(CallFailure failure) {
            callbacks.complete(() -> future.completeExceptionally(exception.apply(failure)));
          }
        },
        start);
    return future;
  }

  /** Completes a future that no code of the application depends on. */
  static <T> Completion<T> completing(
      CompletableFuture<T> future, Function<CallFailure, HoldfastException> exception) {
    return new Completion<>() {
      @Override
      public void succeeded(T value) {
        future.complete(value);
      }

      @Override
      public void failed(CallFailure failure) {
        if (!future.isDone()) {
          future.completeExceptionally(exception.apply(failure));
        }
      }
    };
  }
}
