package io.holdfast.service;

import static io.holdfast.service.JobCluster.DAY;
import static io.holdfast.service.JobCluster.HOUR;
import static io.holdfast.service.JobCluster.MINUTE;
import static io.holdfast.service.JobCluster.MONDAY;
import static io.holdfast.service.JobCluster.ZONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.JobState;
import io.holdfast.api.JobStatus;
import io.holdfast.api.PeriodOutcome;
import io.holdfast.api.Reply;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Generated weeks of missed, failed and slow runs, across a change of clocks. The model finds the
 * due times by looking at every hour, and remembers every period.
 */
class JobWeeksTest {
  private final JobCluster on = new JobCluster();

  /** By beginning; a period that is absent has had no attempt. */
  private final TreeMap<Long, PeriodOutcome> outcomes = new TreeMap<>();

  private final List<Long> due = new ArrayList<>();
  private final Set<JobState> seen = EnumSet.noneOf(JobState.class);

  private static boolean isDue(String kind, ZonedDateTime time) {
    return switch (kind) {
      case "hourly" -> true;
      case "nightly" -> time.getHour() == 3;
      case "weekdays" -> time.getHour() == 3 && time.getDayOfWeek().getValue() <= 5;
      default -> time.getHour() == 3 && time.getDayOfMonth() == 2;
    };
  }

  @ParameterizedTest
  @CsvSource({
    "hourly, 0 * * * *, 700",
    "nightly, 0 3 * * *, 100",
    "weekdays, 0 3 * * 1-5, 100",
    "monthly, 0 3 2 * *, 60"
  })
  void eachBadPeriodIsReportedAndNoGoodOne(String kind, String cron, int periods) {
    for (long hour = MONDAY; due.size() < periods + 3; hour += HOUR) {
      if (isDue(kind, Instant.ofEpochMilli(hour).atZone(ZONE))) {
        due.add(hour);
      }
    }
    Random random = new Random(kind.hashCode());
    for (int at = 0; at < periods; at++) {
      long begin = due.get(at);
      long end = due.get(at + 1);
      int fate = at % 100 < 30 ? 9 : random.nextInt(10); // Each hundred begins with a good spell.
      if (fate > 1) {
        on.now = Math.max(on.now, begin + random.nextInt(60_000));
        Reply.Granted run = on.begin("job", on.cron(cron));
        outcomes.put(begin, PeriodOutcome.RUNNING);
        look(fate < 4 ? end + MINUTE : begin + 7 * MINUTE);
        int exitCode = fate == 3 || fate == 4 ? 24 : 0;
        on.end(run, exitCode);
        outcomes.put(begin, exitCode == 0 ? PeriodOutcome.SUCCEEDED : PeriodOutcome.FAILED);
      } else {
        look(begin + 5 * MINUTE - 1);
        look(begin + 5 * MINUTE);
      }
      look(begin + random.nextLong(end - begin));
      look(end);
    }
    assertThat(seen).isEqualTo(EnumSet.complementOf(EnumSet.of(JobState.RETRYING)));
  }

  private void look(long millis) {
    on.now = Math.max(on.now, millis);
    List<PeriodOutcome> expected = new ArrayList<>();
    boolean isLate = false;
    boolean hasMissed = false;
    boolean overruns = false;
    long last = outcomes.lastKey();
    for (int at = 0; due.get(at) <= on.now; at++) {
      long begin = due.get(at);
      long sinceEnd = on.now - due.get(at + 1);
      PeriodOutcome outcome =
          outcomes.getOrDefault(begin, sinceEnd < 0 ? PeriodOutcome.PENDING : PeriodOutcome.MISSED);
      expected.add(outcome);
      isLate |= begin > last && on.now >= begin + 5 * MINUTE;
      hasMissed |= outcome.isBad() && sinceEnd >= 0 && sinceEnd < DAY;
      overruns |= outcome == PeriodOutcome.RUNNING && sinceEnd >= 0;
    }
    JobState state =
        switch (outcomes.lastEntry().getValue()) {
          case FAILED -> JobState.FAILING;
          case RUNNING ->
              overruns ? JobState.OVERRUNNING : hasMissed ? JobState.MISSED : JobState.RUNNING;
          default -> isLate ? JobState.LATE : hasMissed ? JobState.MISSED : JobState.OK;
        };
    JobStatus status = on.status();
    assertThat(status.state()).as("at %s", Instant.ofEpochMilli(on.now)).isEqualTo(state);
    assertThat(status.nextMillis()).isEqualTo(due.get(expected.size()));
    seen.add(state);
    compare(status.periods(), expected);
  }

  private void compare(List<JobStatus.Period> periods, List<PeriodOutcome> expected) {
    List<Integer> shown = new ArrayList<>();
    for (JobStatus.Period period : periods) {
      int first = due.indexOf(period.entry().periodMillis());
      for (int at = first; at < first + period.count(); at++) {
        assertThat(period.entry().outcome()).isEqualTo(expected.get(at));
        shown.add(at);
      }
    }
    for (int at = Math.max(0, expected.size() - 15); at < expected.size(); at++) {
      assertThat(shown.contains(at)).as("period %d is shown", at).isTrue();
    }
  }
}
