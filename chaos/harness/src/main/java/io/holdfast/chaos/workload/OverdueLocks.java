package io.holdfast.chaos.workload;

import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Postpones the next fault while a lock is {@linkplain Leases#overdueLock overdue}. Any fault may
 * restart the leases, and a schedule's own gaps are too short to show that a lock is stuck. A
 * correct service frees the lock within one lease, so it loses little time. Once a lock has had the
 * time to prove stuck, no fault waits for another. Thread-safe.
 */
public final class OverdueLocks {
  /** All waits together. One stuck lock needs less, and a late service must not prolong the run. */
  private static final int DEADLINES_MAX = 2;

  /** The waits may also take one in this many parts of the run, or a long one would run out. */
  private static final int PARTS_OF_RUN = 4;

  /** What {@code StuckLocks} allows for an unobserved election and for slack, and a second more. */
  private static final long PROOF_SLACK_MILLIS = 6_000;

  private final List<Leases> workloads;
  private final LongSupplier nowMillis;
  private long waitedMillis;
  private long polledMillis;
  private boolean waiting;
  private Optional<String> stuck = Optional.empty();

  /**
   * @param workloads the leases of those that record every hold
   */
  public OverdueLocks(List<Leases> workloads, LongSupplier nowMillis) {
    this.workloads = workloads;
    this.nowMillis = nowMillis;
  }

  /**
   * The lock that a due fault must wait for. The caller asks again until there is none.
   *
   * @param isOutage the service grants no lock at all, which says nothing of a single one
   */
  public synchronized Optional<String> awaited(boolean isOutage) {
    long now = nowMillis.getAsLong();
    waitedMillis += waiting ? now - polledMillis : 0;
    polledMillis = now;
    long charged = waitedMillis - now / PARTS_OF_RUN;
    Optional<String> lock =
        workloads.stream()
            .filter(
                it ->
                    !isOutage
                        && stuck.isEmpty()
                        && charged < DEADLINES_MAX * it.deadline().toMillis())
            .flatMap(it -> it.overdueLock(now * 1_000_000).stream())
            .findFirst();
    waiting = lock.isPresent();
    return lock;
  }

  /**
   * The first lock that clients asked for in vain for as long as {@code StuckLocks} can need. The
   * verdict is left to that check.
   *
   * @param calmMillis for how long no fault has been active, and the service has granted locks
   */
  public synchronized Optional<String> stuck(long calmMillis) {
    for (Leases leases : workloads) {
      long proofMillis =
          leases.deadline().plus(leases.freedAfter()).toMillis() + PROOF_SLACK_MILLIS;
      if (stuck.isEmpty() && calmMillis > proofMillis) {
        stuck =
            leases
                .refusals()
                .longerThan(proofMillis * 1_000_000, nowMillis.getAsLong() * 1_000_000);
      }
    }
    return stuck;
  }
}
