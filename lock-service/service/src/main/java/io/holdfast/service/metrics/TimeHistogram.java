package io.holdfast.service.metrics;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Counts durations in buckets. One thread records, any thread reads; a reader may see one value a
 * moment before another.
 */
public final class TimeHistogram {
  private final double[] boundsSeconds;
  private final long[] boundsNanos;
  private final AtomicLongArray counts;
  private final AtomicLong sumNanos = new AtomicLong();

  /**
   * @param boundsSeconds upper bounds of the buckets, ascending; longer durations have a bucket
   *     without a bound
   */
  public TimeHistogram(double... boundsSeconds) {
    this.boundsSeconds = boundsSeconds.clone();
    this.boundsNanos = new long[boundsSeconds.length];
    for (int i = 0; i < boundsNanos.length; i++) {
      boundsNanos[i] = Math.round(boundsSeconds[i] * TimeUnit.SECONDS.toNanos(1));
    }
    this.counts = new AtomicLongArray(boundsSeconds.length + 1);
  }

  /** Counts one duration; one below 0 counts as 0. */
  public void record(long nanos) {
    int bucket = 0;
    while (bucket < boundsNanos.length && nanos > boundsNanos[bucket]) {
      bucket++;
    }
    counts.lazySet(bucket, counts.getPlain(bucket) + 1);
    sumNanos.lazySet(sumNanos.getPlain() + Math.max(0, nanos));
  }

  /** The upper bounds in seconds, without the last bucket's. */
  public double[] boundsSeconds() {
    return boundsSeconds.clone();
  }

  /** How many durations fell into each bucket; one more than there are bounds. */
  public long[] counts() {
    long[] copy = new long[counts.length()];
    for (int i = 0; i < copy.length; i++) {
      copy[i] = counts.get(i);
    }
    return copy;
  }

  public double sumSeconds() {
    return sumNanos.get() / (double) TimeUnit.SECONDS.toNanos(1);
  }
}
