package io.holdfast.api;

import java.time.ZoneId;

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
public record PeriodCalendar(long everyMillis, long offsetMillis, ZoneId zone) implements Schedule {
  private static final long HOUR = 3_600_000;
  private static final long DAY = 24 * HOUR;
  private static final long FIRST_MONDAY = 4 * DAY;
  private static final long EVERY_MILLIS_MIN = 100;
  private static final long EVERY_MILLIS_MAX = 366 * DAY;

  /**
   * @throws IllegalArgumentException whose message begins with the name of the field at fault
   */
  public PeriodCalendar {
    if (everyMillis < EVERY_MILLIS_MIN || everyMillis > EVERY_MILLIS_MAX) {
      throw new InvalidFieldException("every", "must be from 100ms to 366d");
    }
    if (offsetMillis < 0 || offsetMillis >= everyMillis) {
      throw new InvalidFieldException("offset", "must be at least 0 and shorter than the period");
    }
  }

  /** Whether periods of this length mean nothing without a zone. */
  public static boolean needsZone(long everyMillis) {
    return everyMillis > HOUR;
  }

  /**
   * Reads a {@link Lengths length} such as {@code 1d}, {@code 3h30m} or {@code week}. The field
   * {@code offset} may also be a time of day.
   *
   * @throws IllegalArgumentException whose message begins with the name of the field
   */
  public static long millisOf(String field, String length) {
    return field.equals("offset") ? Times.offsetMillis(length) : Times.periodMillis(field, length);
  }

  @Override
  public long periodFor(long startMillis) {
    return beginnings().periodFor(startMillis, everyMillis);
  }

  @Override
  public long beginning(long millis) {
    return beginnings().atOrBefore(millis);
  }

  @Override
  public long next(long millis) {
    return beginnings().after(millis);
  }

  @Override
  public long count(long fromMillis, long toMillis) {
    return beginnings().count(fromMillis, toMillis);
  }

  private ZonedTimes beginnings() {
    LocalTimes times = new Multiples(FIRST_MONDAY + offsetMillis, everyMillis);
    return new ZonedTimes(times, zone.getRules(), needsZone(everyMillis));
  }

  private record Multiples(long origin, long step) implements LocalTimes {
    @Override
    public long atOrAfter(long local) {
      return local + Math.floorMod(origin - local, step);
    }

    @Override
    public long atOrBefore(long local) {
      return local - Math.floorMod(local - origin, step);
    }

    @Override
    public long count(long fromLocal, long toLocal) {
      return (atOrAfter(toLocal) - atOrAfter(fromLocal)) / step;
    }
  }
}
