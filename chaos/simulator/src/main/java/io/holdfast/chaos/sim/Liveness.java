package io.holdfast.chaos.sim;

import io.holdfast.api.Limits;
import io.holdfast.chaos.sim.checks.Checks;
import io.holdfast.chaos.sim.clients.Clients;
import io.holdfast.chaos.sim.clients.HandOverProbe;
import io.holdfast.chaos.sim.clients.OrderedLocksProbe;
import io.holdfast.chaos.sim.clients.ServiceProbe;
import io.holdfast.chaos.sim.cluster.ClientHost;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.chaos.sim.plan.Plan;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.core.RaftCore;
import io.holdfast.raft.core.Role;
import io.holdfast.raft.sim.Electorate;
import io.holdfast.raft.sim.MessageText;
import io.holdfast.raft.sim.SimWorld;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The phase after the faults: a majority works, and everything must come to rest. Each step takes
 * the peers that must work, and returns whether the run is still clean.
 */
final class Liveness {
  /** Longer than the patience of the clients, so everything they began has ended by then. */
  private static final long REST_MILLIS_MAX = 30_000;

  /** Within this time a majority elects a leader, and a peer gets on even over a slow disk. */
  private static final long SETTLE_MILLIS_MAX = 5_000;

  /** A peer that gets on gets this many times more. */
  private static final int SETTLE_STEPS_MAX = 12;

  /** Within this time a client notices that its peer is useless, and finds another one. */
  private static final long WATCH_MILLIS_MAX = 20_000;

  /** It may first try peers that are no longer members, or not yet. */
  private static final long WATCH_MILLIS_PER_NEWCOMER = 5_000;

  /** One operation of a client waits and holds for fewer TTLs than this. */
  private static final int REST_TTLS_MAX = 10;

  /** A peer times out a request that was lost on its way to the leader after 5 s. */
  private static final long SERVICE_MILLIS_MAX = 10_000;

  private static final long CALM_MILLIS = 500;

  private final SimWorld world;
  private final Stepper time;
  private final Cluster cluster;
  private final Plan plan;
  private final Checks checks;
  private final Clients clients;
  private final long restMillisMax;

  Liveness(
      SimWorld world, Stepper time, Cluster cluster, Plan plan, Checks checks, Clients clients) {
    this.world = world;
    this.time = time;
    this.cluster = cluster;
    this.plan = plan;
    this.checks = checks;
    this.clients = clients;
    this.restMillisMax = Math.max(REST_MILLIS_MAX, REST_TTLS_MAX * plan.client().ttlMillis());
  }

  /** A leader becomes ready, and the clients work under it for a while. */
  boolean recovers(Set<ServicePeer> core) {
    return getsReadyLeader(core) && time.pass(clients.enduranceMillis());
  }

  /** For clients that begin nothing new. */
  boolean comesToRest(Set<ServicePeer> core) {
    long watchMillisMax =
        Math.max(WATCH_MILLIS_MAX, 2 * plan.client().ttlMillis())
            + (plan.identities() - plan.peers()) * WATCH_MILLIS_PER_NEWCOMER;
    // If the majority needs the last peer, no release commits until that peer has the log.
    long committed = committed();
    passWhileCatchingUp(core, () -> leastApplied(core) >= committed);
    boolean rests =
        time.await(
                "I17",
                restMillisMax,
                () -> clients.busy().isEmpty(),
                () -> "clients are still busy: " + clients.busy())
            && time.await(
                "abandoned",
                restMillisMax,
                () -> checks.abandoned().isEmpty(),
                () -> "no client owns " + checks.abandoned())
            && settles(core)
            && reachesLevel(core)
            && time.await(
                "watch",
                watchMillisMax,
                () -> checks.observers().missing().isEmpty(),
                () -> checks.observers().missing().orElseThrow())
            && handsOverCachedLock()
            && nestsBesideMultiLock()
            && everyPeerServes(world, time, () -> cluster.members(core))
            && time.pass(CALM_MILLIS);
    if (rests) {
      cluster.members(core).forEach(checks.replicas()::checkState);
      world.coverage().mark("watch: complete at the end");
    }
    return world.violation().isEmpty();
  }

  /** Starts all peers, which must elect a leader in time. */
  static boolean bootstraps(Stepper time, Cluster cluster, long millisMax) {
    cluster.peers().forEach(ServicePeer::start);
    return hasLeader(time, cluster, millisMax);
  }

  static boolean hasLeader(Stepper time, Cluster cluster, long millisMax) {
    return time.await("liveness", millisMax, () -> cluster.leader().isPresent(), () -> "no leader");
  }

  /** Each of these peers reports that it is ready, and serves a client that uses no other. */
  static boolean everyPeerServes(
      SimWorld world, Stepper time, Supplier<Collection<ServicePeer>> peers) {
    return everyPeerServes(world, time, peers, SERVICE_MILLIS_MAX);
  }

