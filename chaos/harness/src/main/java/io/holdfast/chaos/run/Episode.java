package io.holdfast.chaos.run;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.history.Recorder;
import io.holdfast.chaos.hold.Holds;
import io.holdfast.chaos.hold.Scene;
import io.holdfast.chaos.nemesis.Aim;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.NemesisException;
import io.holdfast.chaos.nemesis.OnePeer;
import io.holdfast.chaos.nemesis.Readiness;
import io.holdfast.chaos.nemesis.Reservations;
import io.holdfast.chaos.nemesis.Scope;
import io.holdfast.chaos.nemesis.Shape;
import io.holdfast.chaos.report.RunRecord.Exposure;
import io.holdfast.chaos.run.FaultPlan.Planned;
import io.holdfast.chaos.run.HealthyLog.PeerFault;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** One fault, from its reservation to its healing. */
final class Episode {
  /** A verification waits this long, because a cut shows only by the messages it loses. */
  private static final long VERIFY_MILLIS_MIN = 700;

  /** For how long a verification is repeated if another fault may have hidden the effect. */
  private static final long HIDDEN_MILLIS_MAX = 60_000;

  private static final long POLL_MILLIS = 250;

  /** For how long a short fault is extended until its effect is seen. */
  private static final long UNSEEN_MILLIS_MAX = 2_000;

