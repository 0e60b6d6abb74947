package io.holdfast.api;

import java.time.ZoneId;

/**
 * Divides time into periods, without gaps or overlaps. A schedule is an immutable value. Instants
 * are milliseconds since the epoch.
 */
public sealed interface Schedule permits PeriodCalendar, CronCalendar {
  /** How far {@link #count} looks, which bounds its cost: 100 years. */
  long COUNTED_MILLIS_MAX = 36_525 * 86_400_000L;

  /** The zone whose clock the periods follow. */
  ZoneId zone();

  /**
   * The beginning of the period that a job is for if it starts at this instant. A start may be
   * early by a twentieth of the shortest period, and by 30 s at most.
   */
  long periodFor(long startMillis);

  /** The beginning of the period that contains the instant. */
  long beginning(long millis);

  /** The beginning of the period after the one that contains the instant. */
  long next(long millis);

  /**
   * How many periods begin at or after the first instant and before the second; 0 if the second is
   * not later. Only the first {@link #COUNTED_MILLIS_MAX} are counted. The cost grows with the
   * number of months, and not with the number of periods.
   */
  long count(long fromMillis, long toMillis);
}
