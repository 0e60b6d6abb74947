package io.holdfast.chaos.sim.faults;

import io.holdfast.chaos.sim.checks.FleetChecks;
import io.holdfast.chaos.sim.clients.JobHosts;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.Ledger;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.chaos.sim.plan.Failover;
import io.holdfast.chaos.sim.plan.Fault;
import io.holdfast.chaos.sim.plan.Fleet;
import io.holdfast.chaos.sim.plan.Plan;
import io.holdfast.raft.sim.SeededRandom;
import io.holdfast.raft.sim.SimWorld;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** The faults of the attack {@code jobs}. They may overlap, and each heals by itself. */
public final class FleetFaults implements Ledger.Listener {
  private static final long LASTS_MILLIS_MAX = 900_000;
  private static final long SECOND = 1_000_000_000;
  private static final double ANY_LENGTH_SHARE = 0.35;

  private final SimWorld world;
  private final Cluster cluster;
  private final Plan plan;
  private final FleetChecks checks;
  private final JobHosts hosts;
  private final List<Runnable> atNextGrant = new ArrayList<>();
  private int unhealed;
  private long healedNanos;

  public FleetFaults(
      SimWorld world, Cluster cluster, Plan plan, FleetChecks checks, JobHosts hosts) {
    this.world = world;
    this.cluster = cluster;
    this.plan = plan;
    this.checks = checks;
    this.hosts = hosts;
  }

  /**
   * Plans a fault for the round that begins. It meets a grant in flight, the first requests, the
   * queue, or the end of the first attempt.
   *
   * @param follows whether it may also meet the recovery from an earlier one
   * @param operation selects its draws
   */
  public void plan(Fault fault, boolean follows, int operation) {
    RandomGenerator random = world.random().of("job-fault", operation);
    unhealed++;
    Runnable begin =
        () -> {
          if (world.now() < healedNanos) {
            world.coverage().mark("jobs: faults overlap");
          }
          long lastsNanos = strike(fault, random, world.random().of("job-fault-shape", operation));
          healedNanos = Math.max(healedNanos, world.now() + lastsNanos);
          world.after(lastsNanos + 1, () -> unhealed--);
        };
    long withinMillis =
        follows
            ? SeededRandom.oneOf(random, 500L, 3_000L, 10_000L)
            : SeededRandom.oneOf(random, 20L, 200L, JobHosts.LONG_WORK_MILLIS / 2);
    if (random.nextInt(4) == 0) {
      atNextGrant.add(begin);
      world.afterMillis(withinMillis, this::beginAimed);
    } else {
      world.afterMillis(random.nextLong(withinMillis), begin);
    }
  }

  @Override
  public void began(Ledger.Stake stake, Ledger.Entry entry) {
    if (stake.isHold()) {
      beginAimed();
    }
  }

  private void beginAimed() {
    atNextGrant.forEach(it -> world.after(0, it));
    atNextGrant.clear();
  }

  /** Whether every planned fault has begun and healed. */
  public boolean areOver() {
    return unhealed == 0;
  }

  /**
   * Begins a fault.
   *
   * @param shape draws what a few faults have in addition: an unusual length, or a deployment
   * @return how long it lasts, in nanoseconds
   */
  private long strike(Fault fault, RandomGenerator random, RandomGenerator shape) {
    world.note("nemesis", fault::title);
    world.coverage().mark("fault: " + fault.title());
    long ttlNanos = plan.client().ttlMillis() * 1_000_000;
    long lastsNanos = SeededRandom.between(random, ttlNanos / 2, ttlNanos * 3 / 2);
    if (fault == Fault.CLIENT_CLOSE) {
      long withinNanos =
          SeededRandom.oneOf(random, SECOND / 1_000, SECOND / 100, SECOND / 100, SECOND / 10);
      hosts.deploy(withinNanos, random);
      return withinNanos;
    } else if (fault == Fault.CLIENT_CRASH) {
      hosts.crash(random);
      return 0;
    } else if (fault == Fault.CLIENT_CUT) {
      return maybeDeployDuring(cutHostsOff(anyLengthOr(2 * lastsNanos, shape)), shape);
    } else if (fault == Fault.KILL && random.nextInt(4) != 0) {
      // Mostly longer than a call's request timeout.
      long outageNanos = anyLengthOr(SeededRandom.between(random, 6 * SECOND, 24 * SECOND), shape);
      return maybeDeployDuring(killMajority(outageNanos, random), shape);
    }
    return failOnePeer(fault, anyLengthOr(lastsNanos, shape), random);
  }

  /** Most faults last about as long as a timeout, and the others have any order of magnitude. */
  private long anyLengthOr(long usualNanos, RandomGenerator random) {
    if (!SeededRandom.chance(random, ANY_LENGTH_SHARE)) {
      return usualNanos;
    }
    long millis = Fleet.anyMillis(random, 1, LASTS_MILLIS_MAX);
    if (millis < 100 || millis > 60_000) {
      world.coverage().mark("jobs: fault of " + (millis < 100 ? "milliseconds" : "minutes"));
    }
    return millis * 1_000_000;
  }

  /** Clients are then closed while their releases are pending, in sessions that may survive. */
  private long maybeDeployDuring(long outageNanos, RandomGenerator random) {
    if (random.nextInt(3) == 0 && plan.faults().contains(Fault.CLIENT_CLOSE)) {
      world.coverage().mark("jobs: deployment during an outage");
      long delayNanos = random.nextLong(Math.min(outageNanos, SECOND));
      world.after(delayNanos, () -> hosts.deploy(SECOND / 1_000, random));
    }
    return outageNanos;
  }

  private long cutHostsOff(long lastsNanos) {
    checks.serviceIsAway(lastsNanos);
    for (int host = 0; host < plan.clients(); host++) {
      for (ServicePeer peer : cluster.peers()) {
        cluster.clientNetwork().cut(host, peer);
      }
    }
    world.after(lastsNanos, cluster.clientNetwork()::healAll);
    return lastsNanos;
  }

  private long killMajority(long lastsNanos, RandomGenerator random) {
    world.coverage().mark("jobs: no majority");
    checks.serviceIsAway(lastsNanos);
    int victims = SeededRandom.oneOf(random, plan.peers(), plan.peers() / 2 + 1);
    for (ServicePeer peer : cluster.peers().subList(0, victims)) {
      cluster.crash(peer);
      world.after(lastsNanos, () -> cluster.restart(peer));
    }
    return lastsNanos;
  }

  private long failOnePeer(Fault fault, long lastsNanos, RandomGenerator random) {
    if (cluster.leader().isEmpty()) {
      world.coverage().mark("jobs: no leader to aim a fault at");
      return 0;
    }
    List<Failover.Outage> outages =
        Arrays.stream(Failover.Outage.values()).filter(it -> it.fault() == fault).toList();
    Failover.Outage outage = outages.get(random.nextInt(outages.size()));
    boolean ofLeader = random.nextInt(3) != 0;
    Failover failover =
        new Failover(plan, Optional.of(outage), ofLeader, false, 0, Failover.Route.DIRECT, 0);
    checks.peerIsAway(lastsNanos, failover.notificationMillisMax());
    new PeerOutage(world, cluster, failover).begin(outage, lastsNanos);
    return lastsNanos;
  }
}
