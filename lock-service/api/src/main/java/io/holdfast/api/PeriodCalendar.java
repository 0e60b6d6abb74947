package io.holdfast.api;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Divides time into periods by the clock of a zone. Instants are milliseconds since the epoch.
 *
 * <p>A period begins when that clock shows a multiple of its length plus the offset, counted from
 * midnight of a Monday. Periods longer than an hour follow the date and the time of day: a time
 * that occurs twice counts once, and a skipped one counts when it is skipped. Periods of up to an
 * hour follow elapsed time, so a repeated hour has periods of its own.
 *
 * @param everyMillis the length on the clock, so a day is a date; from 100 ms to 366 days
 * @param offsetMillis when in the hour, day or week a period begins; less than the length
 */
public record PeriodCalendar(long everyMillis, long offsetMillis, ZoneId zone) {
  private static final long HOUR = 3_600_000;
  private static final long DAY = 24 * HOUR;
  private static final long FIRST_MONDAY = 4 * DAY;
  private static final long EVERY_MILLIS_MIN = 100;
  private static final long EVERY_MILLIS_MAX = 366 * DAY;

  /** Schedulers start jobs at whole minutes, so none starts at the edge that this makes. */
  private static final long EARLY_MILLIS_MAX = 30_000;

  private static final int EARLY_PARTS_PER_PERIOD = 20;
  private static final Pattern PART = Pattern.compile("\\G(\\d{1,11})\\s?(ms|[smhdw])\\s?");

  /**
   * @throws IllegalArgumentException whose message begins with the name of the field at fault
   */
  public PeriodCalendar {
    if (everyMillis < EVERY_MILLIS_MIN || everyMillis > EVERY_MILLIS_MAX) {
      throw new IllegalArgumentException("every must be from 100ms to 366d");
    }
    if (offsetMillis < 0 || offsetMillis >= everyMillis) {
      throw new IllegalArgumentException("offset must be at least 0 and shorter than the period");
    }
  }

  /** Whether periods of this length mean nothing without a zone. */
  public static boolean needsZone(long everyMillis) {
    return everyMillis > HOUR;
  }

  /**
   * Reads a length such as {@code 1d}, {@code 3h30m} or {@code week}. The units are {@code ms},
   * {@code s}, {@code m}, {@code h}, {@code d} and {@code w}.
   *
   * @throws IllegalArgumentException whose message begins with the name of the field
   */
  public static long millisOf(String field, String length) {
    String text =
        switch (length.strip().toLowerCase(Locale.ROOT)) {
          case "minute" -> "1m";
          case "hour" -> "1h";
          case "day" -> "1d";
          case "week" -> "1w";
          default -> length.strip();
        };
    Matcher part = PART.matcher(text);
    long millis = 0;
    int end = 0;
    while (part.find()) {
      long count = Math.min(Long.parseLong(part.group(1)), EVERY_MILLIS_MAX / unit(part) + 1);
      millis += count * unit(part);
      end = part.end();
    }
    if (end == 0 || end < text.length()) {
      throw new IllegalArgumentException(
          field + " must be a length such as 1h, 1d, 1w or 3h30m (units: ms, s, m, h, d, w)");
    }
    return millis;
  }

  private static long unit(Matcher part) {
    return switch (part.group(2)) {
      case "ms" -> 1;
      case "s" -> 1_000;
      case "m" -> 60_000;
      case "h" -> HOUR;
      case "d" -> DAY;
      default -> 7 * DAY;
    };
  }

  /**
   * The beginning of the period that a job is for if it starts at this instant. A start may be
   * early by a twentieth of the period, and by 30 s at most.
   */
  public long periodFor(long startMillis) {
    return beginning(
        startMillis + Math.min(EARLY_MILLIS_MAX, everyMillis / EARLY_PARTS_PER_PERIOD));
  }

  /** The beginning of the period that contains the instant. */
  public long beginning(long millis) {
    if (needsZone(everyMillis)) {
      return firstShown(mark(millis));
    }
    long begin = millis - sinceMark(clock(millis));
    ZoneOffsetTransition change = zone.getRules().previousTransition(instant(millis + 1));
    return change != null && millis(change) > begin ? beginning(millis(change) - 1) : begin;
  }

  /** The beginning of the period after the one that contains the instant. */
  public long next(long millis) {
    if (needsZone(everyMillis)) {
      return firstShown(mark(millis) + everyMillis);
    }
    long next = millis - sinceMark(clock(millis)) + everyMillis;
    ZoneOffsetTransition change = zone.getRules().nextTransition(instant(millis));
    if (change == null || millis(change) > next) {
      return next;
    }
    return sinceMark(clock(millis(change))) == 0 ? millis(change) : next(millis(change));
  }

  /** The latest beginning that the clock has reached by this instant, as the clock showed it. */
  private long mark(long millis) {
    long mark = clock(millis) - sinceMark(clock(millis));
    while (firstShown(mark + everyMillis) <= millis) {
      mark += everyMillis; // The clock was set back across it.
    }
    return mark;
  }

  private long sinceMark(long clock) {
    return Math.floorMod(clock - FIRST_MONDAY - offsetMillis, everyMillis);
  }

  /** What the clock shows at an instant, in milliseconds since it showed 1 January 1970. */
  private long clock(long millis) {
    return millis + 1_000L * zone.getRules().getOffset(instant(millis)).getTotalSeconds();
  }

  /** The first instant at which the clock shows this time or a later one. */
  private long firstShown(long clock) {
    LocalDateTime local = LocalDateTime.ofInstant(instant(clock), ZoneOffset.UTC);
    ZoneOffsetTransition change = zone.getRules().getTransition(local);
    return change != null && change.isGap()
        ? millis(change)
        : local.atZone(zone).toInstant().toEpochMilli();
  }

  private static Instant instant(long millis) {
    return Instant.ofEpochMilli(millis);
  }

  private static long millis(ZoneOffsetTransition change) {
    return change.getInstant().toEpochMilli();
  }
}
