package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.CronCalendar;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.zone.ZoneOffsetTransition;
import java.util.List;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CronScheduleTest {
  private static final int SCHEDULES = 500;
  private static final int PERIODS = 30;

  private final Random random = new Random(1);

  /** Each schedule is followed from shortly before a change of the clock. */
  @Test
  void springAndCrontabNameTheSamePeriodsOutsideTheHourThatIsSkippedOrRepeated() {
    for (int schedule = 0; schedule < SCHEDULES; schedule++) {
      String crontab =
          String.join(
              " ",
              oneOf("0", "30", "*/15", "*/17", "5,35", "10-50/20"),
              oneOf("*", "0", "1", "2", "3", "23", "*/2", "*/5", "0-6", "9-17", "2,14"),
              oneOf(
                  "* * *",
                  "* * 1-5",
                  "* * MON-FRI",
                  "* * 0",
                  "* * 6,7",
                  "1 * *",
                  "31 * *",
                  "*/2 * *",
                  "25-30 MAR,OCT *"));
      ZoneId zone = ZoneId.of(oneOf("Europe/Berlin", "America/New_York", "Australia/Sydney"));
      Instant season =
          Instant.parse("2025-01-01T00:00:00Z").plus(Duration.ofDays(random.nextInt(1000)));
      Instant start =
          zone.getRules().nextTransition(season).getInstant().minusSeconds(random.nextInt(20_000));
      CronSchedule spring = new CronSchedule("0 " + crontab, zone.getId());
      CronCalendar calendar = CronCalendar.parse(crontab, zone);

      assertThat(periods(start, zone, at -> spring.next(at, zone).orElseThrow()))
          .as("%s in %s from %s", crontab, zone, start)
          .isEqualTo(
              periods(start, zone, at -> Instant.ofEpochMilli(calendar.next(at.toEpochMilli()))));
    }
  }

  private static List<Instant> periods(Instant start, ZoneId zone, UnaryOperator<Instant> next) {
    return Stream.iterate(next.apply(start), next)
        .filter(at -> !isInChange(at, zone))
        .limit(PERIODS)
        .toList();
  }

  /** Whether the clock jumps forward at this instant, or shows this time for the second time. */
  private static boolean isInChange(Instant at, ZoneId zone) {
    ZoneOffsetTransition change = zone.getRules().previousTransition(at.plusMillis(1));
    return change.isGap()
        ? at.equals(change.getInstant())
        : at.isBefore(change.getInstant().minus(change.getDuration()));
  }

  private String oneOf(String... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
