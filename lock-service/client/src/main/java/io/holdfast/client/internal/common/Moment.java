package io.holdfast.client.internal.common;

import io.holdfast.client.spi.ClientRuntime;

/**
 * A point in time on the monotonic clock, which stands still while the machine sleeps.
 *
 * @param wallAheadNanos how far the wall clock was ahead of it then
 */
public record Moment(long nanos, long wallAheadNanos) {
  public static Moment now(ClientRuntime runtime) {
    long nanos = runtime.nanoTime();
    return new Moment(nanos, runtime.wallClockMillis() * 1_000_000 - nanos);
  }

  /** The time from this moment to a later one, including any time asleep. */
  public long nanosUntil(Moment later) {
    return later.nanos - nanos + Math.max(0, later.wallAheadNanos - wallAheadNanos);
  }

  public Moment orLater(Moment other) {
    return other.nanos - nanos > 0 ? other : this;
  }
}
