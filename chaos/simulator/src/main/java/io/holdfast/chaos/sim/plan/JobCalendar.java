package io.holdfast.chaos.sim.plan;

import static io.holdfast.chaos.sim.plan.LocalSchedule.DAY_MILLIS;
import static io.holdfast.chaos.sim.plan.LocalSchedule.HOUR_MILLIS;
import static io.holdfast.chaos.sim.plan.LocalSchedule.MINUTE_MILLIS;

import io.holdfast.api.Schedule;
import io.holdfast.client.JobPeriod;
import io.holdfast.raft.sim.SeededRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;

/**
 * A drawn schedule, usually around a change of daylight saving. It finds its periods by the rules
 * of periods.md and without the service's calendars. Instants are milliseconds since the epoch.
 */
public final class JobCalendar {
  /**
   * Changes at night and at midnight, by half an hour to two hours, and none; whole and odd offsets
   * on both sides of the date line. The JDK's own list would make a seed depend on its version.
   */
  private static final List<String> ZONES =
      List.of(
          "Europe/Berlin",
          "Europe/Dublin",
          "America/New_York",
          "America/Santiago",
          "America/Havana",
          "America/St_Johns",
          "Australia/Lord_Howe",
          "Pacific/Chatham",
          "Antarctica/Troll",
          "Asia/Kathmandu",
          "Pacific/Kiritimati",
          "UTC");

  /** Later than the beginning of every run. */
  private static final Instant EARLIEST = Instant.parse("2040-01-01T00:00:00Z");

  private static final int PERIODS_BEFORE_CHANGE_MAX = 6;
  private static final int FIRINGS_TRIED = 200;
  private static final long EARLY_MILLIS_MAX = 30_000;

  /** What the hosts tell the service about their schedule. */
  public enum Naming {
    CALENDAR,
    PERIOD_AND_NEXT,
    PERIOD
  }

  private final ZoneId zone;
  private final LocalSchedule schedule;
  private final Naming naming;
  private final List<JobPeriod> names;
  private final long firstMillis;

  public JobCalendar(RandomGenerator random) {
    zone = ZoneId.of(ZONES.get(random.nextInt(ZONES.size())));
    Instant change = EARLIEST.plus(Duration.ofDays(random.nextInt(4 * 365)));
    LocalDateTime likely = LocalDateTime.ofInstant(change, zone);
    ZoneOffsetTransition transition = zone.getRules().nextTransition(change);
    if (transition != null) {
      change = transition.getInstant();
      // Before, at the beginning, in the middle or at the end of the skipped or repeated hour.
      likely =
          (transition.isGap() ? transition.getDateTimeBefore() : transition.getDateTimeAfter())
              .plusMinutes(SeededRandom.oneOf(random, -30, 0, 10, 30, 60));
    }
    schedule = random.nextInt(5) < 3 ? cron(random, likely, zone) : every(random, likely);
    naming = random.nextInt(4) == 0 ? SeededRandom.oneOf(random, Naming.values()) : Naming.CALENDAR;
    names = schedule.names(zone);
    long first = change.toEpochMilli();
    for (int left = 1 + random.nextInt(PERIODS_BEFORE_CHANGE_MAX); left > 0; left--) {
      first = beginning(first - 1);
    }
    firstMillis = first;
  }

  /** An expression is refused if daylight saving skips all its times. */
  private static LocalSchedule cron(RandomGenerator random, LocalDateTime likely, ZoneId zone) {
    LocalSchedule drawn = CronSchedule.draw(random, likely);
    boolean fires =
        LongStream.iterate(drawn.ceiling(EARLIEST.toEpochMilli()), it -> drawn.ceiling(it + 1))
            .limit(FIRINGS_TRIED)
            .mapToObj(it -> LocalDateTime.ofInstant(Instant.ofEpochMilli(it), ZoneOffset.UTC))
            .anyMatch(it -> !zone.getRules().getValidOffsets(it).isEmpty());
    return fires ? drawn : cron(random, likely, zone);
  }

  private static LocalSchedule every(RandomGenerator random, LocalDateTime likely) {
    long length =
        random.nextBoolean()
            ? Fleet.anyMillis(random, 100, 366 * DAY_MILLIS)
            : SeededRandom.oneOf(random, MINUTE_MILLIS, HOUR_MILLIS, DAY_MILLIS)
                * SeededRandom.oneOf(random, 1, 1, 1, 2, 5, 7, 15, 30);
    return SeededRandom.oneOf(
        random,
        new LocalSchedule.Every(length, 0),
        new LocalSchedule.Every(length, random.nextLong(length)),
        LocalSchedule.Every.through(likely.toInstant(ZoneOffset.UTC).toEpochMilli(), length));
  }

  /** The period with which a run begins, a few before the clocks change. */
  public long firstMillis() {
    return firstMillis;
  }

  /** When the period begins in which this instant lies. */
  public long beginning(long millis) {
    long step = 1;
    while (next(millis - step) > millis) {
      step *= 2;
    }
    long before = millis - step;
    for (; next(next(before)) <= millis; step /= 2) {
      before += next(before + step) <= millis ? step : 0;
    }
    return next(before);
  }

  /** When the first period after this instant begins. */
  public long next(long millis) {
    ZoneRules rules = zone.getRules();
    long from = millis + 1;
    Instant instant = Instant.ofEpochMilli(from);
    long offset = rules.getOffset(instant).getTotalSeconds() * 1_000L;
    long local = from + offset;
    ZoneOffsetTransition last = rules.previousTransition(instant.plusMillis(1));
    if (last != null && !schedule.followsClock()) {
      // Skipped times fire at the change, and repeated ones have fired before it.
      long reached = last.getDateTimeBefore().toInstant(ZoneOffset.UTC).toEpochMilli();
      local = last.getInstant().equals(instant) ? reached : Math.max(local, reached);
    }
    long firing = Math.max(from, schedule.ceiling(local) - offset);
    ZoneOffsetTransition coming = rules.nextTransition(instant);
    long change = coming == null ? Long.MAX_VALUE : coming.getInstant().toEpochMilli();
    return firing < change ? firing : next(change - 1);
  }

  /** How early a start may be. */
  public long earlyMillis() {
    return Math.min(EARLY_MILLIS_MAX, schedule.shortestMillis() / 20);
  }

  /** The period of a job that is started at this instant. */
  public long periodOf(long startMillis) {
    return beginning(startMillis + earlyMillis());
  }

  /** Whether the service knows when the job is due, without a grace of the job's own. */
  public boolean isDueKnown() {
    return naming != Naming.CALENDAR || schedule.hasDueTime();
  }

  /** The service's calendar for the same schedule. */
  public Schedule inService() {
    return schedule.inService(zone);
  }

  public Naming naming() {
    return naming;
  }

  /** One of the ways in which a host names the period of a start, while its clock shows a time. */
  public JobPeriod name(RandomGenerator random, long startMillis, long nowMillis) {
    if (naming == Naming.CALENDAR) {
      JobPeriod name = names.get(random.nextInt(names.size()));
      return startMillis == nowMillis ? name : name.at(Instant.ofEpochMilli(startMillis));
    }
    long period = periodOf(startMillis);
    JobPeriod name = JobPeriod.beginningAt(Instant.ofEpochMilli(period));
    return naming == Naming.PERIOD ? name : name.next(Instant.ofEpochMilli(next(period)));
  }

  @Override
  public String toString() {
    return names + " by " + naming + " from " + Instant.ofEpochMilli(firstMillis);
  }
}
