package io.holdfast.api;

import org.jspecify.annotations.Nullable;

/**
 * The period that an acquire asks for. It depends on no clock of the service, so every retry names
 * the same one. Instants are milliseconds since the epoch.
 *
 * @param atMillis with a calendar, when the job was started; otherwise when its period begins
 * @param calendar null if a cron expression or the caller's own scheduler names the period
 * @param nextMillis without a calendar, when the next period begins; 0 if that is unknown
 * @param maxAttempts the period is done after so many attempts, even without a success; 0 for no
 *     limit
 * @param cron a calendar in place of the other; or null
 */
public record PeriodRequest(
    long atMillis,
    @Nullable PeriodCalendar calendar,
    long nextMillis,
    int maxAttempts,
    @Nullable CronCalendar cron,
    JobOptions options) {
  /** The earliest instant that a request can name: the beginning of 1972. */
  public static final long MILLIS_MIN = 63_072_000_000L;

  /** The latest: the beginning of 4000. */
  public static final long MILLIS_MAX = 64_060_588_800_000L;

  /**
   * @throws IllegalArgumentException whose message begins with the name of the field at fault
   */
  public PeriodRequest {
    boolean hasCalendar = calendar != null || cron != null;
    if (calendar != null && cron != null) {
      throw new InvalidFieldException("cron", "cannot be combined with 'every'");
    }
    if (atMillis < MILLIS_MIN
        || atMillis > MILLIS_MAX
        || (cron != null && !isInRange(cron, atMillis))) {
      throw new InvalidFieldException(
          hasCalendar ? "at" : "period", "must be in the years 1972 to 3999");
    }
    if (nextMillis != 0 && (hasCalendar || nextMillis <= atMillis || nextMillis > MILLIS_MAX)) {
      throw new InvalidFieldException("next", "must be later than 'period', and before 4000");
    }
    if (maxAttempts < 0) {
      throw new IllegalArgumentException("maxAttempts must not be negative");
    }
  }

  private static boolean isInRange(CronCalendar cron, long atMillis) {
    long period = cron.periodFor(atMillis);
    return period >= MILLIS_MIN && cron.next(period) <= MILLIS_MAX;
  }

  public PeriodRequest with(JobOptions other) {
    return new PeriodRequest(atMillis, calendar, nextMillis, maxAttempts, cron, other);
  }

  /** Its calendar of either kind; null if the caller's own scheduler names the period. */
  public @Nullable Schedule schedule() {
    return cron == null ? calendar : cron;
  }

  /** When the period begins, which is its name. */
  public long periodMillis() {
    Schedule schedule = schedule();
    return schedule == null ? atMillis : schedule.periodFor(atMillis);
  }

  /** When the period ends; 0 if that is unknown. */
  public long endMillis() {
    Schedule schedule = schedule();
    return schedule == null ? nextMillis : schedule.next(periodMillis());
  }

  /**
   * When the period after it ends; 0 if that is unknown. Without a calendar, that period counts as
   * equally long.
   */
  public long followingEndMillis() {
    Schedule schedule = schedule();
    if (schedule != null) {
      return schedule.next(endMillis());
    }
    return nextMillis == 0 ? 0 : nextMillis + (nextMillis - atMillis);
  }

  /** The name of the calendar's zone; empty without a calendar. */
  public String zone() {
    Schedule schedule = schedule();
    return schedule == null ? "" : schedule.zone().getId();
  }
}
