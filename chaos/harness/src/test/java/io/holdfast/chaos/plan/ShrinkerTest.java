package io.holdfast.chaos.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.plan.FaultPlan.Planned;
import io.holdfast.chaos.run.Progress;
import io.holdfast.chaos.run.TrialProgress;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ShrinkerTest {
  private static final FaultPlan FAILING =
      FaultPlan.draw(List.of("a", "b", "c", "d", "e", "f", "g", "h"), 5_000, 165_000, 10_000, 1, 2);

  @Test
  void keepsOnlyTheFaultsThatTheFailureNeedsAlthoughItShowsInEveryOtherRun() throws Exception {
    AtomicInteger runs = new AtomicInteger();

    FaultPlan shrunk =
        Shrinker.shrink(
                FAILING,
                2,
                plan ->
                    runs.incrementAndGet() % 2 == 0
                        && plan.nemeses().containsAll(List.of("b", "g")))
            .smallest();

    assertThat(shrunk.faults().stream().map(Planned::nemesis)).containsExactlyInAnyOrder("b", "g");
    assertThat(shrunk.endMillis()).isLessThan(35_000);
  }

  @Test
  void keepsThePlanIfNoSmallerOneFails() throws Exception {
    assertThat(Shrinker.shrink(FAILING, 1, plan -> false).smallest()).isEqualTo(FAILING);
  }

  @Test
  void keepsWhatItFoundWhenATrialIsInterruptedOrCannotStart() {
    for (boolean interrupted : List.of(true, false)) {
      AtomicInteger runs = new AtomicInteger();

      Shrinker.Result result =
          Shrinker.shrink(
              FAILING,
              1,
              plan -> {
                if (runs.incrementAndGet() == 1) {
                  return true;
                }
                if (interrupted) {
                  throw new InterruptedException();
                }
                throw new IOException("no disk");
              });

      assertThat(runs).hasValue(2);
      assertThat(result.smallest().faults()).hasSize(FAILING.faults().size() / 2);
      assertThat(result.stoppedWhy()).contains(interrupted ? "interrupted" : "no disk");
    }
  }

  @Test
  void trialThatWaitsForAPeerIsNotSilent() {
    List<String> lines = new ArrayList<>();
    AtomicLong now = new AtomicLong();
    Progress trial = new TrialProgress(Progress.to(lines::add), 2, now::get);

    trial.say("peer 1 was down");
    for (int second = 1; second <= 45; second++) {
      now.set(TimeUnit.SECONDS.toNanos(second));
      trial.tick(second + " s");
    }

    assertThat(lines)
        .containsExactly(
            "shrinking: run 2: peer 1 was down",
            "shrinking: run 2: 20 s; still running",
            "shrinking: run 2: 40 s; still running");
  }

  @Test
  void findsThatAFailureNeedsNoFault() throws Exception {
    assertThat(Shrinker.shrink(FAILING, 1, plan -> true).smallest().faults()).isEmpty();
  }
}
