package io.holdfast.spring;

import io.holdfast.client.Lease;
import io.holdfast.client.Reads;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * The holds of this instance whose calls have failed. While such a hold exists, a call that finds
 * its lock taken fails too, because a skip would report work as done that nobody has done. Only the
 * service knows when a kept hold ends, so it is asked. If it does not say, as to a client without
 * the read permission, the hold counts as ended a little after it should have. Safe for use by many
 * threads.
 */
final class FailedHolds {
  private static final int LOCKS_MAX = 4_096;

  /** Allows for a service whose timer is late. */
  private static final Duration KEEP_MARGIN = Duration.ofSeconds(2);

  /**
   * @param overdueNanos completes at the release, with the time by which the hold should have ended
   */
  record Failed(String lock, long token, Throwable failure, CompletableFuture<Long> overdueNanos) {
    boolean isOverdue() {
      return overdueNanos.isDone() && System.nanoTime() - overdueNanos.join() >= 0;
    }
  }

  /** The oldest is first. */
  private final Map<String, Failed> byLock = new LinkedHashMap<>();

  synchronized Failed add(Lease lease, Throwable failure) {
    byLock.remove(lease.lock());
    if (byLock.size() == LOCKS_MAX) {
      byLock.remove(byLock.keySet().iterator().next());
    }
    Failed failed = new Failed(lease.lock(), lease.token(), failure, new CompletableFuture<>());
    byLock.put(lease.lock(), failed);
    return failed;
  }

  void released(Failed failed, Duration keepFor) {
    Duration left = keepFor.isZero() ? keepFor : keepFor.plus(KEEP_MARGIN);
    failed.overdueNanos.complete(System.nanoTime() + left.toNanos());
    if (keepFor.isZero()) {
      remove(failed);
    }
  }

  /** The hold has ended. */
  synchronized void remove(Failed failed) {
    byLock.remove(failed.lock, failed);
  }

  synchronized List<Failed> of(List<String> locks) {
    return locks.stream().map(byLock::get).filter(Objects::nonNull).toList();
  }

  /** Fails with an {@link IllegalStateException} if one of the holds may still exist. */
  CompletableFuture<Void> requireEnded(List<Failed> holds, Reads reads) {
    return CompletableFuture.allOf(
        holds.stream().map(it -> requireEnded(it, reads)).toArray(CompletableFuture<?>[]::new));
  }

  private CompletableFuture<Boolean> requireEnded(Failed failed, Reads reads) {
    return reads
        .lockAsync(failed.lock)
        .handle(
            (state, unknown) -> {
              if (unknown == null
                  ? state.holders().stream().noneMatch(it -> it.token() == failed.token)
                  : failed.isOverdue()) {
                remove(failed);
                return true;
              }
              IllegalStateException refusal =
                  new IllegalStateException(
                      ("the call cannot run: an earlier call failed, and its unfinished work or"
                              + " keepFor keeps lock '%s'. With keepAfterFailure = false, a retry"
                              + " can run as soon as that work has failed")
                          .formatted(failed.lock),
                      failed.failure);
              if (unknown != null) {
                refusal.addSuppressed(Hold.cause(unknown));
              }
              throw refusal;
            });
  }
}
