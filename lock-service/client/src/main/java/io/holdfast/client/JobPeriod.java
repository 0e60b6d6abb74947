package io.holdfast.client;

import io.holdfast.api.PeriodCalendar;
import io.holdfast.api.PeriodRequest;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Says which period a start of a job is for: by a calendar, or by the instant that your own
 * scheduler gives. Immutable, and safe for use by many threads.
 *
 * <pre>{@code
 * JobPeriod.every("1d", ZoneId.of("Europe/Berlin")).offset("3h") // a job that is due at 03:00
 * JobPeriod.beginningAt(context.getScheduledFireTime().toInstant())
 * }</pre>
 *
 * <p>By a calendar, a start belongs to the period that it falls into. It may be early by a
 * twentieth of the period and by 30 s at most, and late until it is that close to the next.
 *
 * @see DistributedLock#oncePer
 */
public final class JobPeriod {
  private final @Nullable PeriodCalendar calendar;

  /** The start of the job or of its period; 0 for the time of each acquire. */
  private final long atMillis;

  private final long nextMillis;

  private JobPeriod(@Nullable PeriodCalendar calendar, long atMillis, long nextMillis) {
    this.calendar = calendar;
    this.atMillis = atMillis;
    this.nextMillis = nextMillis;
  }

  /**
   * Periods by the clock of a zone. A day is a date and begins at midnight, and a week begins on
   * Monday.
   *
   * @param length such as {@code 1h}, {@code 1d}, {@code 1w} or {@code 15m}; from 100 ms to 366
   *     days
   */
  public static JobPeriod every(String length, ZoneId zone) {
    return every(Duration.ofMillis(millisOf("every", length)), zone);
  }

  /** As {@link #every(String, ZoneId)}; 24 hours mean a date. */
  public static JobPeriod every(Duration length, ZoneId zone) {
    Objects.requireNonNull(zone, "zone");
    return new JobPeriod(new PeriodCalendar(length.toMillis(), 0, zone), 0, 0);
  }

  /** The one period that begins at this instant, such as the scheduled time of a tick. */
  public static JobPeriod beginningAt(Instant period) {
    return checked(null, period.toEpochMilli(), 0);
  }

  /**
   * The same periods, begun so much later. Give the time at which the job is due, so that it may be
   * late by almost a whole period: {@code 3h} for 03:00, or {@code 4d18h} for Friday at 18:00.
   *
   * @throws IllegalStateException without a calendar
   */
  public JobPeriod offset(String offset) {
    return offset(Duration.ofMillis(millisOf("offset", offset)));
  }

  /** As {@link #offset(String)}; shorter than the period. */
  public JobPeriod offset(Duration offset) {
    PeriodCalendar known = calendar("offset");
    return new JobPeriod(
        new PeriodCalendar(known.everyMillis(), offset.toMillis(), known.zone()), atMillis, 0);
  }

  /**
   * The period of a job that was started at this instant, instead of at the time of the acquire.
   *
   * @throws IllegalStateException without a calendar
   */
  public JobPeriod at(Instant start) {
    return checked(calendar("at"), start.toEpochMilli(), 0);
  }

  /**
   * The same period with the beginning of the one after it. Without that, the service cannot tell
   * when the job is overdue.
   *
   * @throws IllegalStateException with a calendar, which knows it
   */
  public JobPeriod next(Instant nextPeriod) {
    if (calendar != null) {
      throw new IllegalStateException("next applies only to JobPeriod.beginningAt; remove it");
    }
    return checked(null, atMillis, nextPeriod.toEpochMilli());
  }

  private PeriodCalendar calendar(String option) {
    if (calendar == null) {
      throw new IllegalStateException(option + " applies only to JobPeriod.every; remove it");
    }
    return calendar;
  }

  private static long millisOf(String field, String length) {
    try {
      return PeriodCalendar.millisOf(field, length);
    } catch (IllegalArgumentException invalid) {
      throw new IllegalArgumentException(
          invalid.getMessage() + "; it is '" + length + "'", invalid);
    }
  }

  private static JobPeriod checked(@Nullable PeriodCalendar calendar, long at, long next) {
    PeriodRequest request = new PeriodRequest(at, calendar, next, 0);
    return new JobPeriod(calendar, request.atMillis(), request.nextMillis());
  }

  PeriodRequest request(long nowMillis, int maxAttempts) {
    return new PeriodRequest(
        atMillis == 0 ? nowMillis : atMillis, calendar, nextMillis, maxAttempts);
  }

  @Override
  public String toString() {
    return calendar == null
        ? "JobPeriod[" + Instant.ofEpochMilli(atMillis) + "]"
        : "JobPeriod[every %s, offset %s, %s]"
            .formatted(
                Duration.ofMillis(calendar.everyMillis()),
                Duration.ofMillis(calendar.offsetMillis()),
                calendar.zone());
  }
}
