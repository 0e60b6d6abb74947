package io.holdfast.chaos.run;

import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.history.Recorder;
import io.holdfast.chaos.hold.Holds;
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
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Injects the planned faults, verifies and heals them. Each lane of the plan has its own thread.
 */
public final class FaultDriver implements AutoCloseable {
  /** A verification waits this long, because a cut shows only by the messages it loses. */
  private static final long VERIFY_MILLIS_MIN = 700;

  /** For how long a verification is repeated if another fault may have hidden the effect. */
  private static final long HIDDEN_MILLIS_MAX = 60_000;

  /** For how long a fault waits for its hold, or for the peers to recover. */
  private static final long RECOVERY_MILLIS_MAX = 60_000;

  /** For how long a short fault is extended until its effect is seen. */
  private static final long UNSEEN_MILLIS_MAX = 2_000;

  private static final long UNSEEN_POLL_MILLIS = 10;
  private static final long POLL_MILLIS = 250;

  private final ClusterUnderTest cluster;
  private final Recorder recorder;
  private final LongSupplier nowNanos;
  private final Progress progress;
  private final ActiveFaults active;
  private final HoldGate gate;
  private final Recovery recovery;
  private final List<Made> made = new CopyOnWriteArrayList<>();
  private final List<PeerFault> peerFaults = new CopyOnWriteArrayList<>();
  private final List<Thread> threads = new ArrayList<>();
  private final AtomicInteger dropped = new AtomicInteger();
  private final long recoveryMillisMax;

  /** Set when a failed fault has lost a peer. More faults could take the majority away for good. */
  private volatile boolean halted;

  FaultDriver(
      ClusterUnderTest cluster,
      Recorder recorder,
      Holds holds,
      Recovery recovery,
      LongSupplier nowNanos,
      Progress progress) {
    this(cluster, recorder, holds, recovery, nowNanos, progress, RECOVERY_MILLIS_MAX);
  }

  FaultDriver(
      ClusterUnderTest cluster,
      Recorder recorder,
      Holds holds,
      Recovery recovery,
      LongSupplier nowNanos,
      Progress progress,
      long recoveryMillisMax) {
    this.recoveryMillisMax = recoveryMillisMax;
    this.cluster = cluster;
    this.recorder = recorder;
    this.nowNanos = nowNanos;
    this.progress = progress;
    this.active = new ActiveFaults(cluster.peers(), recorder);
    this.gate = new HoldGate(holds, this::nowMillis, recovery, recoveryMillisMax);
    this.recovery = recovery;
  }

  /** A fault that was made, or tried. */
  public record Made(
      Planned planned,
      long startMillis,
      long stopMillis,
      String description,
      @Nullable String verified,
      @Nullable String error,
      @Nullable Exposure exposure,
      @Nullable String shape) {
    /** A fault without a shape. */
    public Made(
        Planned planned,
        long startMillis,
        long stopMillis,
        String description,
        @Nullable String verified,
        @Nullable String error,
        @Nullable Exposure exposure) {
      this(planned, startMillis, stopMillis, description, verified, error, exposure, null);
    }
  }

  /** The healed faults, in the order of their start. */
  List<Made> made() {
    return made.stream().sorted(Comparator.comparingLong(Made::startMillis)).toList();
  }

  /** The faults that hit a single peer. */
  List<PeerFault> peerFaults() {
    return List.copyOf(peerFaults);
  }

  /** How far faults overlapped; empty for a plan with one lane. */
  Optional<Fact> overlap() {
    String rest =
        dropped.get() == 0
            ? ""
            : "; " + dropped + " planned faults were dropped because their lane was late";
    return threads.size() < 2
        ? Optional.empty()
        : Optional.of(
            new Fact(
                "overlap",
                threads.size()
                    + " lanes; at most "
                    + active.peak()
                    + " faults were active at once"
                    + rest));
  }

