package io.holdfast.chaos.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.sim.plan.SimOptions;
import io.holdfast.raft.sim.Coverage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class LinksSeedsTest {
  @Test
  void aSeedRepeatsItsRun() {
    assertThat(SimAttack.LINKS.run(1, SimOptions.DRAWN).hash())
        .isEqualTo(SimAttack.LINKS.run(1, SimOptions.DRAWN.withTracing(true)).hash());
  }

  @Test
  void theFirstSeedsFindNothing() {
    Coverage coverage = new Coverage();
    for (long seed = 1; seed <= 10; seed++) {
      SimOutcome outcome = SimAttack.LINKS.run(seed, SimOptions.DRAWN);
      assertThat(outcome.violation())
          .as("%s --attacks links", SimFailure.replay(seed, outcome.options()))
          .isNull();
      coverage.add(outcome.coverage());
    }
    assertEveryKindOfRun(coverage);
  }

  /** Each follower forwards 60 kB at 33 kbit/s, and no other request reaches the leader. */
  @Test
  void aLeaderThatReceivesOnlyFragmentsIsReplaced() {
    assertThat(SimAttack.LINKS.run(647, SimOptions.DRAWN).violation()).isNull();
  }

  /** The leader's uplink is narrower than its writes, and two campaigns against it fail. */
  @Test
  void aLeaderThatWasDeposedForAStallLetsOthersCampaignFirst() {
    assertThat(SimAttack.LINKS.run(155_040_564, SimOptions.DRAWN).violation()).isNull();
  }

  @Test
  @Tag("nightly")
  void noSeedFindsAnything() {
    assertEveryKindOfRun(NightlySeeds.run(SimAttack.LINKS, it -> {}));
  }

  private static void assertEveryKindOfRun(Coverage coverage) {
    assertThat(coverage.marks())
        .containsKeys(
            "majority: uplink narrower than a lasting load",
            "slow link: snapshot",
            "slow link: log",
            "slow link: interrupted",
            "slow link: needed for the quorum");
  }
}
