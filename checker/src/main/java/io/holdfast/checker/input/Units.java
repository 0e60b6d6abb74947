package io.holdfast.checker.input;

import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * The units in which a history was read. A unit is stated by an option, by the file, or by the
 * signatures of the Java API; otherwise it is the default.
 *
 * @param ttl the unit of a TTL that is a bare number
 * @param ttlStated whether no TTL relies on the default
 * @param time the unit of the times
 * @param timeStated whether the times do not rely on the default
 */
public record Units(TimeUnit ttl, boolean ttlStated, TimeUnit time, boolean timeStated) {
  /** The symbol by which options name the unit. */
  public static String symbol(TimeUnit unit) {
    return switch (unit) {
      case NANOSECONDS -> "ns";
      case MICROSECONDS -> "us";
      case MILLISECONDS -> "ms";
      case SECONDS -> "s";
      case MINUTES -> "min";
      case HOURS -> "h";
      case DAYS -> "d";
    };
  }

  /** The options of the command that state these units. */
  public String options() {
    return "--ttl-unit " + symbol(ttl) + " --time-unit " + symbol(time);
  }

  /** The units as a clause. */
  public String text() {
    return ("a bare ttl is in " + ttl + " and times are in " + time).toLowerCase(Locale.ROOT);
  }
}
