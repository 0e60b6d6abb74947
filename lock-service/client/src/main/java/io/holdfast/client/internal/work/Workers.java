package io.holdfast.client.internal.work;

import java.util.List;

/**
 * The threads that are known to run some work.
 *
 * @param threads may change, if any thread can read it
 */
public record Workers(List<Thread> threads) {
  /** Whether the calling thread is one of them. */
  public boolean includeCaller() {
    return threads.contains(Thread.currentThread());
  }

  /** See {@link WorkThreads#canBeAwaited}. */
  public boolean canBeAwaited() {
    return threads.stream().allMatch(WorkThreads::canBeAwaited);
  }
}
