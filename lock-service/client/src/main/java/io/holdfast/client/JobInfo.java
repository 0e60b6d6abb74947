package io.holdfast.client;

import io.holdfast.api.JobRow;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A lock that has granted a period, with its record.
 *
 * @param lastAttempt the latest grant, which is of the latest period
 * @param overdueAt when the period after the last success ends; empty if that is unknown
 * @param overdue whether that time has passed, by the clock of the answering peer
 * @param holder who holds the lock now, for a period or for none
 * @param waiters the first eight in the queue
 * @param waiting length of the queue
 */
public record JobInfo(
    String name,
    JobRun lastAttempt,
    Optional<JobRun> lastSuccess,
    Optional<Instant> overdueAt,
    boolean overdue,
    Optional<LockInfo.Holder> holder,
    List<LockInfo.Waiter> waiters,
    int waiting) {
  /** Copies the list. */
  public JobInfo {
    waiters = List.copyOf(waiters);
  }

  static JobInfo of(JobRow row) {
    return new JobInfo(
        row.lock(),
        JobRun.of(row.job().lastAttempt()),
        Optional.ofNullable(row.job().lastSuccess()).map(JobRun::of),
        JobRun.instant(row.job().overdueMillis()),
        row.overdue(),
        Optional.ofNullable(row.holder()).map(LockInfo.Holder::of),
        row.waiters().stream().map(LockInfo.Waiter::of).toList(),
        row.waiting());
  }
}
