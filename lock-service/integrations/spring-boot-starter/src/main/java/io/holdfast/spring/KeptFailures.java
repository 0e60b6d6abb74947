package io.holdfast.spring;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The locks that one method keeps after a call that failed. A later call may be its caller's retry,
 * which must not be skipped as if the work were done. Safe for use by many threads.
 */
final class KeptFailures {
  private static final int LOCKS_MAX = 4_096;

  private record Kept(String lock, Throwable failure, long sinceNanos) {}

  private final Duration keepFor;

  /** The oldest is first. */
  private final Map<String, Kept> byLock = new LinkedHashMap<>();

  KeptFailures(Duration keepFor) {
    this.keepFor = keepFor;
  }

  synchronized void add(String lock, Throwable failure) {
    if (!keepFor.isZero()) {
      byLock.values().removeIf(kept -> !isKept(kept));
      if (byLock.size() == LOCKS_MAX) {
        byLock.remove(byLock.keySet().iterator().next());
      }
      byLock.put(lock, new Kept(lock, failure, System.nanoTime()));
    }
  }

  /** The lock was granted again. */
  synchronized void remove(String lock) {
    byLock.remove(lock);
  }

  /** What a call gets instead of being skipped, if one of its locks is kept after a failure. */
  synchronized Optional<IllegalStateException> refusal(List<String> locks) {
    return locks.stream()
        .map(byLock::get)
        .filter(Objects::nonNull)
        .filter(this::isKept)
        .findFirst()
        .map(
            kept ->
                new IllegalStateException(
                    ("the call cannot run: the last one failed, and keepFor keeps lock '%s' for %s"
                            + " after it. To retry sooner, put @Retryable on the guarded method")
                        .formatted(kept.lock, keepFor),
                    kept.failure));
  }

  private boolean isKept(Kept kept) {
    return System.nanoTime() - kept.sinceNanos < keepFor.toNanos();
  }
}
