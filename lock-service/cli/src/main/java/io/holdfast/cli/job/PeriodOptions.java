package io.holdfast.cli.job;

import io.holdfast.api.CronCalendar;
import io.holdfast.api.JobOptions;
import io.holdfast.api.Limits;
import io.holdfast.api.PeriodCalendar;
import io.holdfast.api.Schedule;
import io.holdfast.api.Times;
import io.holdfast.client.DistributedLock;
import io.holdfast.client.JobPeriod;
import io.holdfast.client.PeriodLock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options with which {@code holdfast lock} and {@code holdfast once} name a period. */
final class PeriodOptions {
  /** One period. Its end is unknown if it is named by {@code --period} alone. */
  record Named(JobPeriod period, Instant beginning, @Nullable Instant end) {}

  @Option(
      names = "--cron",
      paramLabel = "EXPRESSION",
      description =
          "Run the command once per firing of this crontab(5) schedule, such as '0 3 * * 1-5' or @daily.")
  private @Nullable String cron;

  @Option(
      names = "--every",
      paramLabel = "LENGTH",
      description = "Run the command once per period of this length, such as 15m, 1h, 1d or 1w.")
  private @Nullable String every;

  @Option(
      names = "--zone",
      paramLabel = "ZONE",
      description =
          "The time zone of --cron or --every, such as Europe/Berlin or UTC. Required for periods of more than an hour.")
  private @Nullable String zone;

  @Option(
      names = "--offset",
      paramLabel = "LENGTH",
      description =
          "With --every, when the job is due, such as 03:00, or 4d18h for Friday at 18:00.")
  private @Nullable String offset;

  @Option(
      names = "--at",
      paramLabel = "INSTANT",
      description = "With --cron or --every, when the job was started (default: now).")
  private @Nullable String at;

  @Option(
      names = "--period",
      paramLabel = "INSTANT",
      description =
          "Run the command once for the period that begins at this instant, such as"
              + " 2026-03-01T03:00:00+01:00, as your scheduler names it.")
  private @Nullable String period;

  @Option(
      names = "--next",
      paramLabel = "INSTANT",
      description =
          "With --period, when the next one begins. Without it, the job is never overdue.")
  private @Nullable String next;

  @Option(
      names = "--max-attempts",
      paramLabel = "COUNT",
      description =
          "The period is done after so many attempts, even without a success; 1 means at most once"
              + " (default: no limit).")
  private @Nullable Integer maxAttempts;

  @Option(
      names = "--retry-delay",
      paramLabel = "DURATION",
      description =
          "After a failed attempt, no host starts the next one for this long, at most 24h.")
  private @Nullable Duration retryDelay;

  @Option(
      names = "--late-after",
      paramLabel = "DURATION",
      description =
          "Report the job as late if it has not started, or is being retried, this long after it was due (default: 5m).")
  private @Nullable Duration lateAfter;

  @Option(
      names = "--give-back-exit-code",
      paramLabel = "CODE",
      description =
          "If the command exits with this code, it did none of the work: a standby gets the period,"
              + " and the attempt does not count.")
  private @Nullable Integer giveBack;

  /**
   * The period that the options name, if any.
   *
   * @throws IllegalArgumentException that names the option at fault
   */
  Optional<Named> resolve(Instant now) {
    checkCombination();
    require(maxAttempts == null || maxAttempts >= 1, "--max-attempts must be at least 1");
    require(
        giveBack == null || (giveBack >= 1 && giveBack <= 255),
        "--give-back-exit-code must be from 1 to 255");
    require(isUpTo(retryDelay, Limits.KEEP_MILLIS_MAX), "--retry-delay must be from 1ms to 24h");
    require(
        isUpTo(lateAfter, JobOptions.LATE_AFTER_MILLIS_MAX),
        "--late-after must be from 1ms to 366 days");
    try {
      Instant start = at == null ? now : instant("at", at);
      if (cron != null) {
        return Optional.of(byCron(cron, start));
      }
      return every != null
          ? Optional.of(byLength(every, start))
          : Optional.ofNullable(period).map(this::byInstant);
    } catch (IllegalArgumentException beginsWithField) {
      throw new IllegalArgumentException(
          Times.withOptionNames(String.valueOf(beginsWithField.getMessage())), beginsWithField);
    }
  }

