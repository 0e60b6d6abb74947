package io.holdfast.client;

import io.holdfast.api.CronCalendar;
import io.holdfast.api.JobOptions;
import io.holdfast.api.PeriodCalendar;
import io.holdfast.api.PeriodRequest;
import io.holdfast.api.Schedule;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Says which period a start of a job is for: by a calendar, or by the instant that your own
 * scheduler gives. Immutable, and safe for use by many threads.
 *
 * <pre>{@code
 * JobPeriod.every("1d", ZoneId.of("Europe/Berlin")).offset("3h") // a job that is due at 03:00
 * JobPeriod.cron("0 3 * * 1-5", ZoneId.of("Europe/Berlin"))      // the same on weekdays
 * JobPeriod.beginningAt(context.getScheduledFireTime().toInstant())
 * }</pre>
 *
 * <p>By a calendar, a start belongs to the period that it falls into. It may be early by a
 * twentieth of the period and by 30 s at most, and late until it is that close to the next.
 *
 * @see DistributedLock#oncePer
 */
public final class JobPeriod {
  private final @Nullable Schedule calendar;

  /** The start of the job or of its period; 0 for the time of each acquire. */
  private final long atMillis;

  private final long nextMillis;
  private final String description;

  private JobPeriod(
      @Nullable Schedule calendar, long atMillis, long nextMillis, String description) {
    this.calendar = calendar;
    this.atMillis = atMillis;
    this.nextMillis = nextMillis;
    this.description = description;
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
    return new JobPeriod(new PeriodCalendar(length.toMillis(), 0, zone), 0, 0, "");
  }

  /**
   * Periods that last from one firing of a cron expression to the next, by the clock of a zone.
   *
   * @param expression the five fields of crontab(5), or a shorthand such as {@code @daily}
   * @throws IllegalArgumentException if the expression is invalid or never fires
   */
  public static JobPeriod cron(String expression, ZoneId zone) {
    Objects.requireNonNull(expression, "expression");
    Objects.requireNonNull(zone, "zone");
    return new JobPeriod(parsed(expression, it -> CronCalendar.parse(it, zone)), 0, 0, "");
  }

  /** The one period that begins at this instant, such as the scheduled time of a tick. */
  public static JobPeriod beginningAt(Instant period) {
    return new JobPeriod(null, period.toEpochMilli(), 0, "").checked();
  }

  /**
   * The same periods, begun so much later. Give the time at which the job is due, so that it may be
   * late by almost a whole period: {@code 3h} for 03:00, or {@code 4d18h} for Friday at 18:00.
   *
   * @throws IllegalStateException unless the periods are of {@link #every}
   */
  public JobPeriod offset(String offset) {
    return offset(Duration.ofMillis(millisOf("offset", offset)));
  }

  /** As {@link #offset(String)}; shorter than the period. */
  public JobPeriod offset(Duration offset) {
    if (!(calendar instanceof PeriodCalendar known)) {
      throw new IllegalStateException("offset applies only to JobPeriod.every; remove it");
    }
    return new JobPeriod(
        new PeriodCalendar(known.everyMillis(), offset.toMillis(), known.zone()), atMillis, 0, "");
  }

  /**
   * The period of a job that was started at this instant, instead of at the time of the acquire.
   *
   * @throws IllegalStateException without a calendar
   */
  public JobPeriod at(Instant start) {
    if (calendar == null) {
      throw new IllegalStateException("at applies only to JobPeriod.every and cron; remove it");
    }
    return new JobPeriod(calendar, start.toEpochMilli(), 0, "").checked();
  }

  /**
   * The same period with the beginning of the one after it. Without that, the service cannot tell
   * when the job is overdue.
   *
   * @throws IllegalStateException with a calendar, which knows it
   */
  public JobPeriod next(Instant nextPeriod) {
    requireNoCalendar("next");
    return new JobPeriod(null, atMillis, nextPeriod.toEpochMilli(), description).checked();
  }

  /**
   * The same period with a description of your scheduler's schedule, which lists of jobs show.
   *
   * @param schedule at most 256 bytes of UTF-8
   * @throws IllegalStateException with a calendar, which describes itself
   */
  public JobPeriod describedAs(String schedule) {
    requireNoCalendar("describedAs");
    Objects.requireNonNull(schedule, "schedule");
    return new JobPeriod(null, atMillis, nextMillis, schedule).checked();
  }

  private void requireNoCalendar(String option) {
    if (calendar != null) {
      throw new IllegalStateException(option + " applies only to JobPeriod.beginningAt; remove it");
    }
  }

  private static long millisOf(String field, String length) {
    return parsed(length, it -> PeriodCalendar.millisOf(field, it));
  }

  private static <T> T parsed(String text, Function<String, T> parser) {
    try {
      return parser.apply(text);
    } catch (IllegalArgumentException invalid) {
      throw new IllegalArgumentException(invalid.getMessage() + "; it is '" + text + "'", invalid);
    }
  }

  private JobPeriod checked() {
    PeriodRequest unused = request(atMillis, 0, JobOptions.NONE);
    return this;
  }

  PeriodRequest request(long nowMillis, int maxAttempts, JobOptions options) {
    return new PeriodRequest(
        atMillis == 0 ? nowMillis : atMillis,
        calendar instanceof PeriodCalendar every ? every : null,
        nextMillis,
        maxAttempts,
        calendar instanceof CronCalendar cron ? cron : null,
        options.withSchedule(description));
  }

  @Override
  public String toString() {
    if (calendar instanceof PeriodCalendar every) {
      return "JobPeriod[every %s, offset %s, %s]"
          .formatted(
              Duration.ofMillis(every.everyMillis()),
              Duration.ofMillis(every.offsetMillis()),
              every.zone());
    }
    return calendar instanceof CronCalendar cron
        ? "JobPeriod[cron " + cron.expression() + ", " + cron.zone() + "]"
        : "JobPeriod[" + Instant.ofEpochMilli(atMillis) + "]";
  }
}
