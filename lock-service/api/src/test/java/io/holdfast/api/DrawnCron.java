package io.holdfast.api;

import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.Month;
import java.util.BitSet;
import java.util.Locale;
import java.util.Random;
import java.util.StringJoiner;
import java.util.function.IntFunction;

/** A random cron expression. Its meaning is drawn with its text, so no parser is involved. */
record DrawnCron(Field minute, Field hour, Field day, Field month, Field weekday) {
  record Field(String text, BitSet values) {
    boolean star() {
      return text.startsWith("*");
    }
  }

  static DrawnCron draw(Random random) {
    return new DrawnCron(
        field(random, 0, 59, "%02d"::formatted),
        field(random, 0, 23, "%02d"::formatted),
        field(random, 1, 31, Integer::toString),
        field(random, 1, 12, value -> Month.of(value).name().substring(0, 3)),
        field(random, 0, 7, value -> value == 7 ? "7" : weekdayName(value)));
  }

  private static String weekdayName(int value) {
    return DayOfWeek.SUNDAY.plus(value).name().substring(0, 3).toLowerCase(Locale.ROOT);
  }

  private static Field field(Random random, int min, int max, IntFunction<String> otherSpelling) {
    BitSet values = new BitSet();
    if (random.nextInt(5) < 2) {
      int step = random.nextInt(3) > 0 ? 1 : random.nextInt(2, max + 1);
      add(values, min, max, step);
      return new Field(step == 1 ? "*" : "*/" + step, values);
    }
    IntFunction<String> spelling = random.nextBoolean() ? otherSpelling : Integer::toString;
    StringJoiner list = new StringJoiner(",");
    for (int items = random.nextInt(1, 4); items > 0; items--) {
      int first = random.nextInt(min, max + 1);
      int last = random.nextBoolean() ? first : random.nextInt(first, max + 1);
      int step = first == last || random.nextBoolean() ? 1 : random.nextInt(2, 7);
      add(values, first, last, step);
      list.add(
          spelling.apply(first)
              + (first == last ? "" : "-" + spelling.apply(last))
              + (step == 1 ? "" : "/" + step));
    }
    return new Field(list.toString(), values);
  }

  private static void add(BitSet values, int first, int last, int step) {
    for (int value = first; value <= last; value += step) {
      values.set(value);
    }
  }

  String text() {
    return String.join(" ", minute.text, hour.text, day.text, month.text, weekday.text);
  }

  boolean everFires() {
    return LocalDate.of(2000, 1, 1).datesUntil(LocalDate.of(2028, 1, 1)).anyMatch(this::firesOn);
  }

  boolean firesOn(LocalDate date) {
    int number = date.getDayOfWeek().getValue();
    boolean byWeekday = weekday.values.get(number) || weekday.values.get(number % 7);
    boolean byDay = day.values.get(date.getDayOfMonth());
    return month.values.get(date.getMonthValue())
        && ((day.star() || weekday.star()) ? (byDay && byWeekday) : (byDay || byWeekday));
  }

  boolean firesAt(LocalDateTime time) {
    return minute.values.get(time.getMinute())
        && hour.values.get(time.getHour())
        && firesOn(time.toLocalDate());
  }

  /** The first firing after a whole minute, by trying every day and minute. */
  LocalDateTime after(LocalDateTime start) {
    LocalDateTime time = start.plusMinutes(1);
    while (!firesAt(time)) {
      LocalDate date = time.toLocalDate();
      time = firesOn(date) ? time.plusMinutes(1) : date.plusDays(1).atStartOfDay();
    }
    return time;
  }
}