  private void checkCombination() {
    require(every == null || period == null, "--every and --period exclude each other; remove one");
    require(cron == null || every == null, "--cron and --every exclude each other; remove one");
    require(cron == null || period == null, "--cron and --period exclude each other; remove one");
    boolean hasCalendar = every != null || cron != null;
    require(zone == null || hasCalendar, "--zone requires --every or --cron");
    require(offset == null || every != null, "--offset requires --every");
    require(at == null || hasCalendar, "--at requires --every or --cron");
    require(next == null || period != null, "--next requires --period");
    if (!hasCalendar && period == null) {
      String needsPeriod = " requires --every or --period, or --cron";
      require(maxAttempts == null, "--max-attempts" + needsPeriod);
      require(retryDelay == null, "--retry-delay" + needsPeriod);
      require(lateAfter == null, "--late-after" + needsPeriod);
      require(giveBack == null, "--give-back-exit-code" + needsPeriod);
    }
  }

  private static boolean isUpTo(@Nullable Duration time, long millisMax) {
    return time == null || (!time.isZero() && time.compareTo(Duration.ofMillis(millisMax)) <= 0);
  }

  private Named byCron(String expression, Instant start) {
    ZoneId zoneId = zoneId();
    Schedule schedule = read(expression, text -> CronCalendar.parse(text, zoneId));
    requireZoneIf(CronCalendar.needsZone(expression));
    return named(JobPeriod.cron(expression, zoneId).at(start), schedule, start);
  }

  private Named byLength(String length, Instant start) {
    long everyMillis = read(length, text -> PeriodCalendar.millisOf("every", text));
    long offsetMillis = offset == null ? 0 : read(offset, Times::offsetMillis);
    Schedule schedule = new PeriodCalendar(everyMillis, offsetMillis, zoneId());
    requireZoneIf(PeriodCalendar.needsZone(everyMillis));
    JobPeriod calendar = JobPeriod.every(length, zoneId()).offset(Duration.ofMillis(offsetMillis));
    return named(calendar.at(start), schedule, start);
  }

  private void requireZoneIf(boolean isNeeded) {
    require(
        zone != null || !isNeeded,
        "zone is required for periods of more than an hour, so that all hosts agree on them;"
            + " add one such as --zone Europe/Berlin or --zone UTC");
  }

  private static Named named(JobPeriod period, Schedule schedule, Instant start) {
    long beginning = schedule.periodFor(start.toEpochMilli());
    return new Named(
        period, Instant.ofEpochMilli(beginning), Instant.ofEpochMilli(schedule.next(beginning)));
  }

  private Named byInstant(String text) {
    Instant beginning = instant("period", text);
    Instant end = next == null ? null : instant("next", next);
    JobPeriod named = JobPeriod.beginningAt(beginning);
    return new Named(end == null ? named : named.next(end), beginning, end);
  }

  private ZoneId zoneId() {
    return zone == null ? ZoneOffset.UTC : read(zone, Times::zone);
  }

  private static Instant instant(String option, String value) {
    return Instant.ofEpochMilli(read(value, text -> Times.instantMillis(option, text)));
  }

  private static <T> T read(String text, Function<String, T> parser) {
    try {
      return parser.apply(text);
    } catch (IllegalArgumentException invalid) {
      throw new IllegalArgumentException(invalid.getMessage() + "; it is '" + text + "'", invalid);
    }
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }

  PeriodLock apply(DistributedLock lock, Named resolved) {
    PeriodLock once = lock.oncePer(resolved.period());
    once = retryDelay == null ? once : once.retryDelay(retryDelay);
    once = lateAfter == null ? once : once.lateAfter(lateAfter);
    return maxAttempts == null ? once : once.maxAttempts(maxAttempts);
  }

  boolean givesBack(int exitCode) {
    return Objects.equals(giveBack, exitCode);
  }

  boolean hasRetryDelay() {
    return retryDelay != null;
  }

  /** With the offset of the zone, so that the text begins with the local date. */
  String format(Instant beginning) {
    return DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(beginning.atZone(zoneId()));
  }
}
