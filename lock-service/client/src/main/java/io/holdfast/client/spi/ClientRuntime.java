package io.holdfast.client.spi;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Time, turns and randomness for one client. All work inside the client happens in tasks of {@link
 * #execute} and {@link #schedule}, and the runtime runs one at a time.
 */
public interface ClientRuntime {
  /** Monotonic time in nanoseconds; any origin. Any thread. */
  long nanoTime();

  /** The wall clock. Unlike {@link #nanoTime} it goes on while the machine sleeps. Any thread. */
  default long wallClockMillis() {
    return nanoTime() / 1_000_000;
  }

  /**
   * Runs a task soon, after those given before it, never two at once. Any thread; the task may run
   * before this returns, but not inside another task.
   */
  void execute(Runnable task);

  /** Runs a task as {@link #execute} does, but not before the delay is over. Inside a task only. */
  Cancellable schedule(long delayNanos, Runnable task);

  /**
   * Blocks an application thread until a task completes the future. Outside tasks only. Calls that
   * an interrupt does not end block without this method.
   */
  default <T> T await(CompletableFuture<T> future) throws InterruptedException, ExecutionException {
    return future.get();
  }

  /** The same, for a limited time. */
  default <T> T await(CompletableFuture<T> future, long timeoutNanos)
      throws InterruptedException, ExecutionException, TimeoutException {
    return future.get(timeoutNanos, TimeUnit.NANOSECONDS);
  }

  /** The source of jitter and nonces. Inside a task only. */
  RandomGenerator random();

  /**
   * Sets the handler for a task that threw. It runs as a task, before any other, and again until it
   * returns normally. A runtime that reports failures itself, such as a simulator, need not call
   * it.
   */
  default void onFailure(FailureHandler handler) {}

  /** The sizes of the client's windows; the same at every call. Any thread. */
  default Windows windows() {
    return Windows.DEFAULT;
  }

  /** The client is closed: releases threads and other resources. Any thread. */
  void close();

  /**
   * Only a simulator changes these, so that a small load fills them. Both are 1 or more.
   *
   * @param requests how far a session's request numbers may run ahead of the lowest unanswered one;
   *     at most the number of responses that the service remembers
   * @param watchEvents how many events may wait for a watch's listener before the watch pauses
   */
  record Windows(int requests, int watchEvents) {
    public static final Windows DEFAULT = new Windows(1_024, 1_024);
  }

  /** Deals with a task that threw. */
  interface FailureHandler {
    /**
     * The client's state may be inconsistent, and all scheduled tasks are gone.
     *
     * @param task the task that threw, if it was given to {@link #execute}
     */
    void failed(@Nullable Runnable task, Throwable thrown);
  }

  /** A scheduled task. */
  interface Cancellable {
    /** Cancels the task, if it has not run. Inside a task only. */
    void cancel();
  }
}
