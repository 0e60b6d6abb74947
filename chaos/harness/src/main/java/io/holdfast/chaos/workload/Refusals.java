package io.holdfast.chaos.workload;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The locks that clients keep asking for, although no client is known to hold them. Thread-safe.
 */
final class Refusals {
  /** A lock that nobody asks for during this time has been given up. */
  private static final long IDLE_NANOS_MAX = 3_000_000_000L;

  private static final int SWEEP_SIZE_MIN = 1_024;

  private record Asking(long sinceNanos, long untilNanos) {
    boolean isOver(long nowNanos) {
      return nowNanos - untilNanos > IDLE_NANOS_MAX;
    }
  }

  /** The acquires of one lock that are in flight, and when the last of them began. */
  private record Pending(int calls, long lastNanos) {}

  private final Map<String, Asking> locks = new HashMap<>();
  private final Map<String, Pending> pending = new HashMap<>();

  /** Nobody may ever ask for the overdue lock, so the map is also swept when it has doubled. */
  private int sweepSize = SWEEP_SIZE_MIN;

  synchronized void asked(String lock, long nowNanos, long timeoutNanos) {
    pending.merge(
        lock,
        new Pending(1, nowNanos),
        (earlier, next) -> new Pending(earlier.calls() + 1, nowNanos));
    locks.merge(
        lock,
        new Asking(nowNanos, nowNanos + timeoutNanos),
        (first, next) ->
            first.isOver(nowNanos)
                ? next
                : new Asking(first.sinceNanos(), Math.max(first.untilNanos(), next.untilNanos())));
    if (locks.size() >= sweepSize) {
      sweep(nowNanos);
    }
  }

  /** An acquire has ended, with any outcome. */
  synchronized void answered(String lock) {
    pending.computeIfPresent(
        lock, (name, it) -> it.calls() == 1 ? null : new Pending(it.calls() - 1, it.lastNanos()));
  }

  /** A lock that a client waits for, although no acquire of it has begun for this long. */
  synchronized Optional<String> silentFor(long nanos, long nowNanos) {
    return pending.entrySet().stream()
        .filter(it -> nowNanos - it.getValue().lastNanos() > nanos)
        .min(Comparator.comparingLong(it -> it.getValue().lastNanos()))
        .map(Map.Entry::getKey);
  }

  synchronized void held(String lock) {
    locks.remove(lock);
  }

  /** The lock that has been refused for longest, if that is longer than this. */
  synchronized Optional<String> longerThan(long nanos, long nowNanos) {
    sweep(nowNanos);
    return locks.entrySet().stream()
        .filter(it -> nowNanos - it.getValue().sinceNanos() > nanos)
        .min(Comparator.comparingLong(it -> it.getValue().sinceNanos()))
        .map(Map.Entry::getKey);
  }

  synchronized int size() {
    return locks.size();
  }

  private void sweep(long nowNanos) {
    locks.values().removeIf(it -> it.isOver(nowNanos));
    sweepSize = Math.max(SWEEP_SIZE_MIN, 2 * locks.size());
  }
}
