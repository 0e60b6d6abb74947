package io.holdfast.chaos.run;

import io.holdfast.chaos.clients.Daemons;
import io.holdfast.chaos.cluster.ClusterUnderTest;
import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.history.Recorder;
import io.holdfast.chaos.hold.Holds;
import io.holdfast.chaos.hold.Scene;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.Reservations;
import io.holdfast.chaos.nemesis.Shape;
import io.holdfast.chaos.plan.Draft;
import io.holdfast.chaos.plan.FaultPlan;
import io.holdfast.chaos.plan.FaultPlan.Planned;
import io.holdfast.chaos.report.RunRecord.Fault;
import io.holdfast.chaos.workload.Leases;
import io.holdfast.chaos.workload.OverdueLocks;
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
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * Injects the planned faults, verifies and heals them. Each lane of the plan has its own thread.
 *
 * <p>If faults overlap, each reserves the machines, links or member list that it changes, and:
 *
 * <ul>
 *   <li>A fault that is overdue is dropped, unless no fault of its kind has run yet. The report
 *       says how many were dropped.
 *   <li>One fault can hide the effect of another, so the harness tries for 60 s to verify it.
 *   <li>If a fault fails and leaves the cluster without one of its peers, no further faults start.
 *   <li>{@code availability} requires progress only during a single fault that spares a majority,
 *       or while kills, pauses and power faults together hit only a minority.
 * </ul>
 */
final class FaultDriver implements AutoCloseable {

  /** For how long a fault waits for its hold, or for the peers to recover. */
  static final long RECOVERY_MILLIS_MAX = 60_000;

  private static final long POLL_MILLIS = 250;

  private final Episode.Stage stage;
  private final List<Thread> threads = new ArrayList<>();
  private final AtomicInteger dropped = new AtomicInteger();
  private final Set<Planned> omitted = ConcurrentHashMap.newKeySet();
  private final AtomicLong round = new AtomicLong();
  private ToLongFunction<Planned> rounds = planned -> 0;
  private boolean awaitsOverdueLocks;
  private long limitMillis = Long.MAX_VALUE;
  private Deadline deadline = new Deadline(RunBudget.UNLIMITED, () -> 0);
  private int laneCount;
  private Supplier<Optional<Scene>> scenes = Optional::empty;
  private Optional<Rejoining> rejoining = Optional.empty();

  FaultDriver(
      ClusterUnderTest cluster,
      Recorder recorder,
      Holds holds,
      Recovery recovery,
      LongSupplier nowNanos,
      Progress progress,
      long recoveryMillisMax) {
    LongSupplier nowMillis = () -> TimeUnit.NANOSECONDS.toMillis(nowNanos.getAsLong());
    this.stage =
        new Episode.Stage(
            cluster,
            recorder,
            progress,
            nowMillis,
            new ActiveFaults(cluster.peers(), recorder),
            new HoldGate(holds, nowMillis, recovery, recoveryMillisMax),
            recovery,
            recoveryMillisMax,
            new AtomicBoolean(),
            new CopyOnWriteArrayList<>(),
            new CopyOnWriteArrayList<>());
  }

  /** The healed faults, in the order of their start. */
  List<Fault> made() {
    return stage.made().stream().sorted(Comparator.comparingLong(Fault::startMillis)).toList();
  }

  Episode.Stage stage() {
    return stage;
  }

  /** How far faults overlapped; empty for a plan with one lane. */
  Optional<Fact> overlap() {
    String rest =
        dropped.get() == 0
            ? ""
            : "; " + dropped + " planned faults were dropped because their lane was late";
    return laneCount < 2
        ? Optional.empty()
        : Optional.of(
            new Fact(
                "overlap",
                laneCount
                    + " lanes; at most "
                    + stage.active().peak()
                    + " faults were active at once"
                    + rest));
  }