  /**
   * Starts the lanes.
   *
   * @param drawn whether one of several lanes may drop a fault whose planned time has passed, if
   *     the run has had one of that kind
   */
  void start(FaultPlan plan, List<Nemesis> nemeses, boolean drawn) {
    Map<String, Nemesis> byName =
        nemeses.stream().collect(Collectors.toMap(Nemesis::name, nemesis -> nemesis));
    List<List<Planned>> lanes = plan.lanes();
    Shared shared =
        new Shared(
            byName,
            new Reservations(cluster.peers(), lanes.size() > 1),
            ConcurrentHashMap.newKeySet(),
            lanes.size() > 1,
            drawn && lanes.size() > 1);
    gate.startSchedule();
    for (List<Planned> lane : lanes) {
      Thread thread = new Thread(() -> runLane(lane, shared), "chaos-faults-" + threads.size());
      thread.setDaemon(true);
      threads.add(thread);
      thread.start();
    }
  }

  private record Shared(
      Map<String, Nemesis> nemeses,
      Reservations reservations,
      Set<String> begun,
      boolean overlapping,
      boolean mayDrop) {}

  /** The time since {@link #start}, without the time in which faults waited for their holds. */
  private long scheduleMillis() {
    return gate.scheduleMillis();
  }

  /** Waits, for a limited time, until the last hold has its answer, or the run stops. */
  void awaitHolds(BooleanSupplier stopped) throws InterruptedException {
    gate.awaitSettled(stopped);
  }

  /** Whether every lane has healed its last fault. */
  boolean isDone() {
    return threads.stream().noneMatch(Thread::isAlive);
  }

