package io.holdfast.service;

import io.holdfast.locks.command.LockEvent;
import io.holdfast.locks.command.LockEvent.RequestRef;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Measures how long requests wait for a lock and how long locks are held, while this peer leads.
 * Waits that began under an earlier leader are not counted, as their beginning is not known.
 */
final class LockTimes {
  private static final int WAITS_MAX = 100_000;

  private final PeerContext context;
  private final Map<RequestRef, Long> queuedNanos = new LinkedHashMap<>();

  LockTimes(PeerContext context) {
    this.context = context;
  }

  void rest() {
    queuedNanos.clear();
  }

  void event(LockEvent event) {
    if (event instanceof LockEvent.Queued queued && queuedNanos.size() < WAITS_MAX) {
      queuedNanos.putIfAbsent(queued.request(), context.nowNanos());
    } else if (event instanceof LockEvent.WaitGranted granted) {
      Long since = queuedNanos.remove(granted.request());
      if (since != null) {
        context.metrics().record(PeerTimer.LOCK_WAIT, context.nowNanos() - since);
      }
    } else if (event instanceof LockEvent.WaitEnded ended) {
      queuedNanos.remove(ended.request());
    } else if (event instanceof LockEvent.Freed freed) {
      long millis = context.millisSince(freed.holder().grantedAt());
      context.metrics().record(PeerTimer.LOCK_HOLD, millis * 1_000_000);
    }
  }
}
