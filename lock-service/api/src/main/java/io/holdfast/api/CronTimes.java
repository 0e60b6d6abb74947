package io.holdfast.api;

import java.time.LocalDate;
import java.time.Month;
import java.util.Locale;

/**
 * The local times that a cron expression matches. Each field is a set of bits, and a search
 * advances by months. It ends within 40 years, in which every date falls on every day of the week.
 *
 * @param eitherDay whether one of the two day fields suffices; otherwise both must match
 * @param fixedTime whether cron(8) takes it for a job that runs at a particular time
 */
record CronTimes(
    long minutes,
    long hours,
    long days,
    long months,
    long weekdays,
    boolean eitherDay,
    boolean fixedTime)
    implements LocalTimes {
  private static final long MINUTE = 60_000;
  private static final long HOUR = 60 * MINUTE;
  private static final long DAY = 24 * HOUR;

  /** Multiplying by it repeats seven bits six times. */
  private static final long SIX_WEEKS = 0b1_0000001_0000001_0000001_0000001_0000001L;

  /** Reads an expression whose fields are separated by single spaces. */
  static CronTimes parse(String expression) {
    String lower = expression.toLowerCase(Locale.ROOT);
    String[] fields = (lower.startsWith("@") ? expand(lower) : lower).split(" ", -1);
    if (fields.length != 5) {
      throw new InvalidFieldException(
          "cron",
          "must have five fields (minute, hour, day of the month, month, day of the week),"
              + " as in '0 3 * * 1-5'"
              + (fields.length > 5 ? ", without seconds, year, zone or command" : "")
              + (Lengths.parse(lower).isPresent() ? "; for a length, use 'every'" : ""));
    }
    // The daemon looks only at a field's first character, so */2 counts as unrestricted.
    CronTimes times =
        new CronTimes(
            CronField.MINUTE.parse(fields[0]),
            CronField.HOUR.parse(fields[1]),
            CronField.DAY.parse(fields[2]),
            CronField.MONTH.parse(fields[3]),
            CronField.WEEKDAY.parse(fields[4]),
            !fields[2].startsWith("*") && !fields[4].startsWith("*"),
            !fields[0].startsWith("*") && !fields[1].startsWith("*"));
    if (!times.hasDate()) {
      throw new InvalidFieldException("cron", "never fires: none of its months has such a day");
    }
    return times;
  }

  private static String expand(String name) {
    return switch (name) {
      case "@hourly" -> "0 * * * *";
      case "@daily", "@midnight" -> "0 0 * * *";
      case "@weekly" -> "0 0 * * 0";
      case "@monthly" -> "0 0 1 * *";
      case "@yearly", "@annually" -> "0 0 1 1 *";
      default ->
          throw new InvalidFieldException(
              "cron", "must have five fields, or be @hourly, @daily, @weekly, @monthly or @yearly");
    };
  }

  private boolean hasDate() {
    for (int month = 1; month <= 12; month++) {
      if (has(months, month) && lowest(days) <= Month.of(month).maxLength()) {
        return true;
      }
    }
    return eitherDay;
  }

  boolean matchesEveryHour() {
    return Long.bitCount(hours) == 24 && daysPerWeek() == 7;
  }

  /** The distance between two times if it is always the same, and otherwise 0. */
  long everyMillis() {
    int perDay = timesBefore(DAY);
    if (daysPerWeek() == 1 && perDay == 1) {
      return 7 * DAY;
    }
    return daysPerWeek() == 7 && shortestMillis() * perDay == DAY ? DAY / perDay : 0;
  }

  /** The shortest distance between two times, if all days matched. */
  long shortestMillis() {
    long acrossHours = 60L * closest(hours, 24 - spread(hours)) - spread(minutes);
    return MINUTE * closest(minutes, acrossHours);
  }

  /** 0 unless all weeks are alike. */
  private int daysPerWeek() {
    if (Long.bitCount(months) < 12) {
      return 0;
    }
    boolean allDates = Long.bitCount(days) == 31;
    if (eitherDay) {
      return allDates || Long.bitCount(weekdays) == 7 ? 7 : 0;
    }
    return allDates ? Long.bitCount(weekdays) : 0;
  }

  @Override
  public long atOrAfter(long local) {
    LocalDate date = date(local);
    int index = timesBefore(Math.floorMod(local, DAY));
    long dates = datesInMonth(date);
    if (has(dates, date.getDayOfMonth()) && index < timesBefore(DAY)) {
      return time(date, index);
    }
    dates &= ~below(date.getDayOfMonth() + 1);
    while (dates == 0) {
      date = date.plusMonths(1);
      dates = datesInMonth(date);
    }
    return time(date.withDayOfMonth(lowest(dates)), 0);
  }

  @Override
  public long atOrBefore(long local) {
    LocalDate date = date(local);
    int index = timesBefore(Math.floorMod(local, DAY) + 1) - 1;
    long dates = datesInMonth(date);
    if (has(dates, date.getDayOfMonth()) && index >= 0) {
      return time(date, index);
    }
    dates &= below(date.getDayOfMonth());
    while (dates == 0) {
      date = date.minusMonths(1);
      dates = datesInMonth(date);
    }
    return time(date.withDayOfMonth(highest(dates)), timesBefore(DAY) - 1);
  }

  @Override
  public long count(long fromLocal, long toLocal) {
    LocalDate end = date(toLocal).withDayOfMonth(1);
    long dates = 0;
    for (LocalDate month = date(fromLocal); month.isBefore(end); month = month.plusMonths(1)) {
      dates += Long.bitCount(datesInMonth(month));
    }
    return dates * timesBefore(DAY) - earlierInMonth(fromLocal) + earlierInMonth(toLocal);
  }

  private int earlierInMonth(long local) {
    LocalDate date = date(local);
    long dates = datesInMonth(date);
    return Long.bitCount(dates & below(date.getDayOfMonth())) * timesBefore(DAY)
        + (has(dates, date.getDayOfMonth()) ? timesBefore(Math.floorMod(local, DAY)) : 0);
  }

  /** The matching days of the month that contains the date. */
  private long datesInMonth(LocalDate date) {
    if (!has(months, date.getMonthValue())) {
      return 0;
    }
    int weekdayOfBitZero = Math.floorMod(date.getDayOfWeek().getValue() - date.getDayOfMonth(), 7);
    long byWeekday = (weekdays * SIX_WEEKS) >> weekdayOfBitZero;
    return (eitherDay ? days | byWeekday : days & byWeekday) & (below(date.lengthOfMonth()) << 1);
  }

  /** How many times a matching day has before this time of day. */
  private int timesBefore(long millisOfDay) {
    int minute = (int) ((millisOfDay + MINUTE - 1) / MINUTE);
    return Long.bitCount(hours & below(minute / 60)) * Long.bitCount(minutes)
        + (has(hours, minute / 60) ? Long.bitCount(minutes & below(minute % 60)) : 0);
  }

  /** One of the times of a matching day, counted from 0. */
  private long time(LocalDate date, int index) {
    int perHour = Long.bitCount(minutes);
    return date.toEpochDay() * DAY
        + nth(hours, index / perHour) * HOUR
        + nth(minutes, index % perHour) * MINUTE;
  }

  private static LocalDate date(long local) {
    return LocalDate.ofEpochDay(Math.floorDiv(local, DAY));
  }

  /** The least distance between two members, or the limit if that is less. */
  private static long closest(long set, long limit) {
    for (int distance = 1; distance <= spread(set) && distance < limit; distance++) {
      if ((set & (set >> distance)) != 0) {
        return distance;
      }
    }
    return limit;
  }

  private static int nth(long set, int index) {
    long rest = set;
    for (int dropped = 0; dropped < index; dropped++) {
      rest &= rest - 1;
    }
    return lowest(rest);
  }

  private static boolean has(long set, int value) {
    return (set & (1L << value)) != 0;
  }

  private static long below(int value) {
    return (1L << value) - 1;
  }

  private static long spread(long set) {
    return (long) highest(set) - lowest(set);
  }

  private static int lowest(long set) {
    return Long.numberOfTrailingZeros(set);
  }

  private static int highest(long set) {
    return 63 - Long.numberOfLeadingZeros(set);
  }
}
