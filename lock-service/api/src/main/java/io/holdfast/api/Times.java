package io.holdfast.api;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the zones, instants and lengths that name a period, in options and in requests alike.
 *
 * <p>Each method throws an {@link IllegalArgumentException} whose message begins with the name of
 * the field and does not repeat the value. It names other fields in single quotes.
 */
public final class Times {
  private static final Pattern TIME_OF_DAY =
      Pattern.compile("([01]?\\d|2[0-3]):([0-5]\\d)(?::([0-5]\\d))?");
  private static final Pattern OFFSET_OF_DATE = Pattern.compile(" ?([+-]\\d\\d):?(\\d\\d)\\z");
  private static final Pattern MONTHS =
      Pattern.compile("\\d*\\s*(M|(?i:mo|y|yr|(month|quarter|year|annual)(s|ly)?))");
  private static final Pattern CRON = Pattern.compile("@.*|[\\d*]\\S*(\\s+\\S+){4}");
  private static final Pattern OTHER_FIELD =
      Pattern.compile("(?<=use |with )'(cron|every|offset)'");

  private Times() {}

  /**
   * Reads a name such as {@code Europe/Berlin}, in any case, or an offset such as {@code +0200}.
   */
  public static ZoneId zone(String text) {
    String name = text.strip();
    try {
      return ZoneId.of(ZoneNames.IN_ANY_CASE.getOrDefault(name, name.toUpperCase(Locale.ROOT)));
    } catch (DateTimeException unknown) {
      throw new InvalidFieldException(
          "zone", "must name a time zone, such as Europe/Berlin or UTC", unknown);
    }
  }

  /**
   * Reads a date and time with an offset, as milliseconds since the epoch. Besides RFC 3339, it
   * accepts what date(1) prints: a space for the T or before the offset, and {@code +0200}.
   */
  public static long instantMillis(String field, String text) {
    String time = text.strip();
    try {
      String standard = OFFSET_OF_DATE.matcher(time).replaceFirst("$1:$2").replace(' ', 'T');
      return OffsetDateTime.parse(standard).toInstant().toEpochMilli();
    } catch (DateTimeException | ArithmeticException invalid) {
      throw new InvalidFieldException(
          field,
          "must be a time with its offset, such as 2026-03-29T03:00:00+02:00 or"
              + " 2026-03-29T01:00:00Z"
              + otherFieldFor(time),
          invalid);
    }
  }

  /** Reads a {@link Lengths length}, or a time of day such as {@code 03:00}. */
  public static long offsetMillis(String text) {
    Matcher time = TIME_OF_DAY.matcher(text.strip());
    if (!time.matches()) {
      return Lengths.parse(text)
          .orElseThrow(() -> noLength("offset", ", or a time of day such as 03:00"))
          .toMillis();
    }
    return Duration.ofHours(Long.parseLong(time.group(1)))
        .plusMinutes(Long.parseLong(time.group(2)))
        .plusSeconds(time.group(3) == null ? 0 : Long.parseLong(time.group(3)))
        .toMillis();
  }

  /** Refuses {@code 1M}, which would run a job that was meant to be monthly in every minute. */
  static long periodMillis(String field, String text) {
    String length = text.strip();
    return Lengths.parse(length)
        .filter(parsed -> !MONTHS.matcher(length).matches())
        .orElseThrow(() -> noLength(field, otherFieldFor(length)))
        .toMillis();
  }

  /** Rewrites a message that begins with a field's name for the command line. */
  public static String withOptionNames(String message) {
    return "--" + OTHER_FIELD.matcher(message).replaceAll("--$1");
  }

  private static IllegalArgumentException noLength(String field, String advice) {
    return new InvalidFieldException(
        field, "must be a length such as 1h, 1d, 1w or 3h30m (units: ms, s, m, h, d, w)" + advice);
  }

  private static String otherFieldFor(String text) {
    if (MONTHS.matcher(text).matches()) {
      return "; for months and years, use 'cron', such as @monthly or @yearly";
    }
    if (TIME_OF_DAY.matcher(text).matches()) {
      return "; for a time of day, use 'offset' with 'every'";
    }
    if (Lengths.parse(text).isPresent()) {
      return "; for the length of a period, use 'every'";
    }
    return CRON.matcher(text).matches() ? "; for a cron expression, use 'cron'" : "";
  }

  /** Loaded on first use. */
  private static final class ZoneNames {
    static final Map<String, String> IN_ANY_CASE = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    static {
      ZoneId.getAvailableZoneIds().forEach(name -> IN_ANY_CASE.put(name, name));
    }
  }
}
