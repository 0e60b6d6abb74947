package io.holdfast.chaos.run;

import io.holdfast.chaos.hold.Holds;
import io.holdfast.chaos.hold.Scene;
import io.holdfast.chaos.judge.HealthyLog.PeerFault;
import io.holdfast.chaos.nemesis.Aim;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.NemesisException;
import io.holdfast.chaos.nemesis.OnePeer;
import io.holdfast.chaos.nemesis.Readiness;
import io.holdfast.chaos.nemesis.Reservations;
import io.holdfast.chaos.nemesis.Scope;
import io.holdfast.chaos.nemesis.Shape;
import io.holdfast.chaos.plan.FaultPlan.Planned;
import io.holdfast.chaos.report.RunRecord.Exposure;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A fault while the workloads run. It meets a contended hold, and lasts as planned. */
final class TrafficEpisode extends Episode {
  /** A verification waits this long, because a cut shows only by the messages it loses. */
  private static final long VERIFY_MILLIS_MIN = 700;

  /** For how long a verification is repeated if another fault may have hidden the effect. */
  private static final long HIDDEN_MILLIS_MAX = 60_000;

  private static final long POLL_MILLIS = 250;

  /** For how long a short fault is extended until its effect is seen. */
  private static final long UNSEEN_MILLIS_MAX = 2_000;

  private static final long UNSEEN_POLL_MILLIS = 10;

  private final Planned planned;
  private final BooleanSupplier endsWaiting;
  private final ActiveFaults.Entry entry;
  private Set<Integer> ready = Set.of();
  private Optional<Holds.Span> span = Optional.empty();

  private final @Nullable TrafficEpisode first;
  private final Optional<Scene> scene;
  private Optional<Aim> aim = Optional.empty();
  private String description;
  private @Nullable String verified;

  /**
   * @param first the fault that it follows
   * @param isOutOfTime whether it may wait no longer for its hold
   */
  TrafficEpisode(
      Stage stage,
      Nemesis nemesis,
      Planned planned,
      @Nullable TrafficEpisode first,
      Optional<Scene> scene,
      BooleanSupplier isOutOfTime) {
    super(stage, nemesis);
    this.endsWaiting = () -> stage.halted().get() || isOutOfTime.getAsBoolean();
    this.scene = scene;
    this.first = first;
    if (first != null) {
      this.span = first.span;
    }
    this.description = nemesis.name();
    this.planned = planned;
    this.entry =
        stage.active().announce(nemesis, stage.gate().scheduleMillis() + planned.lastsMillis());
  }

  Planned planned() {
    return planned;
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
        stage.gate().awaitHold(nemesis, endsWaiting);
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
      injectAndHeal(reservation);
      String outcome = voidWhy == null ? "verified: " + verified : voidWhy;
      stage.say(nemesis.name() + (error == null ? " ended; " + outcome : " FAILED: " + error));
    } finally {
      scene.ifPresent(Scene::faultEnded);
    }
  }

  /** The fault starts when it has its targets, not while it waits for them. */
  private void begin() {
    if (startMillis < 0) {
      if (first == null) {
        span = stage.gate().join(nemesis, endsWaiting);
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

  @Override
  void beforeInjection() {
    if (!nemesis.scope().reservesTargets()) {
      begin();
    }
    scene.ifPresent(Scene::faultBegins);
  }

  @Override
  void whileInPlace(Nemesis.Injection injection, List<Integer> targets)
      throws NemesisException, IOException, InterruptedException {
    scene.ifPresent(Scene::faultIsInPlace);
    begin();
    description = injection.description();
    stage.active().injected(entry, injection, targets, ready);
    onlyPeer(injection, targets).ifPresent(this::notePeerFault);
    stage.recorder().mark("harness", "fault", description);
    stage.progress().say(FaultDriver.at(startMillis) + label() + ": " + description);
    verified = isShort() ? lastBriefly(injection) : last(injection);
  }

  @Override
  void beforeHealing() {
    begin();
    stage.active().healing(entry);
  }

  @Override
  void afterHealing(@Nullable String harmlessWhy) {
    stage.active().remove(entry);
    Exposure exposure =
        new Exposure(
            span.map(Holds.Span::hold).orElse(null),
            span.map(Holds.Span::shortLeaseWhy).orElse(null),
            harmlessWhy,
            // Other faults, such as a rolling restart, can consist of their injection.
            nemesis.takesShapes() ? inPlaceMillis : null);
    String shape =
        nemesis.takesShapes() ? Aims.shapeOf(planned, aim, first != null) : Shape.SPACED.title();
    stage.made().add(fault(planned, startMillis, description, verified, exposure, shape));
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
    long fromMillis = planned.outlasts() ? nowMillis() : startMillis;
    sleepUntil(nowMillis() + Math.max(VERIFY_MILLIS_MIN, planned.lastsMillis() / 2));
    String verified = verify(injection);
    sleepUntil(fromMillis + planned.lastsMillis());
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

  private void sleepUntil(long millis) throws InterruptedException {
    TimeUnit.MILLISECONDS.sleep(millis - nowMillis());
  }
}
