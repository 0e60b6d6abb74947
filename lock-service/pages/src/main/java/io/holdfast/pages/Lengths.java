package io.holdfast.pages;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The grammar of lengths of time: whole numbers with units, which add up, as in {@code 1h30m}.
 *
 * <p>The modules {@code api} and {@code pages} both have this file, because the client and the
 * checker share no dependency. A test keeps the two identical.
 */
public final class Lengths {
  private static final long HOUR = 3_600_000;
  private static final long MILLIS_MAX = 999_999_999_999L * HOUR;
  private static final Pattern PART = Pattern.compile("\\G(\\d{1,12})\\s*([a-z]+)\\s*");

  private Lengths() {}

  /**
   * Empty if the text is no length. A length is never negative, and its milliseconds fit a long.
   */
  public static Optional<Duration> parse(String text) {
    String parts = withNumber(text.strip().toLowerCase(Locale.ROOT));
    Matcher part = PART.matcher(parts);
    long millis = 0;
    while (part.find()) {
      long count = Long.parseLong(part.group(1));
      long unit = unitMillis(part.group(2));
      if (unit == 0 || count > (MILLIS_MAX - millis) / unit) {
        break;
      }
      millis += count * unit;
      if (part.end() == parts.length()) {
        return Optional.of(Duration.ofMillis(millis));
      }
    }
    return Optional.empty();
  }

  /** A length that is not negative, as it is typed in an option, such as {@code 4d18h}. */
  public static String format(long millis) {
    StringBuilder text = new StringBuilder();
    long rest = millis;
    for (String unit : List.of("w", "d", "h", "m", "s", "ms")) {
      if (rest >= unitMillis(unit)) {
        text.append(rest / unitMillis(unit)).append(unit);
        rest %= unitMillis(unit);
      }
    }
    return millis == 0 ? "0" : text.toString();
  }

  private static String withNumber(String text) {
    return switch (text) {
      case "0" -> "0s";
      case "second" -> "1s";
      case "minute" -> "1m";
      case "hour", "hourly" -> "1h";
      case "day", "daily" -> "1d";
      case "week", "weekly" -> "1w";
      default -> text;
    };
  }

  /** 0 for an unknown unit. */
  private static long unitMillis(String unit) {
    return switch (unit) {
      case "ms", "msec", "millis", "millisecond", "milliseconds" -> 1;
      case "s", "sec", "secs", "second", "seconds" -> 1_000;
      case "m", "min", "mins", "minute", "minutes" -> 60_000;
      case "h", "hr", "hrs", "hour", "hours" -> HOUR;
      case "d", "day", "days" -> 24 * HOUR;
      case "w", "week", "weeks" -> 7 * 24 * HOUR;
      default -> 0;
    };
  }
}