  static boolean everyPeerServes(
      SimWorld world, Stepper time, Supplier<Collection<ServicePeer>> peers, long millisMax) {
    ServiceProbe probe = new ServiceProbe(world);
    return time.await(
        "liveness",
        millisMax,
        () -> probe.obstacles(peers.get()).isEmpty(),
        () -> String.join("; ", probe.obstacles(peers.get())));
  }

  /**
   * A leader is ready once a majority has its log. After a long outage that can take longer than
   * the election, so an elected leader gets more time while the last peer stores or applies more,
   * or the middle one stores more: after a restore, the last one may wait for the first commit.
   */
  private boolean getsReadyLeader(Set<ServicePeer> core) {
    Supplier<BooleanSupplier> progress =
        () -> {
          BooleanSupplier catchesUp =
              growth(() -> shortestLog(core), () -> medianLog(core), () -> leastApplied(core));
          // A leader whose log demotes it commits that, and hands over before it is ready.
          BooleanSupplier commits = growth(this::committed);
          return () -> catchesUp.getAsBoolean() && (commits.getAsBoolean() || hasElected(core));
        };
    if (!isMetDuring(progress, SETTLE_STEPS_MAX, () -> leads(core))) {
      world.violate("liveness", "within " + SETTLE_MILLIS_MAX + " ms: " + whyNoLeader(core));
    }
    return world.violation().isEmpty();
  }

  private static boolean hasElected(Set<ServicePeer> core) {
    return core.stream().anyMatch(peer -> peer.isUp() && peer.core().role() == Role.LEADER);
  }

  /**
   * Waits in steps until {@code done} holds or a check fails, and gives up after a step without
   * progress.
   *
   * @param progress is called before each step, and its result afterwards
   * @return false if it gave up
   */
  private boolean isMetDuring(
      Supplier<BooleanSupplier> progress, int stepsMax, BooleanSupplier done) {
    for (int step = 1; step <= stepsMax; step++) {
      BooleanSupplier progressed = progress.get();
      if (time.isMet(SETTLE_MILLIS_MAX, done) || world.violation().isPresent()) {
        return true;
      }
      if (!progressed.getAsBoolean()) {
        break;
      }
      world.coverage().exempt("liveness: peers that make progress get 5 s more");
    }
    return false;
  }

  /** Tells whether one of the measures has grown since this call. */
  private static BooleanSupplier growth(LongSupplier... measures) {
    long[] before = Stream.of(measures).mapToLong(LongSupplier::getAsLong).toArray();
    return () ->
        IntStream.range(0, before.length).anyMatch(at -> measures[at].getAsLong() > before[at]);
  }

  private long committed() {
    return cluster.invariants().committed();
  }

  private boolean handsOverCachedLock() {
    List<ClientHost> hosts = clients.caching();
    if (hosts.size() < 2) {
      return true;
    }
    CompletableFuture<?> probe =
        new HandOverProbe(world, cluster, plan, hosts.get(0), hosts.get(1)).start();
    return time.await("I17", restMillisMax, probe::isDone, () -> "no answer about a cached lock");
  }

  private boolean nestsBesideMultiLock() {
    List<ClientHost> hosts = clients.running();
    if (hosts.size() < 2) {
      return true;
    }
    CompletableFuture<?> probe =
        new OrderedLocksProbe(world, cluster, hosts.get(0), hosts.get(1)).start();
    return time.await("I17", restMillisMax, probe::isDone, () -> "no answer about nested locks");
  }

  /**
   * A member may fetch a long log in small batches over a slow disk, so the time starts again as
   * long as the last peer makes progress.
   */
  private void passWhileCatchingUp(Set<ServicePeer> core, BooleanSupplier done) {
    isMetDuring(() -> growth(() -> leastApplied(core)), SETTLE_STEPS_MAX - 1, done);
  }

  private boolean settles(Set<ServicePeer> core) {
    passWhileCatchingUp(core, () -> agree(core));
    return time.await(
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
        || time.await(
            "versions",
            SETTLE_MILLIS_MAX,
            () -> cluster.ledger().level() == Limits.FEATURE_LEVEL,
            () -> "current peers stay at feature level " + cluster.ledger().level());
  }

  private long leastApplied(Set<ServicePeer> core) {
    return indexes(core, RaftCore::appliedIndex).min().orElse(0);
  }

  private long shortestLog(Set<ServicePeer> core) {
    return logs(core).min().orElse(0);
  }

  private long medianLog(Set<ServicePeer> core) {
    long[] sorted = logs(core).sorted().toArray();
    return sorted.length == 0 ? 0 : sorted[(sorted.length - 1) / 2];
  }

  /** Less one entry for each term, so that elections alone are no progress. */
  private LongStream logs(Set<ServicePeer> core) {
    return indexes(core, node -> node.lastEntry().index() - node.currentTerm());
  }

  private LongStream indexes(Set<ServicePeer> core, ToLongFunction<RaftCore> index) {
    return cluster.members(core).stream()
        .mapToLong(peer -> peer.isUp() ? index.applyAsLong(peer.core()) : 0);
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
    return commit >= committed();
  }

  private static String describe(Set<ServicePeer> core) {
    return core.stream().map(Liveness::describe).collect(Collectors.joining("; "));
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
