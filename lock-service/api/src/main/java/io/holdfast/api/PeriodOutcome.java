package io.holdfast.api;

/** What became of a period, over all its attempts. */
public enum PeriodOutcome implements WireNamed {
  /** It has begun and is not known to have ended, and has had no attempt yet. */
  PENDING,
  /** An attempt holds the lock. */
  RUNNING,
  SUCCEEDED,
  /** It had attempts, and none succeeded. */
  FAILED,
  /** It had no attempt that counts. */
  MISSED,
  /** It failed or was missed, and an administrator has marked it as done. */
  REPAIRED;

  /** Whether the period's work is still undone, and nobody is doing it. */
  public boolean isBad() {
    return this == FAILED || this == MISSED;
  }
}
