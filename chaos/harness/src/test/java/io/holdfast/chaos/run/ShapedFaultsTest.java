package io.holdfast.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.cluster.Links;
import io.holdfast.chaos.cluster.PeerStatus;
import io.holdfast.chaos.driver.Expiry;
import io.holdfast.chaos.history.Recorder;
import io.holdfast.chaos.hold.Holds;
import io.holdfast.chaos.nemesis.Aim;
import io.holdfast.chaos.nemesis.CommonNemeses;
import io.holdfast.chaos.nemesis.Readiness;
import io.holdfast.chaos.nemesis.Shape;
import io.holdfast.chaos.plan.Draft;
import io.holdfast.chaos.plan.FaultPlan;
import io.holdfast.chaos.plan.FaultPlan.Planned;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.workload.Leases;
import io.holdfast.chaos.workload.Overdue;
import java.io.IOException;
import java.io.Writer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Faults of a millisecond, on peers that elect the next one as soon as their leader is hit. */
@Timeout(60)
class ShapedFaultsTest {
  private final long origin = System.nanoTime();
  private final AtomicLong skippedNanos = new AtomicLong();
  private final List<String> events = new CopyOnWriteArrayList<>();
  private final Peers cluster = new Peers();
  private final Recovery recovery = new FakeGrants(() -> now() / 1_000_000).recovery(cluster);

  private final Leases leases = new Leases(Duration.ofSeconds(3), Expiry.PROMPT);
  private final List<String> waits = new CopyOnWriteArrayList<>();

  private List<Long> roundsMillis = List.of();
  private String skipsAt = "waiting for";
  private long limitMillis = Long.MAX_VALUE;
  private RunBudget budget = RunBudget.UNLIMITED;
  private boolean isDrawn;

  /** Lets the clients give up the lock that a fault waits for. */
  private void hear(String line) {
    if (line.contains(skipsAt)) {
      waits.add(line);
      skippedNanos.addAndGet(Duration.ofHours(2).toNanos());
    }
  }

  private long now() {
    return System.nanoTime() - origin + skippedNanos.get();
  }

  private List<RunRecord.Fault> run(Planned... faults) throws IOException, InterruptedException {
    Recorder recorder = new Recorder(Writer.nullWriter(), this::now);
    RecoveryWatch watch = new RecoveryWatch(recovery, failure -> {});
    try (watch;
        FaultDriver driver =
            new FaultDriver(
                cluster,
                recorder,
                new Spans(),
                recovery,
                this::now,
                Progress.to(this::hear),
                FaultDriver.RECOVERY_MILLIS_MAX)) {
      driver.watch(List.of(leases), true);
      FaultPlan plan = new FaultPlan(List.of(faults));
      driver.limit(new Draft(plan, roundsMillis), limitMillis);
      driver.keepTo(new Deadline(budget, () -> now() / 1_000_000));
      driver.start(plan, CommonNemeses.all(), isDrawn);
      assertThat(
              Readiness.catchMoment(
                  Duration.ofMinutes(1), () -> Optional.of(driver).filter(FaultDriver::isDone)))
          .isPresent();
      return driver.made();
    }
  }

  private static Planned fault(String nemesis, long atMillis, Shape shape, boolean follows) {
    return new Planned(nemesis, atMillis, 1, 7 + atMillis, 0, shape, follows, false);
  }

  @Test
  void secondFaultHitsTheSamePeerBeforeItIsReadyAndSharesTheHold() throws Exception {
    cluster.probesUntilReady = Integer.MAX_VALUE;

    List<RunRecord.Fault> made =
        run(fault("kill", 0, Shape.SAME_PEER, false), fault("pause", 2, Shape.SAME_PEER, true));

    String peer = events.get(1).substring("kill ".length());
    assertThat(events)
        .containsExactly(
            "join", "kill " + peer, "start " + peer, "pause " + peer, "start " + peer, "end");
    assertThat(made).map(RunRecord.Fault::shape).containsExactly("first-of-pair", "same-peer");
    assertThat(made).allMatch(it -> it.error() == null && "1".equals(it.exposure().hold()));
  }

