package io.holdfast.chaos.sim;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.LongFunction;

/**
 * Runs a range of seeds on several threads, and yields their results in the order of the seeds, so
 * that they are the same as with one thread.
 */
public final class Seeds<T> implements AutoCloseable {
  /** One long seed must not leave the other threads idle. */
  private static final int AHEAD_PER_THREAD = 8;

  private final Deque<CompletableFuture<T>> started = new ArrayDeque<>();
  private final LongFunction<T> run;
  private final ExecutorService threads;
  private final int aheadMax;
  private final long last;
  private long next;

  /**
   * @param last inclusive
   * @param run called on any of the threads
   */
  public Seeds(long first, long last, int jobs, LongFunction<T> run) {
    this.next = first;
    this.last = last;
    this.run = run;
    this.threads = Executors.newFixedThreadPool(jobs);
    this.aheadMax = jobs == 1 ? 1 : jobs * AHEAD_PER_THREAD;
  }

  public boolean hasNext() {
    return next <= last || !started.isEmpty();
  }

  /** Waits for the result of the next seed. */
  public T next() {
    while (next <= last && started.size() < aheadMax) {
      long seed = next++;
      started.add(CompletableFuture.supplyAsync(() -> run.apply(seed), threads));
    }
    return started.remove().join();
  }

  /** Drops the seeds that have not begun. Running seeds finish; their results are dropped. */
  @Override
  public void close() {
    started.forEach(unwanted -> unwanted.cancel(false));
    threads.shutdown();
  }
}
