package io.holdfast.chaos.run;

import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.hold.Scene;
import io.holdfast.chaos.hold.Scenes;
import io.holdfast.chaos.nemesis.Aim;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.NemesisException;
import io.holdfast.chaos.nemesis.Partition;
import io.holdfast.chaos.nemesis.Reservations;
import io.holdfast.chaos.nemesis.Scope;
import io.holdfast.chaos.plan.FaultPlan.Planned;
import io.holdfast.chaos.plan.RunSettings;
import io.holdfast.chaos.plan.Schedule;
import io.holdfast.chaos.report.Captions;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.report.RunRecord.Exposure;
import io.holdfast.chaos.report.RunRecord.LeaderChange;
import io.holdfast.chaos.report.ShapeCounts;
import io.holdfast.chaos.workload.Problems;
import io.holdfast.chaos.workload.WorkloadContext;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Decides when a run plays scenes, and counts them. */
final class SceneDirector {
  /** A driver's call may never return. */
  private static final long FINISH_MILLIS_MAX = 10_000;

  /** For the peers to respond before a scene, and for a successor to serve in it. */
  private static final long STEP_MILLIS_MAX = 10_000;

  /** The writes before a fault go on for a random time up to this. */
  private static final long WRITE_MICROS_MAX = 20_000;

  /** For the messages in flight to reach the old leader, before its links change. */
  private static final long ARRIVAL_MILLIS = 30;

  /** While no played scene has been answered, this many are tried even if the time is up. */
  private static final int TRIES_MAX = 3;

  private final Episode.Stage stage;
  private final RunClock clock;
  private final Scenes scenes;
  private final boolean isPinned;
  private CompletableFuture<Void> rehearsal = CompletableFuture.completedFuture(null);
  private int playedQuietly;
  private boolean isHalted;

  SceneDirector(RunSettings settings, Episode.Stage stage, RunClock clock, Problems problems) {
    this.clock = clock;
    this.isPinned = settings.driver().staysAtOnePeer();
    this.scenes =
        new Scenes(
            new WorkloadContext(
                clock.environment(), clock.recorder(), settings.load(), Scenes.PREFIX, problems),
            clock.environment()::newPinned);
    this.stage = stage;
  }

  private boolean mayPlay() {
    return isPinned && clock.recorder().usesLocks();
  }

  /**
   * Prepares a scene without a fault. That loads the driver's code, and shows whether each peer
   * serves its clients.
   */
  synchronized void rehearse() {
    if (mayPlay() && rehearsal.isDone()) {
      Scene scene = scenes.open(1);
      scene.faultEnded();
      rehearsal = scene.closed();
    }
  }

  /**
   * The scene for a fault while the workloads run; empty until a rehearsal has succeeded. For any
   * thread.
   *
   * @param leaders as observed so far; asking the peers would delay the fault
   */
  Optional<Scene> open(List<LeaderChange> leaders) {
    if (!scenes.isPossible()) {
      rehearse();
      return Optional.empty();
    }
    Optional<Integer> leader =
        leaders.stream().reduce((earlier, later) -> later).map(LeaderChange::peer);
    return Optional.of(scenes.open(scenes.presumedLeader(leader)));
  }

  /** Plays the scenes without traffic. Call it when the workloads have ended. */
  void finish(List<Planned> planned, List<Nemesis> nemeses) throws InterruptedException {
    boolean unused = clock.await(scenes::finish, FINISH_MILLIS_MAX);
    for (Planned time : mayPlay() ? planned : List.<Planned>of()) {
      Nemesis nemesis =
          nemeses.stream().filter(it -> it.name().equals(time.nemesis())).findFirst().orElseThrow();
      playQuietly(time, nemesis);
      if (!scenes.isPossible() || isHalted) {
        break;
      }
    }
    unused = clock.await(scenes::finish, FINISH_MILLIS_MAX);
  }

  Optional<String> noneWhy() {
    String why = isPinned ? "not every peer served its own client" : Schedule.NOT_PINNED;
    return scenes.isPossible() ? Optional.empty() : Optional.of(why);
  }

  Fact fact() {
    String count =
        "%d played, %d of them without other traffic".formatted(scenes.played(), playedQuietly);
    return new Fact(RunRecord.SCENES, noneWhy().map(why -> "none, because " + why).orElse(count));
  }

