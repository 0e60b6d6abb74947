package io.holdfast.chaos.run;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.hold.Scene;
import io.holdfast.chaos.hold.Scenes;
import io.holdfast.chaos.nemesis.Aim;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.NemesisException;
import io.holdfast.chaos.nemesis.Partition;
import io.holdfast.chaos.nemesis.Reservations;
import io.holdfast.chaos.nemesis.Scope;
import io.holdfast.chaos.report.Captions;
import io.holdfast.chaos.report.RunRecord.Exposure;
import io.holdfast.chaos.report.ShapeCounts;
import io.holdfast.chaos.run.FaultPlan.Planned;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Deposes the leader again and again while no workload runs, each time with a {@link Scene}. Other
 * requests would hide a peer that is wrong only about the first one that it gets.
 *
 * <p>Each injection lasts until its scene has been played, so the time limits the number of scenes.
 * The record of the run has all injections of one planned entry as one fault.
 */
final class QuietScenes {
  /** For the peers to respond before a scene, and for a successor to serve in it. */
  private static final long STEP_MILLIS_MAX = 10_000;

  /** The writes before a fault go on for a random time up to this. */
  private static final long WRITE_MICROS_MAX = 20_000;

  /** For the messages in flight to reach the old leader, before its links change. */
  private static final long ARRIVAL_MILLIS = 30;

  /** While no played scene has been answered, this many are tried even if the time is up. */
  private static final int TRIES_MAX = 3;

  private final ClusterUnderTest cluster;
  private final Scenes scenes;
  private final Recovery recovery;
  private final RunClock clock;
  private int played;

  QuietScenes(ClusterUnderTest cluster, Scenes scenes, Recovery recovery, RunClock clock) {
    this.cluster = cluster;
    this.scenes = scenes;
    this.recovery = recovery;
    this.clock = clock;
  }

  int played() {
    return played;
  }

  /** Empty if the fault was never injected, because the clients could not reach every peer. */
  Optional<FaultDriver.Made> run(Planned planned, Nemesis nemesis) throws InterruptedException {
    SplittableRandom random = new SplittableRandom(planned.seed());
    long endMillis = clock.nowMillis() + planned.lastsMillis();
    long startMillis = -1;
    long stopMillis = -1;
    int injected = 0;
    int aimed = 0;
    int playedBefore = played;
    boolean isAnswered = false;
    boolean needsAnswer = false;
    String error = null;
    clock
        .progress()
        .say(
            FaultDriver.at(clock.nowMillis())
                + nemesis.name()
                + " (scenes): the workloads have ended");
    while (error == null) {
      Optional<Integer> known = cluster.leader();
      int leader = scenes.presumedLeader(known);
      Scene scene = scenes.open(leader);
      try {
        // The last preparation shows that the cluster has recovered.
        if (!await(scene.prepared()) || (clock.nowMillis() >= endMillis && !needsAnswer)) {
          break;
        }
        startMillis = injected++ == 0 ? clock.nowMillis() : startMillis;
        aimed += known.isPresent() ? 1 : 0;
        error = depose(leader, nemesis, scene, random);
        stopMillis = clock.nowMillis();
      } finally {
        scene.faultEnded();
      }
      if (scene.played().getNow(false)) {
        // Its repeated requests would be other traffic in the next scene.
        isAnswered |= await(scene.answered());
      }
      needsAnswer = played > playedBefore && !isAnswered && injected < TRIES_MAX;
    }
    if (injected == 0) {
      return Optional.empty();
    }
    String description =
        "hit %s %s without other traffic"
            .formatted(
                aimed == injected ? "the leader" : "one peer", Captions.count(injected, "time"));
    String seen = "another peer granted a lock during " + (played - playedBefore) + " of them";
    clock
        .progress()
        .say(FaultDriver.at(stopMillis) + nemesis.name() + " ended; " + description + "; " + seen);
    return Optional.of(
        new FaultDriver.Made(
            planned,
            startMillis,
            stopMillis,
            description,
            error == null ? seen : null,
            error,
            new Exposure(
                null,
                null,
                played == playedBefore ? "no other peer granted a lock during it" : null),
            ShapeCounts.SCENES));
  }

  /** Returns why the fault failed, or null. */
  private @Nullable String depose(int leader, Nemesis nemesis, Scene scene, SplittableRandom random)
      throws InterruptedException {
    Reservations.Reservation choices =
        new Reservations(cluster.peers(), false)
            .reserve(nemesis.scope(), random.nextLong(), () -> {});
    choices.aimAt(new Aim(List.of(leader), leader));
    recovery.faultBegan();
    long beganMillis = clock.nowMillis();
    ServerExits.Window window = recovery.exits().open(nemesis, choices::mayHit);
    clock.recorder().mark("nemesis", nemesis.name() + "-start", null);
    try {
      scene.faultBegins();
      TimeUnit.MICROSECONDS.sleep(random.nextLong(WRITE_MICROS_MAX));
      if (nemesis.scope() == Scope.LINKS) {
        silence(leader, scene);
      }
      boolean isSeen = lastUntilPlayed(nemesis.inject(cluster, choices), scene);
      played += isSeen && scene.played().getNow(false) ? 1 : 0;
      return null;
    } catch (RunClock.Stopped stopped) {
      throw stopped;
    } catch (InterruptedException stopped) {
      Optional<String> unused = recovery.healLinks();
      throw stopped;
    } catch (IOException | RuntimeException e) {
      recovery.faultMayRemain(nemesis.name());
      String error = e.getMessage() + recovery.healLinks().map(why -> "; " + why).orElse("");
      // A fault cannot hit a server that has exited. The exit is judged, and not the fault.
      cluster.lookForExits();
      return recovery.exits().isAnySince(beganMillis, choices::mayHit) ? null : error;
    } finally {
      clock.recorder().mark("nemesis", nemesis.name() + "-stop", null);
      window.close();
      recovery.faultEnded(nemesis.scope());
    }
  }

  /**
   * Begins a partition with the messages from the leader. A write that it has already sent can then
   * commit, and be acknowledged, although no other peer hears of the commit.
   */
  private void silence(int leader, Scene scene) throws IOException, InterruptedException {
    cluster.links().cut(Partition.oneWay(leader, "the leader", cluster.peers(), false).cuts());
    scene.faultIsInPlace();
    TimeUnit.MILLISECONDS.sleep(ARRIVAL_MILLIS);
  }

  /** Returns whether the fault was seen to work. */
  private boolean lastUntilPlayed(Nemesis.Injection injection, Scene scene)
      throws IOException, InterruptedException {
    try {
      scene.faultIsInPlace();
      boolean unused = await(scene.played());
      TimeUnit.MILLISECONDS.sleep(ARRIVAL_MILLIS);
      return isSeen(injection);
    } finally {
      // Heal it even if the run is stopped early.
      boolean interrupted = Thread.interrupted();
      injection.heal();
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** A short cut may lose no message. That is no failure, but it does not count. */
  private static boolean isSeen(Nemesis.Injection injection)
      throws IOException, InterruptedException {
    try {
      String unused = injection.verify();
      return true;
    } catch (NemesisException unseen) {
      return false;
    }
  }

  private boolean await(CompletableFuture<Boolean> step) throws InterruptedException {
    return clock.await(() -> step.thenRun(() -> {}), STEP_MILLIS_MAX) && step.join();
  }
}
