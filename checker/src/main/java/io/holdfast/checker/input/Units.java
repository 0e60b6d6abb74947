package io.holdfast.checker.input;

import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * The units in which a history was read. A unit is stated by an option, by the file, or by the
 * signatures of the Java API; otherwise it is the default.
 *
 * <p>If the order of a valid history relies on expiry, a note gives the number of grants that do,
 * and the units. After any other verdict, a note compares the first lease with the length of the
 * history. If the lease is far longer, the units may be wrong.
 *
 * <p>A history contradicts a default unit if most of the holds that were released or renewed
 * successfully had by then lasted over 10 TTLs since their last grant or renewal, or over 2 TTLs if
 * there are no tokens or the TTL is at most 60 ms. Without tokens, it also counts if most expired
 * holds are first seen to have ended that late, provided that the {@code ttl} is below 1000 or the
 * times were assumed to be seconds. The checker then also tries the units that fit. Unless both
 * verdicts are valid, the history is ambiguous, with exit code 2, or 1 if it has no tokens and is
 * an invalid {@code owner-mutex}. If the defaults are right, as when renewals were not recorded,
 * state them.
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
