package io.holdfast.chaos.run;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.history.Recorder;
import io.holdfast.chaos.judge.HealthyLog.PeerFault;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.NemesisException;
import io.holdfast.chaos.nemesis.Readiness;
import io.holdfast.chaos.nemesis.Reservations;
import io.holdfast.chaos.nemesis.Scope;
import io.holdfast.chaos.plan.FaultPlan.Planned;
import io.holdfast.chaos.report.RunRecord.Exposure;
import io.holdfast.chaos.report.RunRecord.Fault;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The one way to inject and heal a fault. A subclass decides how long the fault lasts. */
abstract class Episode {
  /**
   * What the faults of a run share. All of it is thread-safe.
   *
   * @param recoveryMillisMax for how long a fault waits for peers to be ready
   * @param halted set when the run stops, or a failed fault has lost a peer. More faults could take
   *     the majority away for good
   * @param made receives each fault when it is healed
   * @param peerFaults receives those of a single peer
   */
  record Stage(
      ClusterUnderTest cluster,
      Recorder recorder,
      Progress progress,
      LongSupplier nowMillis,
      ActiveFaults active,
      HoldGate gate,
      Recovery recovery,
      long recoveryMillisMax,
      AtomicBoolean halted,
      List<Fault> made,
      List<PeerFault> peerFaults) {
    void say(String line) {
      progress.say(FaultDriver.at(nowMillis.getAsLong()) + line);
    }
  }

  final Stage stage;
  final ClusterUnderTest cluster;
  final Nemesis nemesis;
  long startMillis = -1;
  private long stopMillis;

  /** From the end of the injection to the start of the healing, which can both be slow. */
  long inPlaceMillis;

  /** Why its healing failed, or null. */
  private @Nullable String unhealedWhy;

  boolean hasLostPeer;
  @Nullable String error;

  /** Why it does not count, although nothing went wrong. */
  @Nullable String voidWhy;

  Episode(Stage stage, Nemesis nemesis) {
    this.stage = stage;
    this.cluster = stage.cluster();
    this.nemesis = nemesis;
  }

  abstract void beforeInjection() throws IOException, InterruptedException;

  /** Returns when the fault is to be healed. */
  abstract void whileInPlace(Nemesis.Injection injection, List<Integer> targets)
      throws NemesisException, IOException, InterruptedException;

  void beforeHealing() {}

  /** Undoes what {@link #beforeInjection} has done to the cluster. */
  void healOwnPart() throws InterruptedException {}

  /** Whether it is one of many tries. The exit of its server then excuses any failure. */
  boolean isRepeated() {
    return false;
  }

  abstract void afterHealing(@Nullable String harmlessWhy);

  /** Heals the fault even if it fails, or the run is stopped early. */
  final void injectAndHeal(Reservations.Reservation reservation) throws InterruptedException {
    Nemesis.Injection injection = null;
    stage.recovery().faultBegan();
    ServerExits.Window window = stage.recovery().exits().open(nemesis, reservation::mayHit);
    try {
      beforeInjection();
      injection = nemesis.inject(cluster, reservation);
      long injectedMillis = nowMillis();
      try {
        whileInPlace(injection, reservation.targets());
      } finally {
        inPlaceMillis = nowMillis() - injectedMillis;
      }
    } catch (NemesisException | IOException e) {
      error = unlessServerEnded(String.valueOf(e.getMessage()), reservation);
    } catch (RunClock.Stopped stopped) {
      throw stopped;
    } catch (RuntimeException e) {
      error = e.toString();
    } finally {
      end(injection, window, reservation);
    }
  }

  private void end(
      Nemesis.@Nullable Injection injection,
      ServerExits.Window window,
      Reservations.Reservation reservation)
      throws InterruptedException {
    beforeHealing();
    try {
      heal(injection, window);
      if (error != null && isRepeated()) {
        error = unlessServerEnded(error, reservation);
      }
      if (error != null) {
        haltUnlessRecovered(reservation.targets());
      }
      if (unhealedWhy != null && !hasLostPeer) {
        window.close();
      }
    } catch (InterruptedException stopped) {
      error = error == null ? "the run stopped while it was being healed" : error;
      throw stopped;
    } finally {
      // A fault that is missing from the record would excuse nothing.
      stopMillis = nowMillis();
      afterHealing(injection == null ? voidWhy : injection.harmlessWhy().orElse(voidWhy));
    }
  }

  /** A fault cannot hit a server that has exited. The exit is judged, and not the fault. */
  private @Nullable String unlessServerEnded(String why, Reservations.Reservation reservation)
      throws InterruptedException {
    cluster.lookForExits();
    long since = startMillis < 0 ? nowMillis() : startMillis;
    if ((isRepeated() || !nemesis.mayEndServers())
        && stage.recovery().exits().isAnySince(since, reservation::mayHit)) {
      voidWhy = "a server had ended by itself: " + why;
      return null;
    }
    return why;
  }

  private void heal(Nemesis.@Nullable Injection injection, ServerExits.Window window)
      throws InterruptedException {
    boolean interrupted = Thread.interrupted();
    try {
      if (injection == null) {
        clearRemains();
      } else {
        injection.heal();
      }
    } catch (IOException | RuntimeException e) {
      unhealedWhy = String.valueOf(e.getMessage());
      clearRemains();
      error = error == null ? "it could not be healed: " + e.getMessage() : error;
    } finally {
      try {
        healOwnPart();
      } catch (InterruptedException stopped) {
        interrupted = true;
      }
      // What remains of the fault may end a server until its peers have recovered.
      if (unhealedWhy == null) {
        window.close();
      }
      stage.recovery().faultEnded(nemesis.scope());
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** A part of the fault may still be in place. {@link Recovery} starts and resumes the peers. */
  private void clearRemains() throws InterruptedException {
    stage.recovery().faultMayRemain(nemesis.name());
    if (nemesis.scope() == Scope.LINKS || nemesis.scope() == Scope.CLUSTER) {
      stage
          .recovery()
          .healLinks()
          .ifPresent(why -> stage.recovery().cannotUndo(nemesis.name(), why));
    }
  }

  private void haltUnlessRecovered(List<Integer> targets) throws InterruptedException {
    for (int peer : nemesis.scope() == Scope.CLUSTER ? cluster.peers() : targets) {
      if (!Readiness.await(cluster, peer, stage.recoveryMillisMax())) {
        hasLostPeer = true;
        stage.halted().set(true);
        error += "; peer " + peer + " did not recover, so no further faults were started";
        if (unhealedWhy != null) {
          stage.recovery().cannotUndo(nemesis.name(), unhealedWhy);
        }
        return;
      }
    }
  }

  /** The record of a fault that has ended with this episode. */
  final Fault fault(
      Planned planned,
      long fromMillis,
      String what,
      @Nullable String seen,
      Exposure hit,
      String shape) {
    String name = planned.nemesis();
    long seed = planned.seed();
    return new Fault(
        name, seed, fromMillis, stopMillis, what, seen, error, -1, -1, null, hit, null, shape);
  }

  final long nowMillis() {
    return stage.nowMillis().getAsLong();
  }
}