  @Test
  void roundThatHasBegunIsCompletedButNoneBeginsAfterTheTimeLimit() throws Exception {
    limitMillis = Duration.ofHours(1).toMillis();
    roundsMillis = List.of(2L, 6L);
    skipsAt = "pause (brief)";

    List<RunRecord.Fault> made =
        run(
            fault("kill", 0, Shape.BRIEF, false),
            fault("pause", 2, Shape.BRIEF, false),
            fault("kill", 4, Shape.BRIEF, false),
            fault("kill", 6, Shape.SAME_PEER, false),
            fault("kill", 8, Shape.SAME_PEER, true));

    assertThat(made).map(RunRecord.Fault::seed).containsExactly(7L, 9L, 11L);
  }

  @Test
  void afterItsBudgetADrawnPlanInjectsOnlyTheFirstFaultOfEachKind() throws Exception {
    assertThat(seedsAfterTheBudget(true, Duration.ofHours(1))).containsExactly(7L, 11L);
  }

  @Test
  void noFaultExtendsARunBeyondItsStatedDuration() throws Exception {
    assertThat(seedsAfterTheBudget(true, Duration.ZERO)).isEmpty();
  }

  @Test
  void faultThatCouldNotEndWithinTheBudgetIsLeftOut() throws Exception {
    isDrawn = true;
    budget = new RunBudget(0, -1, 600_000, Long.MAX_VALUE, 0, 0);
    Planned endless = new Planned("kill", 2, 600_000, 1, 0, Shape.LONG, false, false);

    assertThat(run(fault("kill", 0, Shape.BRIEF, false), endless)).hasSize(1);
  }

  @Test
  void replayLeavesOutNoFaultForItsBudget() throws Exception {
    assertThat(seedsAfterTheBudget(false, Duration.ZERO)).containsExactly(7L, 9L, 11L);
  }

  private List<Long> seedsAfterTheBudget(boolean drawn, Duration extensions) throws Exception {
    isDrawn = drawn;
    budget = new RunBudget(0, -1, -1, Long.MAX_VALUE, extensions.toMillis(), 0);
    return run(
            fault("kill", 0, Shape.BRIEF, false),
            fault("kill", 2, Shape.BRIEF, false),
            fault("pause", 4, Shape.BRIEF, false))
        .stream()
        .map(RunRecord.Fault::seed)
        .toList();
  }

  @Test
  void secondFaultHitsTheSuccessorOfTheLeader() throws Exception {
    List<RunRecord.Fault> made =
        run(
            fault("kill", 0, Shape.NEW_LEADER, false),
            fault("partition", 2, Shape.NEW_LEADER, true));

    assertThat(made)
        .map(RunRecord.Fault::description)
        .containsExactly("killed peer 2 (the leader)", "cut peer 3 (the leader) off");
    assertThat(made.get(1).shape()).isEqualTo("new-leader");
  }

  @Test
  void pairThatKnowsNoNewLeaderIsNotReportedAsHavingMetOne() {
    cluster.leader = 0;
    Planned second = fault("kill", 2, Shape.NEW_LEADER, true);

    Optional<Aim> aim = Aims.of(cluster, second, Optional.of(new Aim(List.of(2), 0)));

    assertThat(aim.orElseThrow().peers()).hasSize(1).doesNotContain(2);
    assertThat(Aims.shapeOf(second, aim, true)).isEqualTo("other-peer");
  }

  @Test
  void allPeersAreKilledAtOnceAndTheNextFaultWaitsUntilTheyAreReady() throws Exception {
    cluster.together = new Phaser(3);
    cluster.probesUntilReady = 3;

    List<RunRecord.Fault> made =
        run(
            fault("kill", 0, Shape.ALL_PEERS, false),
            fault("partition", 2, Shape.ALL_PEERS, false));

    assertThat(made)
        .map(RunRecord.Fault::description)
        .containsExactly("killed peers 1, 2, 3 (all)", "cut every peer off");
    assertThat(events).contains("cut 6 links, ready: true");
  }

