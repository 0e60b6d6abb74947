package io.holdfast.locks;

import io.holdfast.api.JobRow;
import io.holdfast.api.PeriodEntry;
import io.holdfast.locks.view.JobView;
import java.util.List;
import java.util.Objects;

/** A job that is read only as far as its caller asks. Valid until the next command. */
public final class JobHandle {
  private final LockRecord lock;

  JobHandle(LockRecord lock) {
    this.lock = lock;
  }

  /** The name of the job's lock. */
  public String name() {
    return lock.name.value();
  }

  /** Judges the job at this time. */
  public JobHealth health(long wallMillis) {
    return JobHealth.of(lock, wallMillis);
  }

  /** The job's view. Without periods, its history stays packed. */
  public JobView view(boolean withPeriods) {
    Job job = Objects.requireNonNull(lock.job);
    List<PeriodEntry> periods = withPeriods ? job.periods() : List.of();
    return new JobView(lock.view(JobRow.WAITERS_MAX), job.record(), job.timing(), periods);
  }
}
