package io.holdfast.chaos.judge;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.history.SuspendWatch;
import io.holdfast.chaos.history.Value;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.report.RunRecord.Finding;
import io.holdfast.chaos.report.RunRecord.Judged;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SuspensionsTest extends WrittenRun {
  private long wallMillis;

  /** The time between two ticks of the watch, on each clock. */
  private void pass(long onRunClock, long onWallClock) {
    SuspendWatch watch = new SuspendWatch(recorder, millis::get, () -> wallMillis);
    millis.addAndGet(onRunClock);
    wallMillis += onWallClock;
    watch.close();
  }

  private void grant(int process) {
    grant(process, "fenced-lock/b");
  }

  private void grant(int process, String lock) {
    millis.addAndGet(10);
    recorder.invoke(process, "acquire", lock, null).ok(Value.lease(++token, 600_000));
  }

  @ParameterizedTest
  @CsvSource({
    "100, 40000, 0, unknown",
    "100, 700, 0, unknown",
    "100, 40000, 121000, invalid",
    "100, 100, 0, invalid",
    "100, -40000, 0, invalid",
    "40000, 40000, 0, invalid"
  })
  void leaseThatEndsEarlyIsInDoubtOnlySoonAfterTheRunsClockHasStopped(
      long onRunClock, long onWallClock, long laterMillis, String verdict) throws IOException {
    grants(0, 2_000);
    grant(2);
    pass(onRunClock, onWallClock);
    millis.addAndGet(laterMillis);
    grant(3);

    RunRecord run = judged();

    assertThat(run.conclusion()).isEqualTo(verdict);
    assertThat(run.reasons().get(0).contains("suspended")).isEqualTo(verdict.equals("unknown"));
    assertThat(run.reasons()).anyMatch(it -> it.startsWith("fenced-lock is invalid"));
    assertThat(cell(run, "exclusion", RunRecord.Cell.NO_FAULT))
        .startsWith(verdict.equals("unknown") ? "not tested: the machine" : "broken");
  }

  @Test
  void violationBeforeASuspensionCountsHoweverManyFollow() throws IOException {
    for (int lock = 10; lock < 40; lock++) {
      grant(lock, "fenced-lock/" + lock);
    }
    grant(2);
    grant(3);
    grants(1_000, 2_000);
    pass(100, 40_000);
    for (int lock = 10; lock < 40; lock++) {
      grant(lock + 100, "fenced-lock/" + lock);
    }

    assertThat(judged().conclusion()).isEqualTo("invalid");
  }

  @Test
  void tokenThatGoesBackCountsAfterASuspension() throws IOException {
    grants(0, 2_000);
    pass(100, 40_000);
    token = 0;
    grants(3_000, 3_100);

    assertThat(judged().conclusion()).isEqualTo("invalid");
  }

  @Test
  void replicasThatDifferCountAfterASuspension() throws IOException {
    grants(0, 2_000);
    grant(2);
    pass(100, 40_000);
    grant(3);
    assertThat(judged().conclusion()).isEqualTo("unknown");

    recorder.mark("harness", Suspensions.CONFLICT_MARK, "any text");

    assertThat(judged().conclusion()).isEqualTo("invalid");
  }

  @ParameterizedTest
  @CsvSource({"40000, 42000, true", "4000, 6000, false", "40000, 1000, false", "40000, -1, false"})
  void missedDeadlineIsInDoubtAfterAPauseOfTheMachine(
      long pauseMillis, long atMillis, boolean isInDoubt) throws IOException {
    grants(0, 2_000);
    pass(pauseMillis, pauseMillis);
    List<Finding> late = List.of(new Finding("availability", atMillis, atMillis, null, "no grant"));
    Judged verdict =
        new Judged(
            "availability", "rule", true, "invalid", 1, "file", null, List.of(), List.of(), late);

    assertThat(new Suspensions(history(), Set.of()).doubt(judged(), List.of(verdict)).isPresent())
        .isEqualTo(isInDoubt);
  }
}
