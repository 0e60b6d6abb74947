package io.holdfast.chaos.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.sim.plan.Failover;
import io.holdfast.chaos.sim.plan.Fault;
import io.holdfast.chaos.sim.plan.SimOptions;
import io.holdfast.raft.sim.Coverage;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FailoverSeedsTest {

  @ParameterizedTest
  @CsvSource({"KILL, 0", "SIGTERM, 42", "PAUSE, 7", "PARTITION, 13", "ONEWAY, 27", "DISK_HANG, 8"})
  void noClientLosesALeaseOrATry(Fault fault, long seed) {
    SimOutcome outcome = SimAttack.FAILOVER.run(seed, SimOptions.DRAWN.withFaults(Set.of(fault)));

    assertClean(outcome);
    assertThat(outcome.leases()).isPositive();
  }

  /** A follower forwards a burst of writes at 96 kbit/s, and answers a client every 400 ms. */
  @Test
  void aClientLeavesAFollowerWhoseAnswersTrickle() {
    assertClean(SimAttack.FAILOVER.run(2106, SimOptions.DRAWN.withFaultMillis(12_000L)));
  }

  /** A deposed leader forwards a retry while its outbound links are still cut. */
  @Test
  void aRetryThatIsLostBetweenPeersIsSentAgainInTime() {
    assertClean(SimAttack.FAILOVER.run(20272, SimOptions.DRAWN));
  }

  /** The leader's downlink trickles, and its followers' stalls do not overlap. */
  @ParameterizedTest
  @CsvSource({"40022", "40356"})
  void aLeaderIsReplacedAlthoughItConfirmsAnEntryNowAndThen(long seed) {
    assertClean(SimAttack.FAILOVER.run(seed, SimOptions.DRAWN));
  }

  /** One append is lost, and those behind it trickle in and are refused, one every 525 ms. */
  @Test
  void aLeaderIsReplacedAlthoughItsRefusedAppendsArriveWhole() {
    assertClean(SimAttack.FAILOVER.run(15210078, SimOptions.DRAWN));
  }

  @Test
  void aSeedRepeatsItsRun() {
    SimOptions brief = SimOptions.DRAWN.withFaultMillis(5_000L);

    assertThat(SimAttack.FAILOVER.run(1, brief).hash())
        .isEqualTo(SimAttack.FAILOVER.run(1, brief.withTracing(true)).hash());
  }

  @Test
  void aTtlThatDoesNotOutlastAnElectionIsNotExcused() {
    SimOptions paused = SimOptions.DRAWN.withFaults(Set.of(Fault.PAUSE));

    assertThat(
            LongStream.rangeClosed(1, 50)
                .mapToObj(seed -> FailoverRun.run(seed, paused, 1_000).violation())
                .anyMatch(it -> it != null && it.message().contains(" loses ")))
        .isTrue();
  }

  @Test
  @Tag("slow")
  @Tag("nightly")
  void noSeedFindsAnythingAndTogetherTheyMeetEveryOutage() {
    Coverage coverage = NightlySeeds.run(SimAttack.FAILOVER, FailoverSeedsTest::assertClean);
    for (Failover.Outage outage : Failover.Outage.values()) {
      String title = Failover.title(outage);
      assertThat(coverage.marks())
          .containsKeys("failover: leader, " + title, "failover: follower, " + title);
    }
    assertThat(coverage.marks())
        .containsKeys(
            "failover: balancer only, least connections",
            "failover: client reads stale",
            "failover: client sends at a fixed rate",
            "failover: client starts during the fault",
            "failover: client tries after idling",
            "failover: client waits",
            "failover: client watches",
            "failover: peer sends no client away");
  }

  private static void assertClean(SimOutcome outcome) {
    assertThat(outcome.violation())
        .as("%s --attacks failover", SimFailure.replay(outcome.seed(), outcome.options()))
        .isNull();
    assertThat(outcome.coverage().exemptions()).isEmpty();
  }
}
