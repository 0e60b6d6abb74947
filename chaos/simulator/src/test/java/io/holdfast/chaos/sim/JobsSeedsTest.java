package io.holdfast.chaos.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.sim.plan.SimOptions;
import io.holdfast.raft.sim.Coverage;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class JobsSeedsTest {
  private static final int SEEDS_MAX = 40;

  @Test
  void aSeedRepeatsItsRun() {
    SimOptions brief = SimOptions.DRAWN.withFaultMillis(2_000L);

    assertThat(SimAttack.JOBS.run(1, brief).hash())
        .isEqualTo(SimAttack.JOBS.run(1, brief.withTracing(true)).hash());
  }

  @Test
  @Tag("slow")
  void theFirstSeedsFindNothingInAnOutageADeploymentAndABurst() {
    List<String> paths =
        List.of("jobs: burst", "jobs: no majority", "jobs: state late", "jobs: worker stopped");
    Coverage coverage = new Coverage();
    for (long seed = 1;
        seed <= SEEDS_MAX && !coverage.marks().keySet().containsAll(paths);
        seed++) {
      coverage.add(clean(SimAttack.JOBS.run(seed, SimOptions.DRAWN)));
    }
    assertThat(coverage.marks().keySet()).containsAll(paths);
  }

  @Test
  @Tag("slow")
  @Tag("nightly")
  void noSeedFindsAnythingAndTogetherTheyReachEveryState() {
    Coverage coverage = NightlySeeds.run(SimAttack.JOBS, it -> {});
    assertThat(coverage.marks())
        .containsKeys(
            "jobs: bad period before the recent ones",
            "jobs: deployment during an outage",
            "jobs: fault of milliseconds",
            "jobs: fault of minutes",
            "jobs: faults overlap",
            "jobs: grant to a caller of kind PLAIN",
            "jobs: grant to a caller of kind CONFIRMS_WAITS",
            "jobs: long retry delay passes",
            "jobs: repair refused during a run",
            "jobs: repaired a failed period",
            "jobs: repaired a missed period",
            "jobs: repaired a pending period",
            "jobs: standby stopped",
            "jobs: state failing",
            "jobs: state late",
            "jobs: state missed",
            "jobs: state ok",
            "jobs: state overrunning",
            "jobs: state retrying",
            "jobs: state running",
            "load: dial beside a slow handshake",
            "period: client closed during the work",
            "period: retry delay ended by a later period",
            "period: retired",
            "period: running job not retired",
            "period: standby out of attempts",
            "period: unconfirmed grant ended without a release",
            "sizes: full batch of expiries",
            "sizes: more open requests than the window",
            "sizes: sessions adopted in slices");
  }

  @Test
  @Tag("slow")
  void aStandbyThatIsClosedDuringAFailoverLeavesNoWaitBehind() {
    clean(SimAttack.JOBS.run(3157, SimOptions.DRAWN));
  }

  @Test
  @Tag("slow")
  void aRunThatEndsAtItsMaximumHoldTimeIsNotLostWhenItsClientClosesDuringAFailover() {
    clean(SimAttack.JOBS.run(322, SimOptions.DRAWN));
  }

  @Test
  @Tag("slow")
  void aPeerWhoseStopAPauseDelaysIsBackWhenTheFaultsEnd() {
    clean(SimAttack.JOBS.run(77_000_919, SimOptions.DRAWN));
  }

  private static Coverage clean(SimOutcome outcome) {
    assertThat(outcome.violation())
        .as("%s --attacks jobs", SimFailure.replay(outcome.seed(), outcome.options()))
        .isNull();
    return outcome.coverage();
  }
}