  /**
   * Shortens the waits once a lock of these workloads is stuck. Call it before {@link #start}.
   *
   * @param hasLeases whether faults also wait for overdue locks
   */
  void watch(List<Leases> workloads, boolean hasLeases) {
    stage.gate().watch(new OverdueLocks(workloads, stage.nowMillis()), stage::say);
    awaitsOverdueLocks = hasLeases;
  }

  /** Gives each fault a scene, if there is one. Call it before {@link #start}. */
  void accompany(Supplier<Optional<Scene>> source) {
    scenes = source;
  }

  /**
   * From this time of the run's clock on, no further round begins. Call it before {@link #start}.
   */
  void limit(Draft draft, long endMillis) {
    rounds = draft::roundOf;
    limitMillis = endMillis;
  }

  /**
   * Leaves out the faults of a drawn plan for which it has no time. Call it before {@link #start}.
   */
  void keepTo(Deadline runDeadline) {
    deadline = runDeadline;
  }

  /**
   * Waits for the peers before and after each fault that outlasts. Call it before {@link #start}.
   */
  void allowFor(Rejoining peers) {
    rejoining = Optional.of(peers);
  }

  private void awaitRejoining(Planned planned) throws InterruptedException {
    if (planned.outlasts() && rejoining.isPresent()) {
      rejoining.get().await(stage.halted()::get);
    }
  }

  private boolean isTooLate(Planned planned, BooleanSupplier isOutOfTime) {
    return isOutOfTime.getAsBoolean()
        || (rounds.applyAsLong(planned) > round.get() && isPast(limitMillis));
  }

  private boolean isPast(long millis) {
    return stage.nowMillis().getAsLong() > millis;
  }

  /** Whether the verdict needs the series, so that it may extend the run. */
  private static boolean isNeeded(List<Planned> series, Shared shared) {
    return !shared.drawn()
        || series.stream().anyMatch(it -> it.outlasts() || !shared.begun().contains(it.nemesis()));
  }

  /** Any other series must have the time to end. A replay leaves out none. */
  private BooleanSupplier deadlineOf(List<Planned> series, Shared shared) {
    RunBudget budget = deadline.budget();
    long lastsMillis = series.get(series.size() - 1).endMillis() - series.get(0).atMillis();
    long endMillis =
        isNeeded(series, shared)
            ? budget.extensionsEndMillis()
            : budget.faultsEndMillis() - lastsMillis;
    return () -> shared.drawn() && isPast(endMillis);
  }

  /** The planned faults that the time limit has left out. */
  Set<Planned> omitted() {
    return Set.copyOf(omitted);
  }

  /**
   * Starts the lanes.
   *
   * @param drawn whether the run may leave out faults that are late
   */
  void start(FaultPlan plan, List<Nemesis> nemeses, boolean drawn) {
    Map<String, Nemesis> byName =
        nemeses.stream().collect(Collectors.toMap(Nemesis::name, nemesis -> nemesis));
    List<List<Planned>> lanes = plan.lanes();
    Shared shared =
        new Shared(
            byName,
            new Reservations(stage.cluster().peers(), lanes.size() > 1),
            ConcurrentHashMap.newKeySet(),
            lanes.size() > 1,
            drawn);
    laneCount = lanes.size();
    stage.gate().startSchedule();
    for (List<Planned> lane : lanes) {
      threads.add(Daemons.start("chaos-faults-" + threads.size(), () -> runLane(lane, shared)));
    }
  }

  /**
   * Starts one more fault, at the leader if it can be aimed. Call it when the lanes are {@linkplain
   * #isDone done}.
   */
  Planned extend(Nemesis nemesis, long lastsMillis, long seed) {
    long at = scheduleMillis();
    Shape shape = nemesis.takesShapes() ? Shape.LONG : Shape.SPACED;
    Planned planned =
        new Planned(nemesis.name(), at, lastsMillis, seed + at, 0, shape, false, false, true);
    Shared shared =
        new Shared(
            Map.of(nemesis.name(), nemesis),
            new Reservations(stage.cluster().peers(), false),
            ConcurrentHashMap.newKeySet(),
            false,
            true);
    threads.add(Daemons.start("chaos-extension", () -> runLane(List.of(planned), shared)));
    return planned;
  }

