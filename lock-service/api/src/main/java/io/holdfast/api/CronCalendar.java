package io.holdfast.api;

import java.time.Instant;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Periods that last from one firing of a crontab(5) expression to the next.
 *
 * <p>If the firings are evenly spaced, the periods are those of the {@link PeriodCalendar} of that
 * length. Others follow cron(8) when the clock is changed: if the minute or the hour begins with
 * {@code *}, a time counts as often as the clock shows it. Otherwise a time that occurs twice
 * counts once, and a skipped one counts when it is skipped.
 *
 * <p>Two calendars are equal if their {@link #expression expressions} and zones are.
 */
public final class CronCalendar implements Schedule {
  /** The length of the longest expression. A valid one is ASCII. */
  public static final int EXPRESSION_BYTES_MAX = 256;

  private static final Pattern BLANKS = Pattern.compile("\\s{2,}|\\t");

  // By then every zone has only yearly rules, and these 28 years have every layout of a year.
  private static final long CYCLE_BEGIN = Instant.parse("2101-01-01T00:00:00Z").toEpochMilli();
  private static final long CYCLE_END = Instant.parse("2129-01-01T00:00:00Z").toEpochMilli();

  private final String expression;
  private final ZoneId zone;
  private final ZonedTimes firings;
  private final long shortestMillis;

  private CronCalendar(String expression, ZoneId zone) {
    CronTimes times = CronTimes.parse(expression);
    long everyMillis = times.everyMillis();
    boolean onceEach = everyMillis == 0 ? times.fixedTime() : PeriodCalendar.needsZone(everyMillis);
    this.expression = expression;
    this.zone = zone;
    this.firings = new ZonedTimes(times, zone.getRules(), onceEach);
    this.shortestMillis = times.shortestMillis();
    if (!onceEach && firings.after(CYCLE_BEGIN, CYCLE_END) >= CYCLE_END) {
      throw new InvalidFieldException(
          "cron", "never fires: daylight saving in " + zone + " skips all of its times");
    }
  }

  /**
   * Reads five fields such as {@code 0 3 * * mon-fri}, or a name such as {@code @daily}.
   *
   * @throws IllegalArgumentException whose message begins with "cron ", if the expression is
   *     invalid or never fires
   */
  public static CronCalendar parse(String expression, ZoneId zone) {
    return new CronCalendar(normalized(expression), zone);
  }

  /**
   * Whether the expression means nothing without a zone, which holds unless it fires in every hour
   * of every day.
   *
   * @throws IllegalArgumentException as {@link #parse} does
   */
  public static boolean needsZone(String expression) {
    return !CronTimes.parse(normalized(expression)).matchesEveryHour();
  }

  /** Requests and records have only crontab's syntax, so that older peers can read them. */
  private static String normalized(String expression) {
    String[] fields = BLANKS.matcher(bounded(expression).strip()).replaceAll(" ").split(" ", -1);
    CronField[] kinds = CronField.values();
    if (fields.length == kinds.length) {
      Arrays.setAll(fields, at -> kinds[at].inCrontabSyntax(fields[at]));
    }
    return bounded(String.join(" ", fields));
  }

  private static String bounded(String expression) {
    if (expression.length() > EXPRESSION_BYTES_MAX) {
      throw new InvalidFieldException(
          "cron", "must have at most " + EXPRESSION_BYTES_MAX + " bytes; use ranges and steps");
    }
    return expression;
  }

  /**
   * The expression as it was written, but with single spaces between its fields, and with
   * Kubernetes's {@code ?} and {@code 5/15} in the syntax of crontab(5).
   */
  public String expression() {
    return expression;
  }

  @Override
  public ZoneId zone() {
    return zone;
  }

  @Override
  public long periodFor(long startMillis) {
    return firings.periodFor(startMillis, shortestMillis);
  }

  @Override
  public long beginning(long millis) {
    return firings.atOrBefore(millis);
  }

  @Override
  public long next(long millis) {
    return firings.after(millis);
  }

  @Override
  public long count(long fromMillis, long toMillis) {
    return firings.count(fromMillis, toMillis);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof CronCalendar that
        && expression.equals(that.expression)
        && zone.equals(that.zone);
  }

  @Override
  public int hashCode() {
    return 31 * expression.hashCode() + zone.hashCode();
  }

  @Override
  public String toString() {
    return "CronCalendar[expression=" + expression + ", zone=" + zone + "]";
  }
}
