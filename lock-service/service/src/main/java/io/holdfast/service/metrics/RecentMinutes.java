package io.holdfast.service.metrics;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * How much happened in each minute of the last hour, from this peer's own memory, which starts
 * empty. For operators without a monitoring system.
 */
final class RecentMinutes {
  static final int MINUTES_MAX = 60;

  private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final double MOST = 0.99;

  private final Latencies latencies = new Latencies();
  private volatile List<Minute> minutes = List.of();
  private long grantsBefore;
  private long waitsBefore;
  private long expiredBefore;
  private long beganNanos;
  private boolean started;

  /** Whole minutes, the newest last. Any thread. */
  List<Minute> minutes() {
    return minutes;
  }

  /** A client's change was answered. */
  void answered(long nanos) {
    latencies.add(TimeUnit.NANOSECONDS.toMicros(nanos));
  }

  /** Looks at the counters. Call it more often than once a minute. */
  void note(long nowNanos, PeerMetrics metrics) {
    if (started && nowNanos - beganNanos < MINUTE_NANOS) {
      return;
    }
    long grants = metrics.count(PeerCounter.GRANTS);
    long waits = metrics.count(PeerCounter.WAITS);
    long expired = metrics.count(PeerCounter.SESSIONS_EXPIRED);
    if (started) {
      List<Minute> next = new ArrayList<>(minutes);
      next.add(
          new Minute(
              grants - grantsBefore,
              waits - waitsBefore,
              expired - expiredBefore,
              latencies.micros(0.5),
              latencies.micros(MOST)));
      minutes = List.copyOf(next.subList(Math.max(0, next.size() - MINUTES_MAX), next.size()));
    }
    latencies.clear();
    started = true;
    beganNanos = nowNanos;
    grantsBefore = grants;
    waitsBefore = waits;
    expiredBefore = expired;
  }
}
