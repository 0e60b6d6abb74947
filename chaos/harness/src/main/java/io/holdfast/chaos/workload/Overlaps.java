package io.holdfast.chaos.workload;

import io.holdfast.chaos.driver.LockRequest;
import io.holdfast.chaos.workload.Caller.Held;
import io.holdfast.chaos.workload.Claim.Loss;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Notices shared holds and permits that may have ended before their release: a conflicting hold, or
 * a higher token, was reported first. For the workloads' loop.
 */
final class Overlaps {
  private record Open(Held held, long askedNanos) {}

  private final List<Open> open = new ArrayList<>();
  private final Map<String, Long> highestTokens = new HashMap<>();
  private final Map<String, Loss> oldestLosses = new TreeMap<>();

  void granted(Held held, long askedNanos, long nowNanos) {
    String lock = held.wish().lock();
    open.add(new Open(held, askedNanos));
    List<Open> holds = open.stream().filter(it -> it.held().wish().lock().equals(lock)).toList();
    if (conflict(holds.stream().map(it -> it.held().wish()).toList())) {
      holds.forEach(it -> lost(lock, nowNanos - it.askedNanos()));
    } else if (held.wish().mode() != LockRequest.Mode.SEMAPHORE
        && held.token() < highestTokens.getOrDefault(lock, Long.MIN_VALUE)) {
      lost(lock, nowNanos - askedNanos);
    }
    highestTokens.merge(lock, held.token(), Math::max);
  }

  /** Its release is about to be sent. */
  void released(Held held) {
    open.removeIf(it -> it.held().equals(held));
  }

  /** For each lock, the loss with the greatest age. */
  List<Loss> losses() {
    return List.copyOf(oldestLosses.values());
  }

  private void lost(String lock, long ageNanos) {
    oldestLosses.merge(
        lock, new Loss(lock, ageNanos), (one, next) -> one.ageNanos() < ageNanos ? next : one);
  }

  private static boolean conflict(List<LockRequest> holds) {
    LockRequest first = holds.get(0);
    return first.mode() == LockRequest.Mode.SEMAPHORE
        ? holds.stream().mapToInt(LockRequest::permits).sum() > first.limit()
        : holds.size() > 1
            && holds.stream().anyMatch(it -> it.mode() == LockRequest.Mode.EXCLUSIVE);
  }
}
