package io.holdfast.api;

import java.util.List;

/**
 * A job as the answering peer sees it by its clock. Instants are milliseconds since the epoch, and
 * 0 if they are unknown.
 *
 * @param schedule for people, without the zone; empty if it is unknown
 * @param nextMillis when the next period begins
 * @param dueMillis when the next first attempt is or was due; a retry can be late before that
 * @param lateMillis that time plus the grace; while a retry is late, its period's beginning plus
 *     the grace
 * @param periods oldest first; empty unless the request has a {@link JobFilter}
 */
public record JobStatus(
    JobState state,
    String schedule,
    long nextMillis,
    long dueMillis,
    long lateMillis,
    List<Period> periods) {
  public JobStatus {
    periods = List.copyOf(periods);
  }

  /**
   * An entry of the history.
   *
   * @param count the periods in it; 0 for a gap without a calendar
   */
  public record Period(PeriodEntry entry, long count) {}
}
