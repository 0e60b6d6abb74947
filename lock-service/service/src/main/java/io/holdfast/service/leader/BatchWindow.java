package io.holdfast.service.leader;

import io.holdfast.service.context.PeerClock;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Collects items for a moment, so that they share one round instead of starting one each. Keeps the
 * order of arrival.
 */
final class BatchWindow<T> {
  private final PeerClock clock;
  private final long nanosMax;
  private final int countMax;
  private final ArrayDeque<T> items = new ArrayDeque<>();
  private long dueNanos;

  /**
   * @param microsMax how long the first item waits at most
   * @param countMax how many items wait at most
   */
  BatchWindow(PeerClock clock, long microsMax, int countMax) {
    this.clock = clock;
    this.nanosMax = TimeUnit.MICROSECONDS.toNanos(microsMax);
    this.countMax = countMax;
  }

  boolean isFull() {
    return items.size() >= countMax;
  }

  void add(T item) {
    if (items.isEmpty()) {
      dueNanos = clock.nowNanos() + nanosMax;
    }
    items.add(item);
  }

  Collection<T> items() {
    return items;
  }

  /** How long until the batch is due; the largest long when it is empty. */
  long untilDueNanos() {
    return items.isEmpty()
        ? Long.MAX_VALUE
        : isFull() ? 0 : Math.max(0, dueNanos - clock.nowNanos());
  }

  /** Gives all collected items to the taker. */
  void drainTo(Consumer<T> taker) {
    for (int left = items.size(); left > 0; left--) {
      taker.accept(items.remove());
    }
  }
}