  private record Shared(
      Map<String, Nemesis> nemeses,
      Reservations reservations,
      Set<String> begun,
      boolean overlapping,
      boolean drawn) {}

  /** The time since {@link #start}, without the time in which faults waited for their holds. */
  private long scheduleMillis() {
    return stage.gate().scheduleMillis();
  }

  /** Whether every lane has healed its last fault. */
  boolean isDone() {
    return threads.stream().noneMatch(Thread::isAlive);
  }

  /** Stops the lanes, and waits until they have healed their faults. */
  @Override
  public void close() {
    stage.halted().set(true); // Testcontainers swallows interrupts.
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
        BooleanSupplier isOutOfTime = deadlineOf(series, shared);
        while (!stage.halted().get()
            && !isTooLate(planned, isOutOfTime)
            && !((planned.outlasts() && !omitted.isEmpty())
                || (shared.drawn() && isPast(deadline.budget().faultsEndMillis())))
            && scheduleMillis() < planned.atMillis()) {
          TimeUnit.MILLISECONDS.sleep(Math.min(POLL_MILLIS, planned.atMillis() - scheduleMillis()));
        }
        while (!stage.halted().get() && stage.active().isAnyOverdue(scheduleMillis())) {
          TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        if (stage.halted().get()) {
          return;
        }
        if (isTooLate(planned, isOutOfTime)) {
          omitted.addAll(series);
          continue;
        }
        boolean isNeeded = isNeeded(series, shared);
        boolean first = shared.begun().add(planned.nemesis());
        boolean missed = scheduleMillis() > planned.atMillis() + planned.lastsMillis();
        if (missed && !first && !planned.outlasts() && shared.drawn() && shared.overlapping()) {
          // Catching up would leave the peers no time to recover.
          dropped.addAndGet(series.size());
        } else if (isNeeded) {
          deadline.extendFor(
              () -> {
                awaitRejoining(planned);
                runSeries(series, shared, isOutOfTime);
                awaitRejoining(planned);
              });
        } else {
          runSeries(series, shared, isOutOfTime);
        }
      }
    } catch (InterruptedException stoppedEarly) {
      Thread.currentThread().interrupt();
    }
  }

  /** A fault and those that follow it. To their hold they are one fault. */
  private void runSeries(List<Planned> series, Shared shared, BooleanSupplier isOutOfTime)
      throws InterruptedException {
    // A plan without shapes keeps to its times, whether it is drawn or replayed.
    if (series.get(0).shape() != null && !shared.overlapping()) {
      stage.gate().awaitRecovery(() -> stage.halted().get() || isOutOfTime.getAsBoolean());
      if (awaitsOverdueLocks) {
        stage
            .gate()
            .awaitLocks(() -> stage.halted().get() || isPast(deadline.budget().locksEndMillis()));
      }
    }
    if (isTooLate(series.get(0), isOutOfTime)) {
      omitted.addAll(series);
      return;
    }
    round.accumulateAndGet(rounds.applyAsLong(series.get(0)), Math::max);
    TrafficEpisode last = null;
    try {
      for (Planned planned : series) {
        if (last != null && (stage.halted().get() || last.error != null)) {
          return;
        }
        // It prepares while the fault waits for its hold, or for the gap within a pair.
        Optional<Scene> scene = scenes.get();
        if (last != null) {
          TimeUnit.MILLISECONDS.sleep(planned.atMillis() - last.planned().endMillis());
        }
        Nemesis nemesis = Objects.requireNonNull(shared.nemeses().get(planned.nemesis()));
        last = new TrafficEpisode(stage, nemesis, planned, last, scene, isOutOfTime);
        last.run(shared.reservations(), shared.overlapping());
      }
    } finally {
      if (last != null) {
        last.endSpan();
      }
    }
  }

  static String at(long millis) {
    return String.format(Locale.ROOT, "%6.1f s  ", millis / 1000.0);
  }
}
