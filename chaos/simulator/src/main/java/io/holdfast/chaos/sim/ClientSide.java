package io.holdfast.chaos.sim;

import io.holdfast.raft.sim.SimWorld;
import java.util.List;

/** Connects the checks of what clients are promised, and the faults aimed at them, to a cluster. */
final class ClientSide {
  /** What the faults aim with. */
  record Parts(Tenancy tenancy, LeaseCheck leases, ShareCheck shares) {}

  private final SimWorld world;
  private final Cluster cluster;
  private final Ledger ledger;
  private final ClockBounds clocks;
  private final TimedEnds ends;
  private final Parts parts;
  private final ClientFaults faults;
  private final HiddenGrants hiddenGrants;
  private final CacheCheck cache;
  private final RetryProbe retries;
  private final ResizeProbe resizes;

  /**
   * @param cluster has its truth and its network of clients already
   */
  ClientSide(SimWorld world, Cluster cluster, Plan plan, Tenancy tenancy) {
    this.world = world;
    this.cluster = cluster;
    LockTruth truth = cluster.truth();
    ledger = truth.ledger();
    clocks = new ClockBounds(world, plan);
    ends = new TimedEnds(world, clocks);
    LeaseCheck leases = new LeaseCheck(world, ledger, clocks);
    ShareCheck shares = new ShareCheck(world, cluster, tenancy, ledger);
    cache = new CacheCheck(world, ledger, clocks);
    parts = new Parts(tenancy, leases, shares);
    faults = new ClientFaults(world, cluster, plan, parts);
    hiddenGrants = new HiddenGrants(world, cluster, plan, leases, faults);
    QuorumCheck quorum = new QuorumCheck(world, cluster);
    cluster.network().watch(quorum);
    retries = new RetryProbe(world, cluster, tenancy);
    resizes = new ResizeProbe(world, cluster, tenancy);
    TimedFiber.EXCLUSIVE.forEach(truth::followInLedger);
    truth.followInLedger(TimedFiber.PERMITS);
    CachedFiber.LOCKS.forEach(truth::followInLedger);
    truth.followInLedger(HandOverProbe.LOCK);
    RetryProbe.LOCKS.forEach(truth::followInLedger);
    List.of(
            ends,
            leases,
            cache,
            shares,
            new DeadlockCheck(world, truth),
            retries,
            resizes,
            faults,
            hiddenGrants)
        .forEach(ledger::listen);
    List.<ClientNetwork.Tap>of(leases, cache, shares, faults, quorum)
        .forEach(cluster.clientNetwork()::tap);
  }

  void start() {
    retries.start();
    resizes.start();
    tick();
  }

  private void tick() {
    ends.tick(cluster.peers());
    parts.shares().tick();
    world.afterMillis(TimedEnds.TICK_MILLIS, this::tick);
  }

  LeaseCheck leases() {
    return parts.leases();
  }

  CacheCheck cache() {
    return cache;
  }

  ResizeProbe resizes() {
    return resizes;
  }

  ClientFaults faults() {
    return faults;
  }

  HiddenGrants hiddenGrants() {
    return hiddenGrants;
  }

  ClockBounds clocks() {
    return clocks;
  }

  /**
   * The holds and waits that are left, but for kept locks. Once all calls have ended, no client
   * knows of them: they were refused, withdrawn, released or never heard of.
   */
  List<Ledger.Stake> abandoned() {
    return ledger.open().stream().filter(stake -> !stake.isKept()).toList();
  }
}
