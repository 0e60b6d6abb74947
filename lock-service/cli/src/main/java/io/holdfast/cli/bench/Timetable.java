package io.holdfast.cli.bench;

import java.util.concurrent.TimeUnit;

/**
 * When the pairs of an open loop are due, in nanoseconds since the load began. They are spread
 * evenly, but only over the ticks of a clock: to wake a thread for each of 8,000 pairs a second
 * takes a third of a processor from the peers that are measured. A pair is due at the tick before
 * its exact time, so the ticks add nothing to its latency.
 *
 * @param pairsPerSecond of all callers together; more than 0
 */
record Timetable(double pairsPerSecond) {
  private static final long TICK_NANOS = TimeUnit.MICROSECONDS.toNanos(500);

  /**
   * @param pair counts the pairs of all callers, from 0
   */
  long dueNanos(long pair) {
    long exactNanos = (long) (pair * 1e9 / pairsPerSecond);
    return exactNanos - exactNanos % TICK_NANOS;
  }
}
