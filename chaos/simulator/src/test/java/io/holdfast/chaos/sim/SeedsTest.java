package io.holdfast.chaos.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.sim.plan.Fault;
import io.holdfast.chaos.sim.plan.SimOptions;
import io.holdfast.raft.sim.Coverage;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SeedsTest {
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void anEarlySeedFindsNothing(long seed) {
    assertClean(SimRun.run(seed, SimOptions.DRAWN));
  }

  @Test
  @Tag("slow")
  void aClosingClientMayReleaseItsCachedHold() {
    assertClean(SimRun.run(15220088, SimOptions.DRAWN));
  }

  /** One entry grants a shared lock to two threads of one owner; the second closes a cycle. */
  @Test
  @Tag("slow")
  void eachHoldOfAnOwnerBelongsToItsOwnRequest() {
    assertClean(SimRun.run(155_010_840, SimOptions.DRAWN));
  }

  @Test
  void anExemptionThatAppliesTooOftenIsNamed() {
    Coverage coverage = new Coverage();
    for (int times = 0; times <= NightlySeeds.SEEDS / 100; times++) {
      assertThat(NightlySeeds.aboveTheirCeilings(SimAttack.SIMULATION, coverage)).isEmpty();
      coverage.exempt("progress: a new excuse");
    }
    assertThat(NightlySeeds.aboveTheirCeilings(SimAttack.SIMULATION, coverage))
        .singleElement()
        .asString()
        .startsWith("progress: a new excuse");
  }

  @Test
  @Tag("slow")
  void aSuccessIsUnknownOnceItsResponseIsDropped() {
    SimOutcome outcome = SimRun.run(155_010_022, SimOptions.DRAWN);

    assertClean(outcome);
    assertThat(outcome.coverage().marks()).containsKey("period: success reported as unknown");
  }

  @Test
  @Tag("slow")
  void aTextIdRunsAgainOnceAFullStateHasForgottenIt() {
    SimOutcome outcome = SimRun.run(155_010_744, SimOptions.DRAWN);

    assertClean(outcome);
    assertThat(outcome.coverage().marks()).containsKey("sizes: forgotten text id runs again");
  }

  @Test
  @Tag("slow")
  void aFaultExplainsALostAttempt() {
    SimOutcome outcome = SimRun.run(155_010_010, SimOptions.DRAWN);

    assertClean(outcome);
    assertThat(outcome.coverage().exemptions())
        .containsKey("period: attempt lost by a fault or an administrator");
  }

  /** A cancellation names the id that a peer gave to an acquire, whose hold still lasts. */
  @Test
  @Tag("slow")
  void aFullStateEvictsTheGrantOfARequestWithoutAnId() {
    SimOutcome outcome = SimRun.run(5021, SimOptions.DRAWN);

    assertClean(outcome);
    assertThat(outcome.coverage().marks()).containsKey("sizes: response evicted from a full state");
  }

  @Test
  @Tag("slow")
  void aFullWindowExplainsAShortWaitThatWasNeverSent() {
    SimOutcome outcome = SimRun.run(157_000_081, SimOptions.DRAWN);

    assertClean(outcome);
    assertThat(outcome.coverage().exemptions())
        .containsKey("progress: bounded acquire delayed by a full window");
  }

  /** The leader commits one entry per round trip, and the ballast writes faster than that. */
  @Test
  @Tag("slow")
  void theBacklogOfASmallWindowNeedsNoExtraTime() {
    assertClean(SimRun.run(20_124, SimOptions.DRAWN));
  }

  /** One restored peer waits for the first commit, while another fetches the log slowly. */
  @Test
  @Tag("slow")
  void aMajorityThatCatchesUpGetsMoreTime() {
    SimOutcome outcome = SimRun.run(501_054, SimOptions.DRAWN);

    assertClean(outcome);
    assertThat(outcome.coverage().exemptions())
        .containsKey("liveness: peers that make progress get 5 s more");
  }

  /** An acquire fails on refused credentials while it is queued, and its thread asks again. */
  @Test
  @Tag("slow")
  void aWaitThatHasFailedWithAnUnknownOutcomeCausesNoDeadlock() {
    assertClean(SimRun.run(60_425, SimOptions.DRAWN));
  }

  @Test
  @Tag("slow")
  void aWaitInsideAHoldWithoutAWaiterHasALimit() {
    SimOutcome outcome = SimRun.run(155_010_338, SimOptions.DRAWN);

    assertClean(outcome);
    assertThat(outcome.coverage().exemptions())
        .containsKey("deadlock: the outer request named no waiter");
  }

  @Test
  @Tag("slow")
  void aWaitBehindAWithdrawalMissesARefusalOfItsCredentials() {
    assertClean(SimRun.run(88_000_154, SimOptions.DRAWN));
  }

  /** One peer refuses hundreds of different requests during a long outage. */
  @Test
  @Tag("slow")
  void aPeerForgetsTheRequestsThatItRefusedLongAgo() {
    assertClean(SimRun.run(8009, SimOptions.DRAWN));
  }

  /** All disks hang at a grant, and a wait of 211 ms cannot end in the log. */
  @Test
  @Tag("slow")
  void aDiskThatHasJustBegunToHangExplainsAnUnknownOutcome() {
    assertClean(SimRun.run(53_008_460_023L, SimOptions.DRAWN));
  }

  @Test
  @Tag("slow")
  void theNextSeedsFindNothingAndSomeHaveQuietPeriods() {
    Coverage coverage = new Coverage();
    for (long seed = 4; seed <= 10; seed++) {
      SimOutcome outcome = SimRun.run(seed, SimOptions.DRAWN);
      assertClean(outcome);
      coverage.add(outcome.coverage());
    }
    assertThat(coverage.marks()).containsKey("liveness: ten quiet seconds");
  }

  @ParameterizedTest
  @Tag("slow")
  @ValueSource(longs = {1, 2, 3})
  void applicationsGetLeasesAndFindNothing(long seed) {
    SimOutcome outcome = SimAttack.APPLICATIONS.run(seed, SimOptions.DRAWN);
    assertClean(outcome);
    assertThat(outcome.leases()).isPositive();
  }

  @Test
  @Tag("slow")
  void seedsUpgradeOldStoresAndTheLastRelease() {
    assertSeedsReach(
        SimOptions.DRAWN.withFaults(EnumSet.of(Fault.FORMER_VERSION)).withFaultMillis(6_000L),
        List.of(
            "probe: retry of a grant from level 0",
            "probe: retry of a grant from level 5",
            "probe: retry of a grant from level 9",
            "protocol: upgrade from level 10"));
  }

  @Test
  @Tag("slow")
  @Tag("nightly")
  void noSeedFindsAnythingAndTogetherTheyReachTheRarePaths() {
    Coverage seedsByPath = new Coverage();
    Coverage coverage =
        NightlySeeds.run(
            SimAttack.SIMULATION, it -> it.coverage().marks().keySet().forEach(seedsByPath::mark));
    assertThat(timersBelowTheirRates(seedsByPath)).isEmpty();
    // Too few drawn seeds have a large state to be sure that a peer loads one.
    SimOptions large =
        SimOptions.DRAWN.withFaults(EnumSet.of(Fault.LARGE_STATE, Fault.AT_SNAPSHOT, Fault.KILL));
    for (long seed = 1; seed <= 4; seed++) {
      SimOutcome outcome = SimRun.run(seed, large);
      assertClean(outcome);
      coverage.add(outcome.coverage());
    }
    assertThat(coverage.marks())
        .containsKeys(
            "aimed: bootstrap",
            "aimed: deposed leader returns",
            "aimed: founder starts late",
            "aimed: snapshot installed",
            "aimed: snapshot sent",
            "aimed: snapshot written",
            "aimed: store lost after a vote",
            "aimed: transfer to a peer that does not hear",
            "backup: from a follower",
            "cached: early recall",
            "cached: exclusive reuse",
            "cached: holder disconnected before its recall",
            "cached: idle lock taken by a try",
            "cached: idle lock taken by a wait",
            "cached: recall",
            "cached: revoked while in use",
            "cached: shared reuse",
            "client: acquire of unknown outcome",
            "client: attempt arrives after its retry was refused",
            "client: closed",
            "client: credentials refused",
            "client: cut off at its grant",
            "client: grant reported late",
            "client: hold ended before its client heard of it",
            "client: keep-alive of a holder answered late",
            "client: lock set granted",
            "client: revoked without the permission to read",
            "client: session lost",
            "client: session recovered",
            "client: waits at a follower whose disk hangs",
            "deadlock: refused by the log",
            "disk: damaged copy refused",
            "disk: read error at a start",
            "disk: degraded peer",
            "disk: entries read back for a slow peer",
            "disk: large record",
            "disk: power cut inside a commit",
            "disk: unsynced writes lost",
            "lease: end set by its holder",
            "lease: ended by the log",
            "lease: lost as HOLD_EXPIRED",
            "lease: lost as REVOKED",
            "lease: lost as SESSION_ENDED",
            "limit: waitsPerSession refused",
            "liveness: peer serves after the faults",
            "liveness: ten quiet seconds",
            "log: conflicting tail truncated",
            "membership: change rolled back",
            "membership: joint configuration entered",
            "membership: joint configuration left",
            "membership: leader that votes no more stepped down",
            "membership: learner promoted",
            "membership: new leader inherits a joint configuration",
            "membership: peer removed",
            "membership: staged peer promoted",
            "membership: voters 1",
            "membership: voters 6",
            "move: addresses overridden",
            "move: command first",
            "move: crash while the entry is replicated",
            "move: restart first",
            "multi-lock: overtaken",
            "pause: peer noticed that it stood still",
            "period: further attempt",
            "period: record restored from a backup",
            "period: refused as ahead",
            "period: reset",
            "period: run lost",
            "period: standby done",
            "period: standby out of attempts",
            "period: standby superseded",
            "period: start confirmed",
            "period: success confirmed",
            "period: success reported as unknown",
            "period: success reported as unrecorded",
            "period: told running",
            "period: unconfirmed grant ended without a release",
            "period: unseen grant given back",
            "probe: a job holds a lock in a client's session",
            "probe: session with an unheard grant not renewed",
            "progress: call of a steady client",
            "protocol: deadlock",
            "protocol: forbidden",
            "protocol: granted-all",
            "protocol: in-use",
            "protocol: kind-mismatch",
            "protocol: limit-mismatch",
            "protocol: published",
            "protocol: resized",
            "protocol: wait-cancelled",
            "read: several peers believe that they lead",
            "resize: oversized wait cancelled",
            "restore: grant to a client",
            "restore: kept lock freed",
            "restore: more than 1,000 sessions ended",
            "retry: grant outlives its window",
            "retry: refused as too old",
            "retry: replayed",
            "share: holdersPerLock refused",
            "share: locks refused",
            "share: sessions refused",
            "share: waitersPerLock refused",
            "sizes: full batch of expiries",
            "sizes: full batch of timed holds",
            "sizes: more open requests than the window",
            "sizes: refused by a full state",
            "sizes: response evicted from a full state",
            "sizes: sessions adopted in slices",
            "sizes: snapshot restored in slices",
            "sizes: timers read in slices",
            "snapshot: installed from the leader",
            "snapshot: sender crashed in a transfer",
            "snapshot: several production chunks loaded",
            "stop: drained",
            "stop: timed out",
            "succession: backup restored again",
            "succession: cluster from empty disks",
            "succession: lease outlives its cluster",
            "succession: operator waits for leases",
            "succession: restore of a restore",
            "succession: watch reset",
            "timed end: after several elections",
            "timed end: bounded wait",
            "timed end: kept lock",
            "timed end: longest hold",
            "transfer: campaign on the leader's request",
            "transfer: handed over",
            "watch: complete at the end",
            "watch: events lost and told so",
            "watch: from an index of the past",
            "work: cancelled while it runs",
            "work: covered",
            "work: deadlock reported",
            "work: keeps its lock in a closing client",
            "work: loss reported");
  }

  @Test
  @Tag("slow")
  void healingIsAttackedOnOneTwoAndAllPeersAndAtEachStep() {
    assertSeedsReach(
        SimOptions.DRAWN.withFaults(EnumSet.of(Fault.HEALING)),
        List.of(
            "healing: all peers count again",
            "healing: completed after a crash",
            "healing: copy replaced",
            "healing: crash at step catching up",
            "healing: crash at step empty",
            "healing: crash at step learning",
            "healing: crash at step setting aside",
            "healing: crash at step waiting",
            "healing: damage on all peers",
            "healing: damage on several peers",
            "healing: damage while another peer is down",
            "healing: files replaced from memory",
            "healing: given up",
            "healing: waited"));
  }

  /** Runs seeds with two clients, until they have reached all paths. */
  private static void assertSeedsReach(SimOptions options, List<String> paths) {
    Coverage coverage = new Coverage();
    for (long seed = 7; seed <= 100 && !coverage.marks().keySet().containsAll(paths); seed++) {
      SimOutcome outcome = SimRun.run(seed, options.withClients(2));
      assertClean(outcome);
      coverage.add(outcome.coverage());
    }
    assertThat(coverage.marks().keySet()).containsAll(paths);
  }

  private static List<String> timersBelowTheirRates(Coverage seedsByPath) {
    List<String> tooRare = new ArrayList<>();
    for (List<String> row : NightlySeeds.rows("/timer-rates.txt")) {
      String path = row.get(1);
      long needed = Long.parseLong(row.get(0)) * NightlySeeds.SEEDS / 1_000;
      long reached = seedsByPath.marks().getOrDefault(path, 0L);
      if (reached < needed) {
        tooRare.add("%s: %d seeds instead of %d".formatted(path, reached, needed));
      }
    }
    return tooRare;
  }

  private static void assertClean(SimOutcome outcome) {
    assertThat(outcome.violation())
        .as("%s", SimFailure.replay(outcome.seed(), outcome.options()))
        .isNull();
    assertThat(outcome.undecided()).as("seed %d undecided", outcome.seed()).isFalse();
  }
}
