package io.holdfast.chaos.plan;

import io.holdfast.chaos.workload.Leases;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Postpones the next fault while a lock is {@linkplain Leases#overdueLock overdue}. Any fault may
 * restart the leases, and a schedule's own gaps are too short to show that a lock is stuck. A
 * correct service frees the lock within one lease, so it loses little time. For one thread.
 */
public final class OverdueLocks {
  /** All waits together. One stuck lock needs less, and a late service must not prolong the run. */
  private static final int DEADLINES_MAX = 2;

  /** The waits may also take one in this many parts of the run, or a long one would run out. */
  private static final int PARTS_OF_RUN = 4;

  private final List<Leases> workloads;
  private final LongSupplier nowMillis;
  private long waitedMillis;
  private long polledMillis;
  private boolean waiting;

  /**
   * @param workloads the leases of those that {@code StuckLocks} checks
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
  public Optional<String> awaited(boolean isOutage) {
    long now = nowMillis.getAsLong();
    waitedMillis += waiting ? now - polledMillis : 0;
    polledMillis = now;
    long charged = waitedMillis - now / PARTS_OF_RUN;
    Optional<String> lock =
        workloads.stream()
            .filter(it -> !isOutage && charged < DEADLINES_MAX * it.deadline().toMillis())
            .flatMap(it -> it.overdueLock(now * 1_000_000).stream())
            .findFirst();
    waiting = lock.isPresent();
    return lock;
  }
}
