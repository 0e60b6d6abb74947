package io.holdfast.chaos.sim;

import io.holdfast.api.Limits;
import io.holdfast.chaos.sim.checks.Checks;
import io.holdfast.chaos.sim.checks.Judge;
import io.holdfast.chaos.sim.clients.Clients;
import io.holdfast.chaos.sim.clients.HandOverProbe;
import io.holdfast.chaos.sim.clients.Probes;
import io.holdfast.chaos.sim.clients.RestoreCheck;
import io.holdfast.chaos.sim.clients.SimEnvironment;
import io.holdfast.chaos.sim.cluster.Backup;
import io.holdfast.chaos.sim.cluster.ClientHost;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.chaos.sim.faults.Nemesis;
import io.holdfast.chaos.sim.plan.Plan;
import io.holdfast.chaos.sim.plan.SimOptions;
import io.holdfast.checker.history.History;
import io.holdfast.locks.LockStateMachine;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.core.RaftCore;
import io.holdfast.raft.core.Role;
import io.holdfast.raft.sim.Electorate;
import io.holdfast.raft.sim.MessageText;
import io.holdfast.raft.sim.SeededRandom;
import io.holdfast.raft.sim.SimWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One run of the simulation: first a phase with faults in which no check may fail, then a phase in
 * which a majority works and everything must come to rest, and then the judgement of what the
 * clients saw. It has no static state, so runs are independent.
 */
public final class SimRun {
  private static final long MILLI = 1_000_000;

  /** A healed majority has a leader within this time. */
  private static final long LEADER_MILLIS_MAX = 5_000;

  /** Longer than the patience of the clients, so everything they began has ended by then. */
  private static final long REST_MILLIS_MAX = 30_000;

  /** Within this time a peer that is behind gets on, even over a slow disk. */
  private static final long SETTLE_MILLIS_MAX = 5_000;

  /** A peer that gets on gets this many times more. */
  private static final int SETTLE_STEPS_MAX = 12;

  /** Within this time a client notices that its peer is useless, and finds another one. */
  private static final long WATCH_MILLIS_MAX = 20_000;

  /** It may first try peers that are no longer members, or not yet. */
  private static final long WATCH_MILLIS_PER_NEWCOMER = 5_000;

  private static final long EXTERNAL_MILLIS_MAX = 180_000;

  private final SimWorld world;
  private final Plan plan;
  private final Cluster cluster;
  private final Checks checks;
  private final Clients clients;
  private final Probes probes;
  private final Nemesis nemesis;
  private final List<Nemesis.Action> schedule;
  private final SimOptions options;
  private final long seed;
  private final @Nullable ExternalWorkload external;
  private @Nullable SimObserver observer;
  private boolean undecided;

  /**
   * @param old the run from whose backup this one is restored; null for a new cluster
   */
  private SimRun(
      long seed, SimOptions options, @Nullable ExternalWorkload external, @Nullable SimRun old) {
    this.seed = seed;
    this.external = external;
    this.options = options;
    world = new SimWorld(seed, options.tracing());
    plan = old == null ? Plan.draw(world.random(), options) : old.plan.afterRestore();
    schedule = Nemesis.schedule(world.random(), plan);
    cluster =
        new Cluster(world, plan, external == null, (old == null ? world : old.world).random());
    checks = new Checks(world, cluster, plan);
    clients = new Clients(world, cluster, plan, options.kept(), checks);
    probes = new Probes(world, cluster, plan, checks);
    nemesis = new Nemesis(world, cluster, plan, checks, clients);
  }

  /**
   * Runs one seed, on the calling thread only.
   *
   * @return its outcome; the same for the same seed and options on every machine
   */
  public static SimOutcome run(long seed, SimOptions options) {
    return new SimRun(seed, options, null, null).run();
  }

