package io.holdfast.service.leader;

import io.holdfast.locks.command.LockEvent;
import io.holdfast.locks.command.LockEvent.RequestRef;
import io.holdfast.service.context.PeerClock;
import io.holdfast.service.metrics.PeerMetrics;
import io.holdfast.service.metrics.PeerTimer;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Measures how long requests wait for a lock and how long locks are held, while this peer leads.
 * Waits that began under an earlier leader are not counted, as their beginning is not known.
 */
final class LockTimes {
  private static final int WAITS_MAX = 100_000;

  private final PeerClock clock;
  private final PeerMetrics metrics;
  private final Map<RequestRef, Long> queuedNanos = new LinkedHashMap<>();

  LockTimes(PeerClock clock, PeerMetrics metrics) {
    this.clock = clock;
    this.metrics = metrics;
  }

  void rest() {
    queuedNanos.clear();
  }

  void event(LockEvent event) {
    if (event instanceof LockEvent.Queued queued && queuedNanos.size() < WAITS_MAX) {
      queuedNanos.putIfAbsent(queued.request(), clock.nowNanos());
    } else if (event instanceof LockEvent.WaitGranted granted) {
      Long since = queuedNanos.remove(granted.request());
      if (since != null) {
        metrics.record(PeerTimer.LOCK_WAIT, clock.nowNanos() - since);
      }
    } else if (event instanceof LockEvent.WaitEnded ended) {
      queuedNanos.remove(ended.request());
    } else if (event instanceof LockEvent.Freed freed && !freed.holder().revoked()) {
      long millis = clock.millisSince(freed.holder().grantedAt());
      metrics.record(PeerTimer.LOCK_HOLD, millis * 1_000_000);
    }
  }
}
