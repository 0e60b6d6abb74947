package io.holdfast.chaos.run;

import io.holdfast.chaos.clients.Daemons;
import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.history.StoredNames;
import io.holdfast.chaos.history.UnplayedScene;
import io.holdfast.chaos.hold.Scene;
import io.holdfast.chaos.hold.Scenes;
import io.holdfast.chaos.nemesis.Aim;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.NemesisException;
import io.holdfast.chaos.nemesis.Partition;
import io.holdfast.chaos.nemesis.Reservations;
import io.holdfast.chaos.nemesis.Scope;
import io.holdfast.chaos.plan.FaultPlan.Planned;
import io.holdfast.chaos.plan.Outlasting;
import io.holdfast.chaos.plan.RunSettings;
import io.holdfast.chaos.plan.Schedule;
import io.holdfast.chaos.report.Captions;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.report.RunRecord.Exposure;
import io.holdfast.chaos.report.RunRecord.LeaderChange;
import io.holdfast.chaos.workload.Problems;
import io.holdfast.chaos.workload.WorkloadContext;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a run plays scenes, and counts them.
 *
 * <p>Each scene without other traffic waits for a successor for up to 10 s, or long enough to
 * outlast the service's failure detection. If the old leader answers in none, up to three of each
 * kind are played.
 *
 * <p>A resumed leader usually hears of its successor before it answers a client, which hides a
 * stale read. So in a run that also has partitions, the first and every second of these pauses ends
 * while the leader is cut off. It receives nothing from the other peers from the start of the pause
 * until up to 1 s after it.
 */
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
  static final int TRIES_MAX = 3;

  /** For a resumed leader to answer before it hears of its successor. A correct one never does. */
  private static final long CUT_OFF_MILLIS_MAX = 1_000;

  private final Episode.Stage stage;
  private final long successorMillisMax;
  private final RunClock clock;
  private final Scenes scenes;
  private final boolean isPinned;
  private final boolean isOnHosts;
  private CompletableFuture<Void> rehearsal = CompletableFuture.completedFuture(null);
  private int playedQuietly;
  private boolean isHalted;
  private boolean wasAnyCutOff;
  private String notCutOffWhy = "the cluster was not ready for it";

  SceneDirector(RunSettings settings, Episode.Stage stage, RunClock clock, Problems problems) {
    this.clock = clock;
    this.isOnHosts = settings.isOnHosts();
    this.successorMillisMax = Outlasting.millis(settings).orElse(STEP_MILLIS_MAX);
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
    Optional<Nemesis> partition = named("partition", nemeses);
    for (Planned time : mayPlay() ? planned : List.<Planned>of()) {
      Optional<Nemesis> cut = partition.filter(any -> isPause(time));
      boolean isSingle = cut.isPresent() && planned.size() == 1;
      playQuietly(time, named(time.nemesis(), nemeses).orElseThrow(), cut, isSingle);
      if (!scenes.isPossible() || isHalted) {
        break;
      }
    }
    if (partition.isPresent()
        && planned.stream().anyMatch(SceneDirector::isPause)
        && !wasAnyCutOff) {
      new UnplayedScene(UnplayedScene.RESUMED_LEADER, noneWhy().orElse(notCutOffWhy))
          .record(clock.recorder());
    }
    unused = clock.await(scenes::finish, FINISH_MILLIS_MAX);
  }

  private static boolean isPause(Planned planned) {
    return planned.nemesis().equals("pause");
  }

  private static Optional<Nemesis> named(String name, List<Nemesis> nemeses) {
    return nemeses.stream().filter(it -> it.name().equals(name)).findFirst();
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
   *
   * @param cut the partition inside which every second injection ends, beginning with the first
   * @param isSingle whether there is one injection, whatever the time
   */
  private void playQuietly(
      Planned planned, Nemesis nemesis, Optional<Nemesis> cut, boolean isSingle)
      throws InterruptedException {
    SplittableRandom random = new SplittableRandom(planned.seed());
    long endMillis = clock.nowMillis() + planned.lastsMillis();
    Deque<Deposal> made = new ArrayDeque<>();
    int playedBefore = playedQuietly;
    boolean isAimed = true;
    boolean isAnswered = false;
    stage.say(nemesis.name() + " (scenes): the workloads have ended");
    while (made.isEmpty() || (made.getLast().error == null && !isHalted)) {
      Optional<Integer> known = stage.cluster().leader();
      int leader = scenes.presumedLeader(known);
      Scene scene = scenes.open(leader);
      try {
        boolean mayEnd = playedQuietly == playedBefore || isAnswered || made.size() >= TRIES_MAX;
        // The last preparation shows that the cluster has recovered.
        if (!await(scene.prepared())
            || (!made.isEmpty() && (isSingle || (clock.nowMillis() >= endMillis && mayEnd)))) {
          break;
        }
        isAimed &= known.isPresent();
        Reservations peers = new Reservations(stage.cluster().peers(), false);
        var choices = peers.reserve(nemesis.scope(), random.nextLong(), () -> {});
        choices.aimAt(new Aim(List.of(leader), leader));
        Optional<Nemesis> around = cut.filter(any -> made.size() % 2 == 0);
        made.add(new Deposal(nemesis, around, leader, scene, random.nextLong(WRITE_MICROS_MAX)));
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
    long cutOff = made.stream().filter(it -> it.wasCutOff).count();
    what +=
        cutOff == 0
            ? ""
            : ", and resumed it " + Captions.count(cutOff, "time") + " while it was cut off";
    wasAnyCutOff |= cutOff > 0;
    String seen = "another peer granted a lock during " + granted + " of them";
    stage.say(planned.nemesis() + " ended; " + what + "; " + seen);
    String verified = made.getLast().error == null ? seen : null;
    String harmlessWhy = granted == 0 ? "no other peer granted a lock during it" : null;
    long longestMillis = made.stream().mapToLong(it -> it.inPlaceMillis).max().orElseThrow();
    Exposure hit = new Exposure(null, null, harmlessWhy, longestMillis);
    long from = made.getFirst().startMillis;
    stage.made().add(made.getLast().fault(planned, from, what, verified, hit, StoredNames.SCENES));
  }

  /** A fault of the leader that lasts until its scene has been played. */
  private final class Deposal extends Episode {
    private final int leader;
    private final Scene scene;
    private final long writeMicros;
    private final Optional<Nemesis> cut;
    private ServerExits.@Nullable Window cutWindow;
    private CompletableFuture<Optional<Exception>> cutting =
        CompletableFuture.completedFuture(Optional.empty());
    private boolean wasCutOff;
    private boolean isSeen;

    Deposal(Nemesis nemesis, Optional<Nemesis> cut, int leader, Scene scene, long writeMicros) {
      super(SceneDirector.this.stage, nemesis);
      this.cut = cut;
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
      if (cut.isPresent()) {
        cutWindow = stage.recovery().exits().open(cut.get(), peer -> true);
        beginCut();
      }
      if (nemesis.scope() == Scope.LINKS) {
        cluster.links().cut(Partition.oneWay(leader, "the leader", cluster.peers(), false).cuts());
        scene.faultIsInPlace();
        TimeUnit.MILLISECONDS.sleep(ARRIVAL_MILLIS);
      }
    }

    /**
     * A cut long before the pause lets the leader step down, and one long after it lets the
     * successor's messages into its sockets. On a host each takes a few connections, so they are
     * made at once.
     */
    private void beginCut() throws IOException {
      Partition inbound = Partition.oneWay(leader, "the leader", cluster.peers(), true);
      cutting =
          CompletableFuture.supplyAsync(
              () -> {
                try {
                  cluster.links().cut(inbound.cuts());
                  return Optional.empty();
                } catch (IOException | InterruptedException | RuntimeException e) {
                  return Optional.of(e);
                }
              },
              task -> Daemons.start("chaos-cut", task));
      if (!isOnHosts) {
        awaitCut();
      }
    }

    private void awaitCut() throws IOException {
      Optional<Exception> failure = cutting.join();
      if (failure.isPresent()) {
        throw new IOException(failure.get().getMessage(), failure.get());
      }
    }

    @Override
    void whileInPlace(Nemesis.Injection injection, List<Integer> targets)
        throws IOException, InterruptedException {
      scene.faultIsInPlace();
      awaitCut();
      boolean unused = await(scene.played(), successorMillisMax);
      TimeUnit.MILLISECONDS.sleep(ARRIVAL_MILLIS);
      try {
        String unusedHow = injection.verify();
        isSeen = true;
      } catch (NemesisException unseen) {
        // A short cut may lose no message. That is no failure, but it does not count.
      }
    }

    @Override
    void healOwnPart() throws InterruptedException {
      ServerExits.Window window = cutWindow;
      if (window == null) {
        return;
      }
      var unusedFailure = cutting.join();
      try {
        if (isSeen && error == null && scene.played().getNow(false)) {
          wasCutOff = true;
          boolean unused = scene.answered().get(CUT_OFF_MILLIS_MAX, TimeUnit.MILLISECONDS);
        }
      } catch (ExecutionException | TimeoutException silent) {
        // It is asked again when it has rejoined.
      } finally {
        stage
            .recovery()
            .healLinks()
            .ifPresent(
                why -> {
                  error = why;
                  stage.recovery().faultMayRemain("partition");
                });
        window.close();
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
      if (cut.isPresent() && !wasCutOff) {
        notCutOffWhy = error == null ? "no other peer took over in time" : error;
      }
      if (cut.isPresent() && error != null) {
        // If anything of it remains, the deadline for recovery shows that.
        error = null;
        isHalted = true;
      }
    }
  }

  private boolean await(CompletableFuture<Boolean> step) throws InterruptedException {
    return await(step, STEP_MILLIS_MAX);
  }

  private boolean await(CompletableFuture<Boolean> step, long millisMax)
      throws InterruptedException {
    return clock.await(() -> step.thenRun(() -> {}), millisMax) && step.join();
  }
}
