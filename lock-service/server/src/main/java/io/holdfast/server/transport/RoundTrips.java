package io.holdfast.server.transport;

import java.util.Arrays;

/** Times the pings of one connection, one at a time. Not thread-safe. */
final class RoundTrips {
  private final long[] recentNanos = new long[5];
  private long samples;
  private long pings;
  private long timedPing;
  private long timedAtNanos;

  void pinged(long nowNanos) {
    pings++;
    if (timedPing == 0) {
      timedPing = pings;
      timedAtNanos = nowNanos;
    }
  }

  /** The other end skips pings that arrive together, so the timed one may get no response. */
  void answered(long ping, long nowNanos) {
    if (timedPing == 0 || ping < timedPing) {
      return;
    }
    if (ping == timedPing) {
      recentNanos[(int) (samples++ % recentNanos.length)] = nowNanos - timedAtNanos;
    }
    timedPing = 0;
  }

  /** The median of the recent round trips; -1 if there are none. */
  long medianMicros() {
    long[] sorted = Arrays.stream(recentNanos).limit(samples).sorted().toArray();
    return sorted.length == 0 ? -1 : sorted[(sorted.length - 1) / 2] / 1_000;
  }
}
