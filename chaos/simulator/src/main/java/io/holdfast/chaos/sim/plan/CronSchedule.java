package io.holdfast.chaos.sim.plan;

import io.holdfast.api.CronCalendar;
import io.holdfast.api.Schedule;
import io.holdfast.client.JobPeriod;
import io.holdfast.raft.sim.SeededRandom;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** A cron expression that is drawn together with its meaning, so that no parser is involved. */
final class CronSchedule implements LocalSchedule {
  /** Dates and weekdays repeat after 28 years. */
  private static final int CYCLE_DAYS = 28 * 365 + 7;

  private record Field(String text, BitSet values) {
    boolean isStar() {
      return text.startsWith("*") || text.startsWith("?");
    }
  }

  private enum Unit {
    MINUTE(0, 59, ""),
    HOUR(0, 23, ""),
    DAY(1, 31, ""),
    MONTH(1, 12, "JanFebMarAprMayJunJulAugSepOctNovDec"),
    WEEKDAY(0, 7, "SunMonTueWedThuFriSat");

    private final int min;
    private final int max;
    private final String names;

    Unit(int min, int max, String names) {
      this.min = min;
      this.max = max;
      this.names = names;
    }

    Field all() {
      return range("*", min, max, 1);
    }

    Field first() {
      return range("" + min, min, min, 1);
    }

    Field draw(RandomGenerator random, int allPercent, int likely) {
      if (random.nextInt(100) < allPercent) {
        return range(SeededRandom.oneOf(random, "*", "*", "*", "?"), min, max, 1);
      }
      List<String> texts = new ArrayList<>();
      BitSet values = new BitSet();
      for (int left = SeededRandom.oneOf(random, 1, 1, 1, 2, 3); left > 0; left--) {
        Field item = item(random, random.nextInt(3) == 0 ? random.nextInt(min, max + 1) : likely);
        texts.add(item.text);
        values.or(item.values);
      }
      return new Field(String.join(",", texts), values);
    }

    private Field item(RandomGenerator random, int from) {
      int to = random.nextInt(from, max + 1);
      int step = 1 + random.nextInt(random.nextBoolean() ? 4 : max);
      String start = spell(random, from);
      String span = start + "-" + spell(random, to);
      // Kubernetes's week ends with Saturday.
      int openEnd = this == WEEKDAY ? Math.max(from, 6) : max;
      return switch (random.nextInt(9)) {
        case 0 -> range("*/" + step, min, max, step);
        case 1 -> range(min + "-" + max + "/" + step, min, max, step);
        case 2 -> range(span, from, to, 1);
        case 3 -> range(span + "/" + step, from, to, step);
        case 4 -> range(start + "/" + step, from, openEnd, step);
        default -> range(start, from, from, 1);
      };
    }

    private String spell(RandomGenerator random, int value) {
      int at = 3 * (value - min);
      if (at >= names.length() || random.nextBoolean()) {
        return (value < 10 && random.nextInt(8) == 0 ? "0" : "") + value;
      }
      String name = names.substring(at, at + 3);
      return SeededRandom.oneOf(
          random, name, name.toLowerCase(Locale.ROOT), name.toUpperCase(Locale.ROOT));
    }

    private Field range(String text, int from, int to, int step) {
      BitSet values = new BitSet();
      for (int value = from; value <= to; value += step) {
        values.set(this == WEEKDAY ? value % 7 : value);
      }
      return new Field(text, values);
    }
  }

  private final String text;
  private final Field days;
  private final Field months;
  private final Field weekdays;
  private final NavigableSet<Long> times = new TreeSet<>();
  private final long shortestMillis;
  private final boolean followsClock;

  /** The same schedule, if its firings are evenly spaced. */
  private final @Nullable Every even;