  /** Stops the lanes, and waits until they have healed their faults. */
  @Override
  public void close() {
    halted = true; // Testcontainers swallows interrupts.
    threads.forEach(Thread::interrupt);
    try {
      for (Thread thread : threads) {
        thread.join();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void runLane(List<Planned> lane, Shared shared) {
    try {
      for (List<Planned> series : FaultPlan.series(lane)) {
        Planned planned = series.get(0);
        while (!halted && scheduleMillis() < planned.atMillis()) {
          TimeUnit.MILLISECONDS.sleep(planned.atMillis() - scheduleMillis());
        }
        while (!halted && active.isAnyOverdue(scheduleMillis())) {
          TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        if (halted) {
          return;
        }
        boolean first = shared.begun().add(planned.nemesis());
        boolean missed = scheduleMillis() > planned.atMillis() + planned.lastsMillis();
        if (missed && !first && shared.mayDrop()) {
          // Catching up would leave the peers no time to recover.
          dropped.addAndGet(series.size());
        } else {
          runSeries(series, shared);
        }
      }
    } catch (InterruptedException stoppedEarly) {
      Thread.currentThread().interrupt();
    }
  }

  /** A fault and those that follow it. To their hold they are one fault. */
  private void runSeries(List<Planned> series, Shared shared) throws InterruptedException {
    if (series.get(0).shape() != null && !shared.overlapping()) {
      gate.awaitRecovery(() -> halted);
    }
    Episode last = null;
    try {
      for (Planned planned : series) {
        if (last != null) {
          if (halted || last.failed) {
            return;
          }
          TimeUnit.MILLISECONDS.sleep(planned.atMillis() - last.planned.endMillis());
        }
        last =
            new Episode(
                Objects.requireNonNull(shared.nemeses().get(planned.nemesis())), planned, last);
        last.run(shared);
      }
    } finally {
      if (last != null) {
        last.span.ifPresent(it -> it.end().run());
      }
    }
  }

  /** One fault, from its reservation to its healing. */
  private final class Episode {
    private final Nemesis nemesis;
    private final Planned planned;
    private final ActiveFaults.Entry entry;
    private long startMillis = -1;
    private Set<Integer> ready = Set.of();
    private Optional<Holds.Span> span = Optional.empty();

    private final @Nullable Episode first;
    private Optional<Aim> aim = Optional.empty();
    private boolean failed;

    /** Why it does not count, although nothing went wrong. */
    private @Nullable String voidWhy;

    /**
     * @param first the fault that it follows
     */
    Episode(Nemesis nemesis, Planned planned, @Nullable Episode first) {
      this.first = first;
      if (first != null) {
        this.span = first.span;
      }
      this.nemesis = nemesis;
      this.planned = planned;
      this.entry = active.announce(nemesis, scheduleMillis() + planned.lastsMillis());
    }

    void run(Shared shared) throws InterruptedException {
      try (Reservations.Reservation reservation =
          shared.reservations().reserve(nemesis.scope(), planned.seed(), this::begin)) {
        if (!halted && shared.overlapping() && nemesis.scope() == Scope.CLUSTER) {
          for (int peer : cluster.peers()) {
            boolean unused = Readiness.await(cluster, peer, recoveryMillisMax);
          }
        }
        if (first == null) {
          gate.awaitHold(nemesis, () -> halted);
        }
        if (halted) {
          active.remove(entry);
          return;
        }
        if (nemesis.takesShapes()) {
          aim = Aims.of(cluster, planned, first == null ? Optional.empty() : first.aim);
          aim.ifPresent(reservation::aimAt);
        }
        recovery.faultBegan();
        injectAndHeal(reservation);
      }
    }

    /** The fault starts when it has its targets, not while it waits for them. */
    private void begin() {
      if (startMillis < 0) {
        if (first == null) {
          span = gate.join(nemesis, () -> halted);
        }
        long changes = active.changes();
        // The second fault of a pair must not wait for probes, and expects no peer to be ready.
        if (first == null) {
          ready = cluster.peers().stream().filter(cluster::isReady).collect(Collectors.toSet());
        }
        startMillis = nowMillis();
        active.start(entry, changes);
      }
    }

    private void injectAndHeal(Reservations.Reservation reservation) throws InterruptedException {
      Nemesis.Injection injection = null;
      String description = nemesis.name();
      String verified = null;
      String error = null;
      ServerExits.Window window = recovery.exits().open(nemesis, reservation::targets);
      try {
        if (!nemesis.scope().reservesTargets()) {
          begin();
        }
        injection = nemesis.inject(cluster, reservation);
        begin();
        description = injection.description();
        active.injected(entry, injection, reservation.targets(), ready);
        onlyPeer(injection, reservation.targets()).ifPresent(this::notePeerFault);
        recorder.mark("harness", "fault", description);
        progress.say(at(startMillis) + label() + ": " + description);
        verified = isShort() ? lastBriefly(injection) : last(injection);
      } catch (NemesisException | IOException e) {
        error = unlessServerEnded(String.valueOf(e.getMessage()));
      } catch (RuntimeException e) {
        error = e.toString();
      } finally {
        // Heal it even if the run is stopped early.
        begin();
        active.healing(entry);
        error = finish(injection, error, reservation.targets(), window);
        failed = error != null;
        active.remove(entry);
        String shape = Aims.shapeOf(planned, aim, first != null);
        made.add(
            new Made(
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
      progress.say(
          at(nowMillis())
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
    private @Nullable String unlessServerEnded(String error) throws InterruptedException {
      cluster.lookForExits();
      if (nemesis.mayEndServers()
          || !recovery.exits().isAnySince(startMillis < 0 ? nowMillis() : startMillis)) {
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
        recovery.faultEnded(nemesis.scope());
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
      peerFaults.add(
          new PeerFault(nemesis.name(), startMillis, peer, ready.containsAll(cluster.peers())));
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
        if (!Readiness.await(cluster, peer, recoveryMillisMax)) {
          halted = true;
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
          if (!(active.wasOverlapped(entry) || recovering) || nowMillis() > deadline) {
            throw e;
          }
          TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
      }
    }
  }

  private static @Nullable String heal(
      Nemesis.@Nullable Injection injection, @Nullable String before) throws InterruptedException {
    if (injection == null) {
      return before;
    }
    boolean interrupted = Thread.interrupted();
    try {
      injection.heal();
      return before;
    } catch (IOException | RuntimeException e) {
      return before == null ? "it could not be healed: " + e.getMessage() : before;
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private void sleepUntil(long millis) throws InterruptedException {
    TimeUnit.MILLISECONDS.sleep(millis - nowMillis());
  }

  private long nowMillis() {
    return TimeUnit.NANOSECONDS.toMillis(nowNanos.getAsLong());
  }

  static String at(long millis) {
    return String.format(Locale.ROOT, "%6.1f s  ", millis / 1000.0);
  }
}
