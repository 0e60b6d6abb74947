package io.holdfast.chaos.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.sim.plan.SimOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class DisksSeedsTest {
  private static final SimOptions BRIEF = SimOptions.DRAWN.withFaultMillis(40_000L);

  @Test
  void aSeedRepeatsItsRun() {
    assertThat(SimAttack.DISKS.run(6, BRIEF).hash())
        .isEqualTo(SimAttack.DISKS.run(6, BRIEF.withTracing(true)).hash());
  }

  /** Five peers that lose their leader, and three and five with erratic disks. */
  @ParameterizedTest
  @ValueSource(longs = {1, 10, 11})
  void leasesSurvive(long seed) {
    SimOutcome outcome = SimAttack.DISKS.run(seed, BRIEF);
    assertThat(outcome.violation())
        .as("%s --attacks disks", SimFailure.replay(seed, outcome.options()))
        .isNull();
    assertThat(outcome.leases()).isGreaterThan(1);
  }

  @Test
  @Tag("nightly")
  void noSeedFindsAnything() {
    assertThat(NightlySeeds.run(SimAttack.DISKS, it -> {}).marks())
        .containsKeys(
            "slow disks: steady",
            "slow disks: erratic",
            "slow disks: separate stalls",
            "slow disks: common stalls",
            "slow disks: leader, kill",
            "slow disks: leader, disk hang");
  }
}