  @Test
  void killAllIsSimultaneousInAnyShapeButKeepsItsOrderInAPlanWithoutShapes() throws Exception {
    run(new Planned("kill-all", 0, 1, 7, 0));
    assertThat(events)
        .containsSequence("kill 1", "kill 2", "kill 3", "start 1", "start 2", "start 3");

    cluster.together = new Phaser(3);

    assertThat(run(fault("kill-all", 0, Shape.BRIEF, false)))
        .map(RunRecord.Fault::description)
        .containsExactly("killed peers 1, 2, 3 (all)");
  }

  @Test
  void onlyAPlanWithShapesWaitsForAnOverdueLockAndNamesIt() throws Exception {
    Overdue.ask(leases, "w/stuck", now(), Duration.ofHours(1));
    skippedNanos.addAndGet(Duration.ofSeconds(7).toNanos());

    assertThat(run(new Planned("pause", 0, 1, 7, 0))).hasSize(1);
    assertThat(waits).isEmpty();

    assertThat(run(fault("pause", 0, Shape.BRIEF, false))).hasSize(1);
    assertThat(waits).singleElement().asString().endsWith("waiting for the overdue lock w/stuck");
  }

  @Test
  @Tag("slow")
  void briefCutThatLosesNothingDoesNotCountAndOnlyALongerOneFails() throws Exception {
    cluster.lost = 0;

    List<RunRecord.Fault> made =
        run(fault("partition", 0, Shape.BRIEF, false), fault("partition", 2, Shape.SPACED, false));

    assertThat(made.get(0).error()).isNull();
    assertThat(made.get(0).exposure().harmlessWhy()).contains("its effect was not seen");
    assertThat(made.get(1).error()).contains("no message was lost");
  }

  @Test
  void cutThatWasNotHealedIsTriedAgainAndIsNotHeldAgainstTheService() throws Exception {
    cluster.refusesHeal.set(true);

    List<RunRecord.Fault> made = run(fault("partition", 0, Shape.ALL_PEERS, false));

    assertThat(made.get(0).error()).isEqualTo("it could not be healed: no shell");
    assertThat(cluster.isCut).isFalse();
    assertThat(failureOfAPeerThatIsNeverReady())
        .isEqualTo(
            new Recovery.Failure(
                "the cluster did not recover, but the harness may have failed to undo partition",
                Optional.empty()));
  }

  @Test
  void cutThatCannotBeHealedStopsTheRunWithoutAViolation() throws Exception {
    cluster.refusesEveryHeal = true;

    run(fault("partition", 0, Shape.ALL_PEERS, false));

    assertThat(recovery.check())
        .contains(
            new Recovery.Failure(
                "the harness could not undo partition: the links could not be healed: no shell",
                Optional.empty()));
  }

  @Test
  void faultStaysOnRecordIfTheRunStopsWhileItIsHealed() throws Exception {
    cluster.isStoppedInHeal = true;

    assertThat(run(fault("partition", 0, Shape.ALL_PEERS, false)))
        .map(RunRecord.Fault::error)
        .containsExactly("the run stopped while it was being healed");
  }

  @Test
  void cutThatWasHealedExcusesNothing() throws Exception {
    run(fault("partition", 0, Shape.ALL_PEERS, false));

    assertThat(failureOfAPeerThatIsNeverReady().violation()).isPresent();
  }

  private Recovery.Failure failureOfAPeerThatIsNeverReady() throws Exception {
    cluster.probesLeft.put(1, Integer.MAX_VALUE);
    recovery.demand();
    return Readiness.catchMoment(
            Duration.ofMinutes(1),
            () -> {
              skippedNanos.addAndGet(Duration.ofSeconds(25).toNanos());
              return recovery.check();
            })
        .orElseThrow();
  }

