package io.holdfast.locks;

import io.holdfast.api.JobRecord;
import io.holdfast.api.JobRow;
import io.holdfast.api.JobTiming;
import io.holdfast.api.PeriodEntry;
import java.util.List;
import java.util.Objects;

/**
 * A lock that has a record of periods, at one moment.
 *
 * @param periods oldest first, up to the last granted one
 */
public record JobView(
    LockView lock, JobRecord record, JobTiming timing, List<PeriodEntry> periods) {
  /** The view of a record that has no history. */
  public JobView(LockView lock, JobRecord record) {
    this(lock, record, JobTiming.UNKNOWN, List.of());
  }

  static JobView of(LockRecord lock) {
    return of(lock, true);
  }

  static JobView of(LockRecord lock, boolean withPeriods) {
    Job job = Objects.requireNonNull(lock.job);
    List<PeriodEntry> periods = withPeriods ? job.periods() : List.of();
    return new JobView(lock.view(JobRow.WAITERS_MAX), job.record(), job.timing(), periods);
  }
}
