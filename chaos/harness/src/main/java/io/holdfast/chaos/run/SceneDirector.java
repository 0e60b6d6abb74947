package io.holdfast.chaos.run;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.hold.Scene;
import io.holdfast.chaos.hold.Scenes;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.report.RunRecord.LeaderChange;
import io.holdfast.chaos.run.FaultPlan.Planned;
import io.holdfast.chaos.workload.Problems;
import io.holdfast.chaos.workload.WorkloadContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Decides when a run plays scenes, and counts them. */
final class SceneDirector {
  /** A driver's call may never return. */
  private static final long FINISH_MILLIS_MAX = 10_000;

  private final RunClock clock;
  private final Scenes scenes;
  private final QuietScenes quiet;
  private final boolean isPinned;
  private final List<FaultDriver.Made> made = new ArrayList<>();
  private CompletableFuture<Void> rehearsal = CompletableFuture.completedFuture(null);

  SceneDirector(
      RunSettings settings,
      ClusterUnderTest cluster,
      Recovery recovery,
      RunClock clock,
      Problems problems) {
    this.clock = clock;
    this.isPinned = settings.driver().staysAtOnePeer();
    this.scenes =
        new Scenes(
            new WorkloadContext(
                clock.environment(), clock.recorder(), settings.load(), Scenes.PREFIX, problems),
            clock.environment()::newPinned);
    this.quiet = new QuietScenes(cluster, scenes, recovery, clock);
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
      quiet.run(time, nemesis).ifPresent(made::add);
      if (!scenes.isPossible()) {
        break;
      }
    }
    unused = clock.await(scenes::finish, FINISH_MILLIS_MAX);
  }

  /** The faults of the scenes without traffic. */
  List<FaultDriver.Made> made() {
    return List.copyOf(made);
  }

  Fact fact() {
    String why = isPinned ? "not every peer served its own client" : SceneTrials.NOT_PINNED;
    return new Fact(
        RunRecord.SCENES,
        scenes.isPossible()
            ? "%d played, %d of them without other traffic"
                .formatted(scenes.played(), quiet.played())
            : SceneTrials.NONE + why);
  }
}
