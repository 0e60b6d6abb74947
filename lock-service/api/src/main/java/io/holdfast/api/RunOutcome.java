package io.holdfast.api;

/** What became of an attempt to run a job for a period. */
public enum RunOutcome implements WireNamed {
  /** Its holder still has the lock. */
  RUNNING,
  /** Its holder reported a success, so the period is done. */
  SUCCEEDED,
  /** Its holder released the lock and reported a failure, or nothing. */
  FAILED,
  /** Its holder did none of the work, so it does not count as an attempt. */
  GIVEN_BACK,
  /** Its hold ended without a release: with its session, by its longest time, or by force. */
  LOST;

  /** Whether a release can report it. */
  public boolean isReported() {
    return this != RUNNING && this != LOST;
  }
}
