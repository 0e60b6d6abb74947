package io.holdfast.cli;

import io.holdfast.api.PeriodCalendar;
import io.holdfast.client.DistributedLock;
import io.holdfast.client.JobPeriod;
import io.holdfast.client.PeriodLock;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options with which {@code holdfast lock} names a period. */
final class PeriodOptions {
  @Option(
      names = "--every",
      paramLabel = "LENGTH",
      description = "Run the command once per period of this length, such as 15m, 1h, 1d or 1w.")
  private @Nullable String every;

  @Option(
      names = "--zone",
      paramLabel = "ZONE",
      description =
          "The time zone of --every, such as Europe/Berlin or UTC. Required for periods of more than an hour.")
  private @Nullable String zone;

  @Option(
      names = "--offset",
      paramLabel = "LENGTH",
      description =
          "When in the hour, day or week the job is due, such as 3h for 03:00 or 4d18h for Friday at 18:00.")
  private @Nullable String offset;

  @Option(
      names = "--at",
      paramLabel = "INSTANT",
      description = "With --every, when the job was started (default: now).")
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

  /**
   * The period that the options name, if any.
   *
   * @throws IllegalArgumentException that names the option at fault
   */
  Optional<JobPeriod> resolve(Instant now) {
    require(every == null || period == null, "--every and --period exclude each other; remove one");
    require(zone == null || every != null, "--zone requires --every");
    require(offset == null || every != null, "--offset requires --every");
    require(at == null || every != null, "--at requires --every");
    require(next == null || period != null, "--next requires --period");
    if (maxAttempts != null) {
      require(every != null || period != null, "--max-attempts requires --every or --period");
      require(maxAttempts >= 1, "--max-attempts must be at least 1");
    }
    try {
      return every != null
          ? Optional.of(byCalendar(every, now))
          : Optional.ofNullable(period).map(this::byInstant);
    } catch (IllegalArgumentException beginsWithField) {
      throw new IllegalArgumentException("--" + beginsWithField.getMessage(), beginsWithField);
    }
  }

  private JobPeriod byCalendar(String length, Instant now) {
    JobPeriod calendar = JobPeriod.every(length, zoneId());
    require(
        zone != null || !PeriodCalendar.needsZone(PeriodCalendar.millisOf("every", length)),
        "zone is required for periods of more than an hour, so that all hosts agree on them;"
            + " add one such as --zone Europe/Berlin or --zone UTC");
    return (offset == null ? calendar : calendar.offset(offset))
        .at(at == null ? now : instant("at", at));
  }

  private JobPeriod byInstant(String beginning) {
    JobPeriod named = JobPeriod.beginningAt(instant("period", beginning));
    return next == null ? named : named.next(instant("next", next));
  }

  private ZoneId zoneId() {
    try {
      return zone == null ? ZoneOffset.UTC : ZoneId.of(zone);
    } catch (DateTimeException unknown) {
      throw new IllegalArgumentException(
          "zone must be a time zone such as Europe/Berlin or UTC; it is '" + zone + "'", unknown);
    }
  }

  /** RFC 3339 allows a space for the T, and both date(1) and Python print one. */
  private static Instant instant(String option, String text) {
    try {
      return Instant.ofEpochMilli(
          OffsetDateTime.parse(text.replace(' ', 'T')).toInstant().toEpochMilli());
    } catch (DateTimeException | ArithmeticException invalid) {
      throw new IllegalArgumentException(
          "%s must be a date and time with an offset, such as 2026-03-01T03:00:00Z; it is '%s'"
              .formatted(option, text),
          invalid);
    }
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }

  PeriodLock apply(DistributedLock lock, JobPeriod resolved) {
    PeriodLock once = lock.oncePer(resolved);
    return maxAttempts == null ? once : once.maxAttempts(maxAttempts);
  }

  /** With the offset of the zone, so that the text begins with the local date. */
  String format(Instant beginning) {
    return DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(beginning.atZone(zoneId()));
  }
}
