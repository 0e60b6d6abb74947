package io.holdfast.api;

/** How a job is doing. Where several states apply, it has the first. */
public enum JobState implements WireNamed {
  /** Its last attempt failed, and nobody is retrying. */
  FAILING,
  /** Its grace has passed without a success, and no first or overrunning attempt runs. */
  LATE,
  /** Its run has outlasted its period. */
  OVERRUNNING,
  /** A period ended without a success, within the last day or since the last grant. */
  MISSED,
  RUNNING,
  /** Its last attempt failed, and a standby waits for the next. */
  RETRYING,
  OK;

  /** Whether somebody should look at the job. */
  public boolean isTrouble() {
    return compareTo(MISSED) <= 0;
  }
}