  @Test
  void faultDoesNotFailBecauseItsOwnServerHasExited() throws Exception {
    cluster.refuses = true;
    Planned ofLeader = fault("pause", 0, Shape.NEW_LEADER, false);
    recovery.exits().add(1, 0, now() / 1_000_000, "it exited", "");
    assertThat(run(ofLeader).get(0).error()).isEqualTo("no process");
    recovery.exits().add(cluster.leader, 0, now() / 1_000_000, "it exited", "");

    RunRecord.Fault made = run(ofLeader).get(0);

    assertThat(made.error()).isNull();
    assertThat(made.exposure().harmlessWhy()).contains("a server had ended by itself");
  }

  @Test
  void timeInPlaceLeavesOutASlowInjection() throws Exception {
    cluster.pauseTakes = Duration.ofSeconds(70);

    RunRecord.Fault made = run(fault("pause", 0, Shape.BRIEF, false)).get(0);

    assertThat(made.stopMillis() - made.startMillis()).isGreaterThanOrEqualTo(70_000);
    assertThat(made.exposure().inPlaceMillis()).isLessThan(70_000);
  }

  private final class Peers extends FakeCluster implements Links {
    private final Map<Integer, Integer> probesLeft = new ConcurrentHashMap<>();
    private volatile int leader = 2;
    private volatile int probesUntilReady;
    private volatile long lost = 1;
    private volatile boolean refuses;
    private volatile boolean isCut;
    private volatile Duration pauseTakes = Duration.ZERO;
    private final AtomicBoolean refusesHeal = new AtomicBoolean();
    private volatile boolean refusesEveryHeal;
    private volatile boolean isStoppedInHeal;

    /** Each kill waits until so many have begun. */
    private volatile Phaser together = new Phaser(1);

    Peers() {
      super(3);
    }

    @Override
    public void kill(int peer) {
      together.arriveAndAwaitAdvance();
      events.add("kill " + peer);
      super.kill(peer);
      leader = leader == peer ? peer % 3 + 1 : leader;
    }

    @Override
    public void pause(int peer) throws IOException {
      if (refuses) {
        throw new IOException("no process");
      }
      events.add("pause " + peer);
      skippedNanos.addAndGet(pauseTakes.toNanos());
      super.pause(peer);
    }

    @Override
    public void start(int peer) {
      events.add("start " + peer);
      probesLeft.put(peer, probesUntilReady);
      super.start(peer);
    }

    @Override
    public boolean isReady(int peer) {
      return probesLeft.merge(peer, -1, Integer::sum) < 0 && super.isReady(peer);
    }

    @Override
    public Optional<PeerStatus> status(int peer) {
      return Optional.of(
          new PeerStatus(peer, peer == leader ? "leader" : "follower", 0, null, 0, 0, null));
    }

    @Override
    public void cut(Set<Link> oneWay) {
      isCut = true;
      events.add(
          "cut " + oneWay.size() + " links, ready: " + peers().stream().allMatch(this::isReady));
    }

    @Override
    public long lost(int peer) {
      return lost;
    }

    @Override
    public Optional<String> unsupportedWhy() {
      return Optional.empty();
    }

    @Override
    public void heal() throws IOException, InterruptedException {
      if (isStoppedInHeal) {
        throw new InterruptedException();
      }
      if (refusesEveryHeal || refusesHeal.getAndSet(false)) {
        throw new IOException("no shell");
      }
      isCut = false;
    }

    @Override
    public Links links() {
      return this;
    }
  }

  private final class Spans implements Holds {
    private int joined;

    @Override
    public boolean prepare(Optional<String> endsHoldsWhy) {
      return true;
    }

    @Override
    public Optional<Span> join(Optional<String> endsHoldsWhy, boolean late) {
      events.add("join");
      return Optional.of(new Span(Integer.toString(++joined), null, () -> events.add("end")));
    }

    @Override
    public boolean isSettled() {
      return true;
    }
  }
}
