package io.holdfast.api;

import static java.time.ZoneOffset.UTC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.zone.ZoneOffsetTransition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CronCalendarTest {
  private static final long MINUTE = 60_000;
  private static final long HOUR = 60 * MINUTE;
  private static final long DAY = 24 * HOUR;
  private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");
  private static final List<Change> CHANGES = changes();

  private final Random random = new Random(1);

  private record Change(ZoneId zone, long millis) {}

  /** Of every zone, without duplicates. Samoa skipped a date in 2011. */
  private static List<Change> changes() {
    List<Change> changes = new ArrayList<>();
    Set<ZoneOffsetTransition> seen = new HashSet<>();
    for (String id : new TreeSet<>(ZoneId.getAvailableZoneIds())) {
      for (String from : List.of("2011-10-01", "2026-01-01", "2026-07-01")) {
        ZoneId zone = ZoneId.of(id);
        ZoneOffsetTransition change =
            zone.getRules().nextTransition(Instant.parse(from + "T00:00:00Z"));
        if (change != null && seen.add(change)) {
          changes.add(new Change(zone, change.getInstant().toEpochMilli()));
        }
      }
    }
    assertThat(changes).hasSizeGreaterThan(80);
    return changes;
  }

  @Test
  void periodsBeginAtTheMinutesThatMatch() {
    for (int draw = 0; draw < 2_000; draw++) {
      DrawnCron cron = firingCron();
      LocalDateTime time = local(random.nextLong(2_000_000, 80_000_000) * MINUTE, UTC);
      List<Long> firings = new ArrayList<>();
      while (firings.size() < 6) {
        time = cron.after(time);
        firings.add(time.toInstant(UTC).toEpochMilli());
      }
      assertPeriods(CronCalendar.parse(cron.text(), UTC), firings);
    }
  }

  @Test
  void unevenPeriodsBeginWhenTheDaemonStartsTheJobAroundAChangeOfClocks() {
    for (Change change : CHANGES) {
      for (int compared = 0; compared < 3; ) {
        DrawnCron cron = DrawnCron.draw(random);
        if (cron.firesOn(local(change.millis, change.zone).toLocalDate())
            && CronTimes.parse(cron.text()).everyMillis() == 0) {
          List<Long> starts = startsOfDaemon(cron, change);
          assertPeriods(CronCalendar.parse(cron.text(), change.zone), starts);
          compared += starts.size() > 1 ? 1 : 0;
        }
      }
    }
  }

  /** As cron(8) describes itself: it wakes every minute, and catches up only on fixed times. */
  private static List<Long> startsOfDaemon(DrawnCron cron, Change change) {
    List<Long> starts = new ArrayList<>();
    long from = change.millis - 4 * HOUR;
    LocalDateTime handled = local(from - MINUTE, change.zone);
    for (long now = from; now < change.millis + 4 * HOUR; now += MINUTE) {
      LocalDateTime shown = local(now, change.zone);
      boolean due = false;
      while (handled.isBefore(shown)) {
        handled = handled.plusMinutes(1);
        due |= cron.firesAt(handled);
      }
      if ((cron.minute().star() || cron.hour().star()) ? cron.firesAt(shown) : due) {
        starts.add(now);
      }
    }
    return starts;
  }

  @Test
  void periodsTileTimeFromBeforeAChangeOfClocks() {
    for (Change change : CHANGES) {
      CronCalendar calendar = CronCalendar.parse(firingCron().text(), change.zone);
      assertPeriods(calendar, beginnings(calendar, change.millis - 1, 50));
    }
  }

  @Test
  void whatEveryCanExpressHasTheSamePeriodsAndTheSameToleranceForEarlyStarts() {
    int[] lengths = {
      1, 2, 3, 4, 5, 6, 10, 12, 15, 20, 30, 60, 120, 180, 240, 360, 480, 720, 1440, 10_080
    };
    for (Change change : CHANGES) {
      for (int minutes : lengths) {
        int offset = random.nextInt(3) == 0 ? 0 : random.nextInt(minutes);
        PeriodCalendar every = new PeriodCalendar(minutes * MINUTE, offset * MINUTE, change.zone);
        CronCalendar cron = CronCalendar.parse(expression(minutes, offset), change.zone);
        List<Long> beginnings = beginnings(every, change.millis - 2 * every.everyMillis(), 6);
        assertPeriods(every, beginnings);
        assertPeriods(cron, beginnings);
        long edge = beginnings.get(3) - Math.min(30_000, every.everyMillis() / 20);
        assertEquals(every.periodFor(edge), cron.periodFor(edge), cron::toString);
        assertEquals(every.periodFor(edge - 1), cron.periodFor(edge - 1), cron::toString);
        assertEquals(minutes > 60, CronCalendar.needsZone(cron.expression()), cron::toString);
      }
    }
  }

  /** One of several spellings. */
  private String expression(int minutes, int offset) {
    String time =
        steps(offset % 60, 59, Math.min(minutes, 60))
            + " "
            + steps(offset / 60 % 24, 23, Math.max(1, minutes / 60));
    List<String> allDays = List.of(" * * *", " 1-31 jan-dec *", " 13 * 1-7", " 1-31 * fri");
    return time + (minutes > 1440 ? " * * " + (1 + offset / 1440) : allDays.get(random.nextInt(4)));
  }

  private String steps(int first, int last, int step) {
    return (first == 0 && random.nextBoolean() ? "*" : first + "-" + last) + "/" + step;
  }

  private DrawnCron firingCron() {
    DrawnCron cron = DrawnCron.draw(random);
    return cron.everFires() ? cron : firingCron();
  }

  private static List<Long> beginnings(Schedule schedule, long from, int count) {
    List<Long> beginnings = new ArrayList<>();
    for (long at = schedule.beginning(from); beginnings.size() < count; at = schedule.next(at)) {
      beginnings.add(at);
    }
    return beginnings;
  }

  private void assertPeriods(Schedule schedule, List<Long> beginnings) {
    for (int index = 1; index < beginnings.size(); index++) {
      long begin = beginnings.get(index - 1);
      long next = beginnings.get(index);
      for (long at : new long[] {begin, random.nextLong(begin, next), next - 1}) {
        assertEquals(begin, schedule.beginning(at), schedule::toString);
        assertEquals(next, schedule.next(at), schedule::toString);
        assertEquals(index, schedule.count(beginnings.get(0), at + 1), schedule::toString);
        assertEquals(0, schedule.count(at + 1, next), schedule::toString);
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          @hourly           | 2026-06-02T10:10+02:00 | 2026-06-02T11:00+02:00
          @daily            | 2026-06-02T10:10+02:00 | 2026-06-03T00:00+02:00
          @midnight         | 2026-06-02T10:10+02:00 | 2026-06-03T00:00+02:00
          @weekly           | 2026-06-02T10:10+02:00 | 2026-06-07T00:00+02:00
          @monthly          | 2026-06-02T10:10+02:00 | 2026-07-01T00:00+02:00
          @yearly           | 2026-06-02T10:10+02:00 | 2027-01-01T00:00+01:00
          @annually         | 2026-06-02T10:10+02:00 | 2027-01-01T00:00+01:00
          0 0 30 2 mon      | 2026-06-02T10:10+02:00 | 2027-02-01T00:00+01:00
          * 0 29 2 */7      | 2088-03-01T00:00+01:00 | 2128-02-29T00:00+01:00
          30 2 * * 0,6      | 2026-03-29T01:00+01:00 | 2026-03-29T03:00+02:00
          30 2 * * 0,6      | 2026-10-25T02:30+02:00 | 2026-10-31T02:30+01:00
          */30 2 * * *      | 2026-03-29T01:00+01:00 | 2026-03-30T02:00+02:00
          */30 2 25 10 *    | 2026-10-25T02:30+02:00 | 2026-10-25T02:00+01:00
          */30 2 25 10 *    | 2026-01-01T00:00+01:00 | 2026-10-25T02:00+02:00
          0 */2 * * *       | 2026-03-29T01:00+01:00 | 2026-03-29T03:00+02:00
          """)
  void theNextPeriodBeginsAtTheNextFiring(String expression, String now, String next) {
    CronCalendar calendar = CronCalendar.parse(expression, BERLIN);
    assertPeriods(calendar, List.of(calendar.beginning(millis(now)), millis(next)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          0 0 30 2 *          | never fires
          0 0 31 4,jun */2    | never fires
          * 2 25-31 3 */7     | never fires: daylight saving in Europe/Berlin
          ''                  | five fields
          0 0 3 * * *         | without seconds
          @reboot             | @daily
          60 * * * *          | as its minute; write * or a number from 0 to 59
          0 24 * * *          | as its hour
          0 0 0 * *           | as its day of the month
          0 0 L * *           | as its day of the month
          0 0 * mon *         | as its month
          0 0 * * 8           | as its day of the week
          1, * * * *          | as its minute
          9999999999 * * * *  | as its minute
          */0 * * * *         | a step must be
          60/10 * * * *       | from 0 to 59
          0 22-2 * * *        | must ascend
          0 0 * * sat-sun     | write Sunday as 7
          """)
  void aRefusalNamesItsCause(String expression, String cause) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> CronCalendar.parse(expression, BERLIN))
        .withMessageStartingWith("cron ")
        .withMessageContaining(cause);
  }

  @Test
  void anExpressionHasAtMost256Bytes() {
    String longest = "1,".repeat(123) + "10 * * * *";
    assertThat(CronCalendar.parse(longest, UTC).expression()).hasSize(256);
    aRefusalNamesItsCause("0" + longest, "at most 256 bytes");
  }

  @Test
  void aScheduleThatLeavesOutSomeDaysNeedsAZone() {
    assertThat(List.of("* * * * 1-6", "* * 1-30 * *", "* * * 2-12 *"))
        .allMatch(CronCalendar::needsZone);
    assertThat(CronCalendar.needsZone("*/7 * * * *")).isFalse();
  }

  @Test
  void calendarsAreValues() {
    CronCalendar calendar = CronCalendar.parse("0 3 * * Mon", BERLIN);
    assertThat(CronCalendar.parse(" 0\t3  * * Mon\n", BERLIN))
        .isEqualTo(calendar)
        .hasSameHashCodeAs(calendar)
        .isNotEqualTo(CronCalendar.parse("0 3 * * Mon", UTC))
        .isNotEqualTo(CronCalendar.parse("0 4 * * Mon", BERLIN));
  }

  @Test
  void aCountCoversAHundredYears() {
    long from = millis("2026-01-31T00:00Z");
    for (Schedule minutes :
        List.of(CronCalendar.parse("* * * * *", BERLIN), new PeriodCalendar(MINUTE, 0, BERLIN))) {
      assertThat(minutes.count(from, from + 4_000 * DAY)).isEqualTo(4_000 * 1_440);
      assertThat(minutes.count(from, Long.MAX_VALUE)).isEqualTo(36_525 * 1_440);
      assertThat(minutes.count(from, from - DAY)).isZero();
    }
  }

  private static LocalDateTime local(long millis, ZoneId zone) {
    return LocalDateTime.ofInstant(Instant.ofEpochMilli(millis), zone);
  }

  private static long millis(String time) {
    return OffsetDateTime.parse(time).toInstant().toEpochMilli();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          5/15 1/3 * * *       | 5-59/15 1-23/3 * * *
          0 3 ? * MON          | 0 3 * * MON
          ?/5 ? 1,10/7 FEB/3 ? | */5 * 1,10-31/7 2-12/3 *
          0 3 * * mon/2        | 0 3 * * 1-6/2
          """)
  void theFormsOfKubernetesBecomeThoseOfCrontab(String written, String stored) {
    assertThat(CronCalendar.parse(written, ZoneId.of("UTC")).expression()).isEqualTo(stored);
  }
}
