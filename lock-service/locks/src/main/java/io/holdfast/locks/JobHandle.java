package io.holdfast.locks;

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
    return JobView.of(lock, withPeriods);
  }
}