  /**
   * Runs one seed with clients of the caller's own in place of the simulator's.
   *
   * @param external of this run alone; what it does must follow from its environment
   */
  public static SimOutcome run(long seed, SimOptions options, ExternalWorkload external) {
    return new SimRun(seed, options, external, null).run();
  }

  /** The same, and records the faults and the states of the peers. The outcome is unchanged. */
  public static SimOutcome run(
      long seed, SimOptions options, ExternalWorkload external, SimObserver observer) {
    SimRun run = new SimRun(seed, options, external, null);
    run.observer = observer;
    SimOutcome outcome = run.run();
    observer.ended(run.plan, run.schedule, outcome.virtualNanos());
    return outcome;
  }

  private boolean runUntil(long nanos) {
    if (observer == null) {
      return world.runUntil(nanos);
    }
    while (world.violation().isEmpty() && world.stepOnce(nanos)) {
      observer.sample(world.now(), cluster.peers());
    }
    return world.violation().isEmpty();
  }

  private void start() {
    cluster.peers().forEach(ServicePeer::start);
    if (external == null) {
      clients.start(checks.leases(), checks.cache());
      probes.startRivals();
      checks.tick();
    } else {
      external.begin(new SimEnvironment(world, cluster.clientNetwork(), cluster.endpoints()));
    }
    probes.start();
  }

  private SimOutcome run() {
    try {
      start();
      phases();
      if (world.violation().isEmpty() && external == null) {
        nemesis.backup().ifPresent(this::restore);
      }
    } catch (RuntimeException uncaught) {
      world.violate("I17", "uncaught " + uncaught);
    }
    boolean ended = world.violation().isEmpty();
    if (ended) {
      checks.history().close();
    }
    Map<String, History> histories = checks.history().histories();
    if (ended) {
      undecided |= !new Judge(world).judge(histories);
    }
    List<String> lines = new ArrayList<>();
    lines.add(plan.toString());
    for (Nemesis.Action action : schedule) {
      if (options.kept().keepsAction(action.number())) {
        lines.add(action.toString());
      }
    }
    return new SimOutcome(
        seed,
        options,
        world.violation().orElse(null),
        undecided,
        world.hash(),
        world.events(),
        world.now(),
        checks.history().operations(),
        checks.history().grants(),
        cluster.invariants().committed(),
        world.coverage(),
        clients.begun(),
        lines,
        List.copyOf(world.trace()),
        histories);
  }

  /** Numbers of the faults that the seed draws with these options, for a minimiser. */
  static Set<Integer> actions(long seed, SimOptions options) {
    SeededRandom draws = new SeededRandom(seed);
    Set<Integer> numbers = new TreeSet<>();
    Nemesis.schedule(draws, Plan.draw(draws, options)).forEach(it -> numbers.add(it.number()));
    numbers.removeIf(it -> !options.kept().keepsAction(it));
    return numbers;
  }

  private void restore(Backup backup) {
    SimRun next = new SimRun(world.random().of("restored", 0).nextLong(), options, null, this);
    next.runRestored(backup, cluster);
    next.world.trace().forEach(line -> world.note("restored", () -> line));
    world.mix(next.world.hash());
    world.coverage().add(next.world.coverage());
    undecided = next.undecided;
    next.world
        .violation()
        .ifPresent(it -> world.violate(it.check(), "in the restored cluster: " + it.message()));
  }

  private void runRestored(Backup backup, Cluster old) {
    RandomGenerator random = world.random().of("restore", 0);
    ServicePeer founder = cluster.peers().get(random.nextInt(plan.peers()));
    Optional<EntryId> last = backup.restoreTo(founder, random.nextLong(1, Long.MAX_VALUE));
    if (last.isEmpty()) {
      return;
    }
    cluster.invariants().restoredAt(last.get());
    LockStateMachine saved = backup.load();
    RestoreCheck check = new RestoreCheck(world, cluster, saved, old);
    probes.restoredFrom(saved);
    start();
    check.loaded(founder.machine());
    phases();
    if (world.violation().isEmpty()) {
      check.probe();
    }
    if (await("restore", SETTLE_MILLIS_MAX, check::isAnswered, () -> "no answer")) {
      world.coverage().mark("restore: restored cluster served");
      checks.history().close();
      undecided = !new Judge(world).judge(checks.history().histories());
    }
  }

