package io.holdfast.chaos.sim;

import io.holdfast.chaos.sim.checks.Checks;
import io.holdfast.chaos.sim.checks.HistoryRecorder;
import io.holdfast.chaos.sim.checks.Judge;
import io.holdfast.chaos.sim.clients.Clients;
import io.holdfast.chaos.sim.clients.LagProbe;
import io.holdfast.chaos.sim.clients.LongTimers;
import io.holdfast.chaos.sim.clients.Probes;
import io.holdfast.chaos.sim.clients.RestoreCheck;
import io.holdfast.chaos.sim.clients.SimEnvironment;
import io.holdfast.chaos.sim.cluster.Backup;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.chaos.sim.faults.Nemesis;
import io.holdfast.chaos.sim.plan.Plan;
import io.holdfast.chaos.sim.plan.ScheduleFilter;
import io.holdfast.locks.LockStateMachine;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.sim.SimWorld;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The life of one cluster with its own clients, checks and faults: first a phase with faults in
 * which no check may fail, then {@link Liveness}, and then the judgement of what the clients saw.
 */
final class Generation {
  private static final long EXTERNAL_MILLIS_MAX = 180_000;
  private static final long RESTORED_ANSWER_MILLIS_MAX = 5_000;

  /** Longer than the delay of any link, so that clients see their connections close. */
  private static final long CLOSING_MILLIS = 100;

  private final SimWorld world;
  private final Stepper time;
  private final Stage stage;
  private final ScheduleFilter kept;
  private final @Nullable ExternalWorkload external;
  private final Cluster cluster;
  private final Checks checks;
  private final Clients clients;
  private final Probes probes;
  private final Nemesis nemesis;
  private @Nullable RestoreCheck restored;
  private @Nullable Backup backup;
  private long firstIndex;
  private boolean undecided;

  Generation(
      SimWorld whole,
      Stepper time,
      Stage stage,
      ScheduleFilter kept,
      @Nullable ExternalWorkload external) {
    this.world = whole.part(stage.draws());
    this.time = time;
    this.stage = stage;
    this.kept = kept;
    this.external = external;
    Plan plan = stage.plan();
    cluster = new Cluster(world, plan, external == null, whole.random());
    checks = new Checks(world, cluster, plan);
    clients = new Clients(world, cluster, plan, kept, checks);
    probes = new Probes(world, cluster, plan, checks);
    nemesis = new Nemesis(world, cluster, plan, checks, clients);
  }

  void start() {
    cluster.peers().forEach(ServicePeer::start);
    if (external != null) {
      external.begin(new SimEnvironment(world, cluster.clientNetwork(), cluster.endpoints()));
      probes.start();
      return;
    }
    clients.start(checks.leases(), checks.cache());
    checks.tick();
    if (stage.plan().isLong()) {
      // The probes send many requests each second, and would be most of its cost.
      new LongTimers(world, cluster).start();
      new LagProbe(world, cluster).start();
    } else {
      probes.startRivals();
      probes.start();
    }
  }

  /** Restores the backup on one peer, and starts all. */
  void startFrom(Backup source, List<Cluster> earlier) {
    RandomGenerator random = world.random().of("restore", 0);
    ServicePeer founder = cluster.peers().get(random.nextInt(stage.plan().peers()));
    Optional<EntryId> last = source.restoreTo(founder, random.nextLong(1, Long.MAX_VALUE));
    if (last.isEmpty()) {
      return;
    }
    firstIndex = last.get().index();
    cluster.invariants().restoredAt(last.get());
    LockStateMachine saved = source.load();
    RestoreCheck check = new RestoreCheck(world, cluster, saved, earlier);
    restored = check;
    probes.restoredFrom(saved);
    checks.periods().ifPresent(periods -> periods.restoredFrom(source));
    start();
    check.loaded(founder.machine());
  }

  /** Runs all phases, or until a check fails. */
  void live() {
    nemesis.carryOut(stage.schedule(), kept);
    if (!time.pass(stage.plan().faultMillis())) {
      return;
    }
    world.note("nemesis", () -> "heals");
    Set<ServicePeer> core = nemesis.end();
    Liveness liveness = new Liveness(world, time, cluster, stage.plan(), checks, clients);
    if (!liveness.recovers(core)) {
      return;
    }
    clients.finish();
    if (!endExternal() || !liveness.comesToRest(core)) {
      return;
    }
    backup = nemesis.backup().orElse(null);
    if (servesAfterRestore()) {
      history().close();
      undecided = !new Judge(world).judge(history().histories());
    }
  }

  private boolean endExternal() {
    if (external == null) {
      return true;
    }
    CompletableFuture<Void> drained = external.drain();
    if (!time.await(
        "I17", EXTERNAL_MILLIS_MAX, drained::isDone, () -> "the workload did not drain")) {
      return false;
    }
    CompletableFuture<Void> finished = external.finish();
    return time.await(
        "I17", EXTERNAL_MILLIS_MAX, finished::isDone, () -> "the workload did not finish");
  }

  private boolean servesAfterRestore() {
    RestoreCheck check = restored;
    if (check == null) {
      return true;
    }
    check.probe();
    world.coverage().mark("restore: restored cluster served");
    return time.await("restore", RESTORED_ANSWER_MILLIS_MAX, check::isAnswered, () -> "no answer");
  }

  /**
   * Stops all peers and their own clients for good.
   *
   * @param silently whether the machines vanish, so that no connection is closed
   */
  void destroy(boolean silently) {
    world.note("operator", () -> "stops the cluster");
    cluster.peers().forEach(cluster::crash);
    if (!silently) {
      time.pass(CLOSING_MILLIS);
    }
    world.end();
    time.pass(1); // The clients act on what has reached them.
  }

  /** Ends the threads of its clients, after the run. */
  void exit() {
    clients.exit();
  }

  Stage stage() {
    return stage;
  }

  Cluster cluster() {
    return cluster;
  }

  HistoryRecorder history() {
    return checks.history();
  }

  /** The backup that was taken during its life. */
  Optional<Backup> backup() {
    return Optional.ofNullable(backup);
  }

  Set<Integer> begun() {
    return clients.begun();
  }

  long leases() {
    return checks.leases().grants() + checks.cache().reuses();
  }

  long entries() {
    return cluster.invariants().committed() - firstIndex;
  }

  boolean isUndecided() {
    return undecided;
  }
}
