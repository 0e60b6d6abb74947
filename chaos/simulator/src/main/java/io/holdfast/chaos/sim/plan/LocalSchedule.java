package io.holdfast.chaos.sim.plan;

import io.holdfast.api.PeriodCalendar;
import io.holdfast.api.Schedule;
import io.holdfast.client.JobPeriod;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;

/** When a job fires by the clock on the wall, in local milliseconds since 1970. */
sealed interface LocalSchedule permits LocalSchedule.Every, CronSchedule {
  long MINUTE_MILLIS = 60_000;
  long HOUR_MILLIS = 60 * MINUTE_MILLIS;
  long DAY_MILLIS = 24 * HOUR_MILLIS;

  /** The first firing at or after this time. */
  long ceiling(long localMillis);

  /** The shortest period; with cron, as if it fired on every day. */
  long shortestMillis();

  /** Whether a repeated time fires twice and a skipped one never. Otherwise each fires once. */
  boolean followsClock();

  /** Whether it says when the job is due. */
  boolean hasDueTime();

  /** The equivalent ways in which hosts name it. */
  List<JobPeriod> names(ZoneId zone);

  /** The service's calendar for it. */
  Schedule inService(ZoneId zone);

  /** The calendar {@code every}. */
  record Every(long lengthMillis, long offsetMillis) implements LocalSchedule {
    private static final long FIRST_MONDAY_MILLIS = 4 * DAY_MILLIS;

    /** The one of that length that fires at this time. */
    static Every through(long localMillis, long lengthMillis) {
      return new Every(
          lengthMillis, Math.floorMod(localMillis - FIRST_MONDAY_MILLIS, lengthMillis));
    }

    @Override
    public long ceiling(long localMillis) {
      return localMillis
          + Math.floorMod(FIRST_MONDAY_MILLIS + offsetMillis - localMillis, lengthMillis);
    }

    @Override
    public long shortestMillis() {
      return lengthMillis;
    }

    @Override
    public boolean followsClock() {
      return lengthMillis <= HOUR_MILLIS;
    }

    @Override
    public Schedule inService(ZoneId zone) {
      return new PeriodCalendar(lengthMillis, offsetMillis, zone);
    }

    @Override
    public boolean hasDueTime() {
      return offsetMillis != 0;
    }

    @Override
    public List<JobPeriod> names(ZoneId zone) {
      return List.of(
          JobPeriod.every(Duration.ofMillis(lengthMillis), zone)
              .offset(Duration.ofMillis(offsetMillis)));
    }
  }
}