  private void phases() {
    nemesis.carryOut(schedule, options.kept());
    if (!runUntil(plan.faultMillis() * MILLI)) {
      return;
    }
    world.note("nemesis", () -> "heals");
    Set<ServicePeer> core = nemesis.end();
    if (!getsReadyLeader(core)) {
      return;
    }
    // Under a sound majority for a while longer.
    if (!runUntil(world.now() + 500 * MILLI)) {
      return;
    }
    clients.finish();
    if (!endExternal()) {
      return;
    }
    if (!await(
            "I17",
            REST_MILLIS_MAX,
            () -> clients.busy().isEmpty(),
            () -> "clients are still busy: " + clients.busy())
        || !await(
            "abandoned",
            REST_MILLIS_MAX,
            () -> checks.abandoned().isEmpty(),
            () -> "no client owns " + checks.abandoned())
        || !settles(core)
        || !reachesLevel(core)
        || !await(
            "watch",
            WATCH_MILLIS_MAX + (plan.identities() - plan.peers()) * WATCH_MILLIS_PER_NEWCOMER,
            () -> checks.observers().missing().isEmpty(),
            () -> checks.observers().missing().orElseThrow())
        || !handsOverCachedLock()) {
      return;
    }
    if (runUntil(world.now() + 500 * MILLI)) {
      cluster.members(core).forEach(checks.replicas()::checkState);
      world.coverage().mark("watch: complete at the end");
    }
  }

  /**
   * A leader is ready once a majority has its log. After a long outage that can take longer than
   * the election, so an elected leader gets more time while the last peer stores or applies more.
   */
  private boolean getsReadyLeader(Set<ServicePeer> core) {
    for (int step = 1; step <= SETTLE_STEPS_MAX; step++) {
      long logBefore = shortestLog(core);
      long appliedBefore = leastApplied(core);
      if (isMet(LEADER_MILLIS_MAX, () -> leads(core)) || world.violation().isPresent()) {
        return world.violation().isEmpty();
      }
      boolean elected =
          core.stream().anyMatch(peer -> peer.isUp() && peer.core().role() == Role.LEADER);
      if (!elected || (shortestLog(core) <= logBefore && leastApplied(core) <= appliedBefore)) {
        break;
      }
    }
    world.violate("liveness", "within " + LEADER_MILLIS_MAX + " ms: " + whyNoLeader(core));
    return false;
  }

  private boolean handsOverCachedLock() {
    List<ClientHost> hosts = clients.caching();
    if (hosts.size() < 2) {
      return true;
    }
    CompletableFuture<?> probe =
        new HandOverProbe(world, cluster, plan, hosts.get(0), hosts.get(1)).start();
    return await("I17", REST_MILLIS_MAX, probe::isDone, () -> "no answer about a cached lock");
  }

  private boolean endExternal() {
    if (external == null) {
      return true;
    }
    CompletableFuture<Void> drained = external.drain();
    if (!await("I17", EXTERNAL_MILLIS_MAX, drained::isDone, () -> "the workload did not drain")) {
      return false;
    }
    CompletableFuture<Void> finished = external.finish();
    return await("I17", EXTERNAL_MILLIS_MAX, finished::isDone, () -> "the workload did not finish");
  }

  /**
   * A new member may fetch a long log in small batches over a slow disk, so the time begins anew as
   * long as the last peer gets on.
   */
  private boolean settles(Set<ServicePeer> core) {
    for (int step = 1; step < SETTLE_STEPS_MAX; step++) {
      long before = leastApplied(core);
      if (isMet(SETTLE_MILLIS_MAX, () -> agree(core))) {
        return world.violation().isEmpty();
      }
      if (leastApplied(core) <= before) {
        break;
      }
    }
    return await(
        "liveness",
        SETTLE_MILLIS_MAX,
        () -> agree(core),
        () -> "peers differ, or members are changing: " + describe(core));
  }

