package io.holdfast.api;

import org.jspecify.annotations.Nullable;

/**
 * The period that an acquire asks for. It depends on no clock of the service, so every retry names
 * the same one. Instants are milliseconds since the epoch.
 *
 * @param atMillis with a calendar, when the job was started; otherwise when its period begins
 * @param calendar null if the caller's own scheduler names the period
 * @param nextMillis without a calendar, when the next period begins; 0 if that is unknown
 * @param maxAttempts the period is done after so many attempts, even without a success; 0 for no
 *     limit
 */
public record PeriodRequest(
    long atMillis, @Nullable PeriodCalendar calendar, long nextMillis, int maxAttempts) {
  /** The earliest instant that a request can name: the beginning of 1972. */
  public static final long MILLIS_MIN = 63_072_000_000L;

  /** The latest: the beginning of 4000. */
  public static final long MILLIS_MAX = 64_060_588_800_000L;

  /**
   * @throws IllegalArgumentException whose message begins with the name of the field at fault
   */
  public PeriodRequest {
    if (atMillis < MILLIS_MIN || atMillis > MILLIS_MAX) {
      throw new IllegalArgumentException(
          (calendar == null ? "period" : "at") + " must be in the years 1972 to 3999");
    }
    if (nextMillis != 0
        && (calendar != null || nextMillis <= atMillis || nextMillis > MILLIS_MAX)) {
      throw new IllegalArgumentException("next must be later than 'period', and before 4000");
    }
    if (maxAttempts < 0) {
      throw new IllegalArgumentException("maxAttempts must not be negative");
    }
  }

  /** When the period begins, which is its name. */
  public long periodMillis() {
    return calendar == null ? atMillis : calendar.periodFor(atMillis);
  }

  /**
   * When the period after it ends; 0 if that is unknown. Without a calendar, that period counts as
   * equally long.
   */
  public long followingEndMillis() {
    if (calendar != null) {
      return calendar.next(calendar.next(periodMillis()));
    }
    return nextMillis == 0 ? 0 : nextMillis + (nextMillis - atMillis);
  }

  /** The name of the calendar's zone; empty without a calendar. */
  public String zone() {
    return calendar == null ? "" : calendar.zone().getId();
  }
}