  private CronSchedule(String text, List<Field> fields) {
    this.text = text;
    Field minutes = fields.get(0);
    Field hours = fields.get(1);
    days = fields.get(2);
    months = fields.get(3);
    weekdays = fields.get(4);
    for (int hour : hours.values.stream().toArray()) {
      minutes.values.stream().forEach(it -> times.add(hour * HOUR_MILLIS + it * MINUTE_MILLIS));
    }
    LongSummaryStatistics lengths = new LongSummaryStatistics();
    times.stream().skip(1).forEach(it -> lengths.accept(it - times.headSet(it).last()));
    long[] dates = dates().toArray();
    for (int at = 1; at < dates.length; at++) {
      lengths.accept((dates[at] - dates[at - 1]) * DAY_MILLIS + times.first() - times.last());
    }
    shortestMillis = Math.min(lengths.getMin(), DAY_MILLIS + times.first() - times.last());
    even =
        dates.length > 0
                && lengths.getMin() == lengths.getMax()
                && lengths.getMin() <= 7 * DAY_MILLIS
            ? Every.through(dates[0] * DAY_MILLIS + times.first(), lengths.getMin())
            : null;
    // cron(8) makes up for a change of the clocks unless the minute or the hour is a wildcard.
    followsClock = even == null ? minutes.isStar() || hours.isStar() : even.followsClock();
  }

  /** An expression that fires, and often does so at this time. */
  static CronSchedule draw(RandomGenerator random, LocalDateTime likely) {
    if (random.nextInt(10) == 0) {
      return SeededRandom.oneOf(random, Shorthand.values()).schedule();
    }
    int allDatesPercent = SeededRandom.oneOf(random, 100, 50, 20);
    List<Field> fields =
        List.of(
            Unit.MINUTE.draw(random, 5, likely.getMinute()),
            Unit.HOUR.draw(random, 20, likely.getHour()),
            Unit.DAY.draw(random, allDatesPercent, likely.getDayOfMonth()),
            Unit.MONTH.draw(random, allDatesPercent + 30, likely.getMonthValue()),
            Unit.WEEKDAY.draw(random, allDatesPercent, likely.getDayOfWeek().getValue() % 7));
    CronSchedule drawn =
        new CronSchedule(fields.stream().map(Field::text).collect(Collectors.joining(" ")), fields);
    return drawn.dates().findAny().isPresent() ? drawn : draw(random, likely);
  }

  private enum Shorthand {
    HOURLY("x****"),
    DAILY("xx***"),
    MIDNIGHT("xx***"),
    WEEKLY("xx**x"),
    MONTHLY("xxx**"),
    YEARLY("xxxx*"),
    ANNUALLY("xxxx*");

    /** An x for each field that has only its first value. */
    private final String pattern;

    Shorthand(String pattern) {
      this.pattern = pattern;
    }

    CronSchedule schedule() {
      List<Field> fields = new ArrayList<>();
      for (Unit unit : Unit.values()) {
        fields.add(pattern.charAt(fields.size()) == 'x' ? unit.first() : unit.all());
      }
      return new CronSchedule("@" + name().toLowerCase(Locale.ROOT), fields);
    }
  }

  private LongStream dates() {
    return LongStream.range(0, 2 * CYCLE_DAYS).filter(this::firesOn);
  }

  private boolean firesOn(long epochDay) {
    LocalDate date = LocalDate.ofEpochDay(epochDay);
    boolean day = days.values.get(date.getDayOfMonth());
    boolean weekday = weekdays.values.get(date.getDayOfWeek().getValue() % 7);
    return months.values.get(date.getMonthValue())
        && ((days.isStar() || weekdays.isStar()) ? (day && weekday) : (day || weekday));
  }

  @Override
  public long ceiling(long localMillis) {
    for (long day = Math.floorDiv(localMillis, DAY_MILLIS); ; day++) {
      Long time = firesOn(day) ? times.ceiling(localMillis - day * DAY_MILLIS) : null;
      if (time != null) {
        return day * DAY_MILLIS + time;
      }
    }
  }

  @Override
  public long shortestMillis() {
    return shortestMillis;
  }

  @Override
  public boolean followsClock() {
    return followsClock;
  }

  @Override
  public Schedule inService(ZoneId zone) {
    return CronCalendar.parse(text, zone);
  }

  @Override
  public boolean hasDueTime() {
    return true;
  }

  @Override
  public List<JobPeriod> names(ZoneId zone) {
    List<JobPeriod> names = new ArrayList<>(List.of(JobPeriod.cron(text, zone)));
    if (even != null && even.hasDueTime()) {
      names.addAll(even.names(zone));
    }
    return names;
  }
}