  /** If every member that ever ran is healthy and current, the cluster uses all features. */
  private boolean reachesLevel(Set<ServicePeer> core) {
    Set<PeerId> members = cluster.configuration().members().keySet();
    boolean due =
        cluster.peers().stream()
            .filter(peer -> members.contains(peer.id()))
            .allMatch(peer -> core.contains(peer) && peer.featureLevel() == Limits.FEATURE_LEVEL);
    return !due
        || await(
            "versions",
            SETTLE_MILLIS_MAX,
            () -> cluster.ledger().level() == Limits.FEATURE_LEVEL,
            () -> "current peers stay at feature level " + cluster.ledger().level());
  }

  private long leastApplied(Set<ServicePeer> core) {
    return least(core, RaftCore::appliedIndex);
  }

  /** Less one entry for each term, so that elections alone are no progress. */
  private long shortestLog(Set<ServicePeer> core) {
    return least(core, node -> node.lastEntry().index() - node.currentTerm());
  }

  private long least(Set<ServicePeer> core, ToLongFunction<RaftCore> index) {
    return cluster.members(core).stream()
        .mapToLong(peer -> peer.isUp() ? index.applyAsLong(peer.core()) : 0)
        .min()
        .orElse(0);
  }

  private boolean await(
      String check, long millisMax, BooleanSupplier condition, Supplier<String> otherwise) {
    boolean met = isMet(millisMax, condition);
    if (!met && world.violation().isEmpty()) {
      world.violate(check, "within " + millisMax + " ms: " + otherwise.get());
    }
    return met && world.violation().isEmpty();
  }

  private boolean isMet(long millisMax, BooleanSupplier condition) {
    long until = world.now() + millisMax * MILLI;
    boolean met = condition.getAsBoolean();
    while (!met && world.violation().isEmpty() && world.now() < until) {
      runUntil(Math.min(until, world.now() + 5 * MILLI));
      met = condition.getAsBoolean();
    }
    return met;
  }

  /** Tells a fault of the product from a schedule that destroyed more than a cluster survives. */
  private static String whyNoLeader(Set<ServicePeer> core) {
    String premise = Electorate.elects(core) ? "can" : "cannot";
    return "no leader, and these logs and stores " + premise + " elect one: " + describe(core);
  }

  private boolean leads(Set<ServicePeer> core) {
    return cluster.leader().filter(core::contains).isPresent();
  }

  /**
   * No change of members is incomplete, and all peers that must work have applied everything that
   * is committed.
   */
  private boolean agree(Set<ServicePeer> core) {
    if (cluster.configuration().isJoint()) {
      return false;
    }
    long commit = -1;
    for (ServicePeer peer : cluster.members(core)) {
      if (!peer.isUp()) {
        return false;
      }
      RaftCore node = peer.core();
      if (commit < 0) {
        commit = node.commitIndex();
      }
      if (node.commitIndex() != commit || node.appliedIndex() != commit) {
        return false;
      }
    }
    return commit >= cluster.invariants().committed();
  }

  private static String describe(Set<ServicePeer> core) {
    return core.stream().map(SimRun::describe).collect(Collectors.joining("; "));
  }

  private static String describe(ServicePeer peer) {
    if (!peer.isUp()) {
      return peer.id() + " is down";
    }
    RaftCore node = peer.core();
    return "%s %s term=%d vote=%s commit=%d applied=%d last=%s %s"
        .formatted(
            peer.id(),
            node.role(),
            node.currentTerm(),
            node.votedFor().map(PeerId::toString).orElse("none"),
            node.commitIndex(),
            node.appliedIndex(),
            node.lastEntry(),
            MessageText.of(node.configuration()));
  }
}
