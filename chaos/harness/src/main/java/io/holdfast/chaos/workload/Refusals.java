package io.holdfast.chaos.workload;

import java.util.HashMap;
import java.util.Map;

/**
 * The locks that clients keep asking for, although no client is known to hold them. Thread-safe.
 */
final class Refusals {
  /** A lock that nobody asks for during this time has been given up. */
  private static final long IDLE_NANOS_MAX = 3_000_000_000L;

  private record Asking(long sinceNanos, long untilNanos) {
    boolean isOver(long nowNanos) {
      return nowNanos - untilNanos > IDLE_NANOS_MAX;
    }
  }

  private final Map<String, Asking> locks = new HashMap<>();

  synchronized void asked(String lock, long nowNanos, long timeoutNanos) {
    locks.values().removeIf(it -> it.isOver(nowNanos));
    locks.merge(
        lock,
        new Asking(nowNanos, nowNanos + timeoutNanos),
        (first, next) ->
            new Asking(first.sinceNanos(), Math.max(first.untilNanos(), next.untilNanos())));
  }

  synchronized void held(String lock) {
    locks.remove(lock);
  }

  synchronized boolean isAnyLongerThan(long nanos, long nowNanos) {
    return locks.values().stream()
        .anyMatch(it -> !it.isOver(nowNanos) && nowNanos - it.sinceNanos() > nanos);
  }
}
