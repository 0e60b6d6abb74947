package io.holdfast.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.nemesis.Shape;
import io.holdfast.chaos.plan.FaultPlan;
import io.holdfast.chaos.plan.FaultPlan.Planned;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RunBudgetTest {
  private static final long MINUTE = 60_000;
  private static final Planned KILL = new Planned("kill", 0, 5_000, 1, 0);

  private static RunBudget of(long deadlineSeconds, Planned... faults) {
    return RunBudget.of(
        new FaultPlan(List.of(faults)),
        0,
        Duration.ofMinutes(1),
        Duration.ofSeconds(deadlineSeconds),
        0);
  }

  @Test
  void serviceThatFreesLocksLateLeavesLessTimeForFaultsButTheRunEndsNoLater() {
    assertThat(of(21, KILL).faultsEndMillis()).isEqualTo(198_000);
    assertThat(of(60, KILL).faultsEndMillis()).isEqualTo(120_000);
    assertThat(of(60, KILL).locksEndMillis()).isEqualTo(90_000);
    assertThat(of(3_600, KILL).faultsEndMillis()).isEqualTo(MINUTE / 2);
    assertThat(of(3_600, KILL).endMillis(0)).isEqualTo(of(21).endMillis(0)).isLessThan(6 * MINUTE);
  }

  @Test
  void onlyAFaultThatTheVerdictNeedsPostponesTheEnd() throws InterruptedException {
    RunBudget budget = of(21, KILL);
    AtomicLong now = new AtomicLong(budget.faultsEndMillis() + MINUTE);
    Deadline deadline = new Deadline(budget, now::get);
    assertThat(deadline.endMillis()).isEqualTo(budget.endMillis());

    deadline.extendFor(
        () -> assertThat(deadline.endMillis()).isEqualTo(budget.endMillis() + MINUTE));
    now.addAndGet(MINUTE);

    assertThat(deadline.endMillis()).isEqualTo(budget.endMillis() + MINUTE);
  }

  @Test
  void neededFaultThatHangsEndsTheRunWithinItsStatedDuration() throws InterruptedException {
    RunBudget budget = of(21, KILL);
    Deadline deadline = new Deadline(budget, () -> 60 * MINUTE);

    deadline.extendFor(() -> assertThat(deadline.endMillis()).isLessThan(8 * MINUTE));

    assertThat(budget.notice()).contains("or 8 min if");
  }

  @Test
  void anyNumberOfSearchesEndsWithinTheFiveMinutes() {
    AtomicLong now = new AtomicLong(MINUTE);
    Deadline deadline = new Deadline(of(21), now::get);
    assertThat(deadline.checkingTime()).isGreaterThan(Duration.ofMinutes(3));

    for (int search = 0; search < 100; search++) {
      now.addAndGet(deadline.checkingTime().toMillis());
    }

    assertThat(now.get()).isLessThan(6 * MINUTE);
  }

  @Test
  void runThatIsLateOrNeverGotABudgetStillHasTimeToFindAViolation() {
    assertThat(new Deadline(of(21), () -> 60 * MINUTE).checkingTime()).hasSeconds(15);
    assertThat(new Deadline(RunBudget.UNLIMITED, () -> MINUTE).checkingTime())
        .isGreaterThan(Duration.ofMinutes(4));
  }

  @Test
  void replayHasTimeForEachFaultToWait() {
    FaultPlan plan = new FaultPlan(Collections.nCopies(20, KILL));

    assertThat(of(21, KILL).forReplayOf(plan).notice()).contains("or 28 min if");
  }

  @Test
  void statedDurationIncludesTheExtensions() {
    Planned outlasting = new Planned("pause", 0, MINUTE, 1, 0, Shape.LONG, false, false, true);

    assertThat(of(21).notice()).isEqualTo("from now on, the run should take at most 6 min");
    assertThat(of(21, KILL, KILL).notice()).contains("at most 6 min, or 8 min if");
    assertThat(of(21, outlasting).notice()).contains("or 18 min if");
  }
}