  private static final long UNSEEN_POLL_MILLIS = 10;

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
      List<FaultDriver.Made> made,
      List<PeerFault> peerFaults) {}

  private final Stage stage;
  private final ClusterUnderTest cluster;
  private final Nemesis nemesis;
  private final Planned planned;
  private final ActiveFaults.Entry entry;
  private long startMillis = -1;
  private Set<Integer> ready = Set.of();
  private Optional<Holds.Span> span = Optional.empty();

  private final @Nullable Episode first;
  private final Optional<Scene> scene;
  private Optional<Aim> aim = Optional.empty();
  private boolean failed;

  /** Why it does not count, although nothing went wrong. */
  private @Nullable String voidWhy;

  /**
   * @param first the fault that it follows
   */
  Episode(
      Stage stage,
      Nemesis nemesis,
      Planned planned,
      @Nullable Episode first,
      Optional<Scene> scene) {
    this.scene = scene;
    this.stage = stage;
    this.cluster = stage.cluster();
    this.first = first;
    if (first != null) {
      this.span = first.span;
    }
    this.nemesis = nemesis;
    this.planned = planned;
    this.entry =
        stage.active().announce(nemesis, stage.gate().scheduleMillis() + planned.lastsMillis());
  }

  Planned planned() {
    return planned;
  }

  boolean hasFailed() {
    return failed;
  }

  /** Tells the hold that its faults are over. Called for the last of a series. */
  void endSpan() {
    span.ifPresent(it -> it.end().run());
  }

  void run(Reservations reservations, boolean overlapping) throws InterruptedException {
    try (Reservations.Reservation reservation =
        reservations.reserve(nemesis.scope(), planned.seed(), this::begin)) {
      if (!stage.halted().get() && overlapping && nemesis.scope() == Scope.CLUSTER) {
        for (int peer : cluster.peers()) {
          boolean unused = Readiness.await(cluster, peer, stage.recoveryMillisMax());
        }
      }
      if (first == null) {
        stage.gate().awaitHold(nemesis, stage.halted()::get);
      }
      if (stage.halted().get()) {
        stage.active().remove(entry);
        return;
      }
      if (first == null && scene.isPresent()) {
        scene.get().awaitPrepared();
      }
      if (nemesis.takesShapes()) {
        aim = Aims.of(cluster, planned, first == null ? Optional.empty() : first.aim);
        aim.or(() -> Aims.atAll(cluster, planned, nemesis)).ifPresent(reservation::aimAt);
      }
      stage.recovery().faultBegan();
      injectAndHeal(reservation);
    } finally {
      scene.ifPresent(Scene::faultEnded);
    }
  }

  /** The fault starts when it has its targets, not while it waits for them. */
  private void begin() {
    if (startMillis < 0) {
      if (first == null) {
        span = stage.gate().join(nemesis, stage.halted()::get);
      }
      long changes = stage.active().changes();
      // The second fault of a pair must not wait for probes, and expects no peer to be ready.
      if (first == null) {
        ready = cluster.peers().stream().filter(cluster::isReady).collect(Collectors.toSet());
      }
      startMillis = nowMillis();
      stage.active().start(entry, changes);
    }
  }

  private void injectAndHeal(Reservations.Reservation reservation) throws InterruptedException {
    Nemesis.Injection injection = null;
    String description = nemesis.name();
    String verified = null;
    String error = null;
    ServerExits.Window window = stage.recovery().exits().open(nemesis, reservation::mayHit);
    try {
      if (!nemesis.scope().reservesTargets()) {
        begin();
      }
      scene.ifPresent(Scene::faultBegins);
      injection = nemesis.inject(cluster, reservation);
      scene.ifPresent(Scene::faultIsInPlace);
      begin();
      description = injection.description();
      stage.active().injected(entry, injection, reservation.targets(), ready);
      onlyPeer(injection, reservation.targets()).ifPresent(this::notePeerFault);
      stage.recorder().mark("harness", "fault", description);
      stage.progress().say(FaultDriver.at(startMillis) + label() + ": " + description);
      verified = isShort() ? lastBriefly(injection) : last(injection);
    } catch (NemesisException | IOException e) {
      error = unlessServerEnded(String.valueOf(e.getMessage()), reservation);
    } catch (RuntimeException e) {
      error = e.toString();
    } finally {
      // Heal it even if the run is stopped early.
      begin();
      stage.active().healing(entry);
      error = finish(injection, error, reservation.targets(), window);
      failed = error != null;
      stage.active().remove(entry);
      String shape = Aims.shapeOf(planned, aim, first != null);
      stage
          .made()
          .add(
              new FaultDriver.Made(
                  planned,
                  startMillis,
                  nowMillis(),
                  description,
                  verified,
                  error,
                  exposure(injection),
                  nemesis.takesShapes() ? shape : Shape.SPACED.title()));
    }
    String outcome = voidWhy == null ? "verified: " + verified : voidWhy;
    stage
        .progress()
        .say(
            FaultDriver.at(nowMillis())
                + nemesis.name()
                + (error == null ? " ended; " + outcome : " FAILED: " + error));
  }

  private String label() {
    Shape shape = planned.shape();
    return nemesis.name()
        + (shape == null || shape == Shape.SPACED ? "" : " (" + shape.title() + ")");
  }

  private boolean isShort() {
    Shape shape = planned.shape();
    return shape != null && shape.mayBeShort() && nemesis.takesShapes();
  }

  private String last(Nemesis.Injection injection)
      throws NemesisException, IOException, InterruptedException {
    sleepUntil(nowMillis() + Math.max(VERIFY_MILLIS_MIN, planned.lastsMillis() / 2));
    String verified = verify(injection);
    sleepUntil(startMillis + planned.lastsMillis());
    return verified;
  }

  /** A cut of milliseconds may lose no message. That is no failure, but it does not count. */
  private @Nullable String lastBriefly(Nemesis.Injection injection)
      throws IOException, InterruptedException {
    if (planned.shape() == Shape.NEW_LEADER && first == null && aim.isPresent()) {
      Aims.awaitSuccessor(cluster, aim.get());
    }
    TimeUnit.MILLISECONDS.sleep(planned.lastsMillis());
    long deadline = nowMillis() + UNSEEN_MILLIS_MAX;
    while (true) {
      try {
        return injection.verify();
      } catch (NemesisException e) {
        if (nowMillis() > deadline) {
          voidWhy = "it was short, and its effect was not seen: " + e.getMessage();
          return null;
        }
        TimeUnit.MILLISECONDS.sleep(UNSEEN_POLL_MILLIS);
      }
    }
  }

  /** A fault cannot hit a server that has exited. The exit is judged, and not the fault. */
  private @Nullable String unlessServerEnded(String error, Reservations.Reservation reservation)
      throws InterruptedException {
    cluster.lookForExits();
    long since = startMillis < 0 ? nowMillis() : startMillis;
    if (nemesis.mayEndServers()
        || !stage.recovery().exits().isAnySince(since, reservation::mayHit)) {
      return error;
    }
    voidWhy = "a server had ended by itself: " + error;
    return null;
  }

  /** Heals the fault, and returns its error. */
  private @Nullable String finish(
      Nemesis.@Nullable Injection injection,
      @Nullable String before,
      List<Integer> targets,
      ServerExits.Window window)
      throws InterruptedException {
    String error;
    try {
      error = heal(injection, before);
    } finally {
      window.close();
      stage.recovery().faultEnded(nemesis.scope());
    }
    return error == null ? null : error + haltUnlessRecovered(targets);
  }

  /** A change of members is no failure of a peer. */
  private Optional<Integer> onlyPeer(Nemesis.Injection injection, List<Integer> targets) {
    if (injection instanceof OnePeer one) {
      return Optional.of(one.peer());
    }
    return targets.size() == 1 && nemesis.scope() != Scope.MEMBERS
        ? Optional.of(targets.get(0))
        : Optional.empty();
  }

  private void notePeerFault(int peer) {
    stage
        .peerFaults()
        .add(new PeerFault(nemesis.name(), startMillis, peer, ready.containsAll(cluster.peers())));
  }

  private Exposure exposure(Nemesis.@Nullable Injection injection) {
    return new Exposure(
        span.map(Holds.Span::hold).orElse(null),
        span.map(Holds.Span::shortLeaseWhy).orElse(null),
        injection == null ? voidWhy : injection.harmlessWhy().orElse(voidWhy));
  }

  /** Waits for the peers of a failed fault, and returns what to add to its error. */
  private String haltUnlessRecovered(List<Integer> targets) throws InterruptedException {
    for (int peer : nemesis.scope() == Scope.CLUSTER ? cluster.peers() : targets) {
      if (!Readiness.await(cluster, peer, stage.recoveryMillisMax())) {
        stage.halted().set(true);
        return "; peer " + peer + " did not recover, so no further faults were started";
      }
    }
    return "";
  }

  /** A cut loses no message while the sender is down. Meanwhile the other faults end. */
  private String verify(Nemesis.Injection injection)
      throws NemesisException, IOException, InterruptedException {
    long deadline = nowMillis() + HIDDEN_MILLIS_MAX;
    boolean recovering = !ready.containsAll(cluster.peers());
    while (true) {
      try {
        return injection.verify();
      } catch (NemesisException e) {
        if (!(stage.active().wasOverlapped(entry) || recovering) || nowMillis() > deadline) {
          throw e;
        }
        TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
      }
    }
  }

  private @Nullable String heal(Nemesis.@Nullable Injection injection, @Nullable String before)
      throws InterruptedException {
    boolean interrupted = Thread.interrupted();
    try {
      if (injection == null) {
        clearRemains();
      } else {
        injection.heal();
      }
      return before;
    } catch (IOException | RuntimeException e) {
      clearRemains();
      return before == null ? "it could not be healed: " + e.getMessage() : before;
    } finally {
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
          .ifPresent(why -> stage.progress().say(FaultDriver.at(nowMillis()) + why));
    }
  }

  private void sleepUntil(long millis) throws InterruptedException {
    TimeUnit.MILLISECONDS.sleep(millis - nowMillis());
  }

  private long nowMillis() {
    return stage.nowMillis().getAsLong();
  }
}
