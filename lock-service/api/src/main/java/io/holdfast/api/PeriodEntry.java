package io.holdfast.api;

import org.jspecify.annotations.Nullable;

/**
 * One period in a job's history, or one gap of periods for which nobody was granted the lock.
 * Instants are milliseconds since the epoch.
 *
 * @param periodMillis when it begins
 * @param endMillis when it ends; 0 if that is unknown
 * @param attempts those that count
 * @param durationMillis of the last of them; 0 if that is unknown
 * @param exitCode of the last of them; null unless its release reported one
 */
public record PeriodEntry(
    long periodMillis,
    long endMillis,
    PeriodOutcome outcome,
    int attempts,
    long durationMillis,
    @Nullable Integer exitCode) {
  public static PeriodEntry missed(long periodMillis, long endMillis) {
    return new PeriodEntry(periodMillis, endMillis, PeriodOutcome.MISSED, 0, 0, null);
  }

  public boolean contains(long millis) {
    return millis == periodMillis || (periodMillis < millis && millis < endMillis);
  }

  public PeriodEntry endingAt(long millis) {
    return new PeriodEntry(periodMillis, millis, outcome, attempts, durationMillis, exitCode);
  }

  public PeriodEntry as(PeriodOutcome other) {
    return new PeriodEntry(periodMillis, endMillis, other, attempts, durationMillis, exitCode);
  }
}