  /**
   * Deposes the leader again and again while no workload runs, each time with a {@link Scene}.
   * Other requests would hide a peer that is wrong only about the first one that it gets.
   *
   * <p>Each injection lasts until its scene has been played, so the time limits the number of
   * scenes. The record of the run has all injections of one planned entry as one fault.
   */
  private void playQuietly(Planned planned, Nemesis nemesis) throws InterruptedException {
    SplittableRandom random = new SplittableRandom(planned.seed());
    long endMillis = clock.nowMillis() + planned.lastsMillis();
    Deque<Deposal> made = new ArrayDeque<>();
    int playedBefore = playedQuietly;
    boolean isAimed = true;
    boolean isAnswered = false;
    stage.say(nemesis.name() + " (scenes): the workloads have ended");
    while (made.isEmpty() || made.getLast().error == null) {
      Optional<Integer> known = stage.cluster().leader();
      int leader = scenes.presumedLeader(known);
      Scene scene = scenes.open(leader);
      try {
        boolean mayEnd = playedQuietly == playedBefore || isAnswered || made.size() >= TRIES_MAX;
        // The last preparation shows that the cluster has recovered.
        if (!await(scene.prepared()) || (clock.nowMillis() >= endMillis && mayEnd)) {
          break;
        }
        isAimed &= known.isPresent();
        Reservations peers = new Reservations(stage.cluster().peers(), false);
        var choices = peers.reserve(nemesis.scope(), random.nextLong(), () -> {});
        choices.aimAt(new Aim(List.of(leader), leader));
        made.add(new Deposal(nemesis, leader, scene, random.nextLong(WRITE_MICROS_MAX)));
        made.getLast().injectAndHeal(choices);
      } finally {
        scene.faultEnded();
      }
      if (scene.played().getNow(false)) {
        // Its repeated requests would be other traffic in the next scene.
        isAnswered |= await(scene.answered());
      }
    }
    if (!made.isEmpty()) {
      record(planned, made, isAimed ? "the leader" : "one peer", playedQuietly - playedBefore);
    }
  }

  private void record(Planned planned, Deque<Deposal> made, String whom, int granted) {
    String what =
        "hit %s %s without other traffic".formatted(whom, Captions.count(made.size(), "time"));
    String seen = "another peer granted a lock during " + granted + " of them";
    stage.say(planned.nemesis() + " ended; " + what + "; " + seen);
    String verified = made.getLast().error == null ? seen : null;
    Exposure hit =
        new Exposure(null, null, granted == 0 ? "no other peer granted a lock during it" : null);
    long from = made.getFirst().startMillis;
    stage.made().add(made.getLast().fault(planned, from, what, verified, hit, ShapeCounts.SCENES));
  }

  /** A fault of the leader that lasts until its scene has been played. */
  private final class Deposal extends Episode {
    private final int leader;
    private final Scene scene;
    private final long writeMicros;
    private boolean isSeen;

    Deposal(Nemesis nemesis, int leader, Scene scene, long writeMicros) {
      super(SceneDirector.this.stage, nemesis);
      this.leader = leader;
      this.scene = scene;
      this.writeMicros = writeMicros;
    }

    /**
     * A partition begins with the messages from the leader. A write that it has already sent can
     * then commit, and be acknowledged, although no other peer hears of the commit.
     */
    @Override
    void beforeInjection() throws IOException, InterruptedException {
      startMillis = nowMillis();
      clock.recorder().mark("nemesis", nemesis.name() + "-start", null);
      scene.faultBegins();
      TimeUnit.MICROSECONDS.sleep(writeMicros);
      if (nemesis.scope() == Scope.LINKS) {
        cluster.links().cut(Partition.oneWay(leader, "the leader", cluster.peers(), false).cuts());
        scene.faultIsInPlace();
        TimeUnit.MILLISECONDS.sleep(ARRIVAL_MILLIS);
      }
    }

    @Override
    void whileInPlace(Nemesis.Injection injection, List<Integer> targets)
        throws IOException, InterruptedException {
      scene.faultIsInPlace();
      boolean unused = await(scene.played());
      TimeUnit.MILLISECONDS.sleep(ARRIVAL_MILLIS);
      try {
        String unusedHow = injection.verify();
        isSeen = true;
      } catch (NemesisException unseen) {
        // A short cut may lose no message. That is no failure, but it does not count.
      }
    }

    @Override
    boolean isRepeated() {
      return true;
    }

    @Override
    void afterHealing(@Nullable String harmlessWhy) {
      clock.recorder().mark("nemesis", nemesis.name() + "-stop", null);
      playedQuietly +=
          isSeen && error == null && voidWhy == null && scene.played().getNow(false) ? 1 : 0;
      isHalted = hasLostPeer;
    }
  }

  private boolean await(CompletableFuture<Boolean> step) throws InterruptedException {
    return clock.await(() -> step.thenRun(() -> {}), STEP_MILLIS_MAX) && step.join();
  }
}
