package io.holdfast.chaos.sim;

import io.holdfast.chaos.sim.checks.MajorityCheck;
import io.holdfast.chaos.sim.clients.LeaseHolders;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.Publisher;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.chaos.sim.faults.DiskTrouble;
import io.holdfast.chaos.sim.faults.PeerFaults;
import io.holdfast.chaos.sim.plan.Failover;
import io.holdfast.chaos.sim.plan.SimOptions;
import io.holdfast.chaos.sim.plan.SlowDisks;
import io.holdfast.raft.sim.SimWorld;
import java.util.List;
import java.util.Random;
import java.util.Set;

/**
 * One run of the attack {@code disks}: all peers have {@link SlowDisks} for minutes, and in half of
 * the runs the leader fails meanwhile. {@link LeaseHolders} must keep their leases, and writes must
 * succeed within the {@link MajorityCheck}'s bound plus the time of the fsyncs.
 */
final class DisksRun {
  private static final long MILLI = 1_000_000;
  private static final long START_MILLIS_MAX = 5_000;
  private static final long WRITER_TTL_MILLIS = 3_600_000;

  /** A write that is lost, an election, its repetition after a split vote, and the next write. */
  private static final int FSYNCS_IN_A_ROW_MAX = 12;

  /** The first slow write may look like a disk that hangs, and a vote may be split. */
  private static final int TERMS_MAX = 3;

  private final SimWorld world;
  private final Stepper time;
  private final SlowDisks disks;
  private final Cluster cluster;
  private final LeaseHolders holders;
  private final Publisher writer = new Publisher("writer");
  private final MajorityCheck check;
  private final long boundMillis;

  private DisksRun(long seed, SimOptions options) {
    world = new SimWorld(seed, options.tracing());
    time = new Stepper(world);
    disks = SlowDisks.draw(world.random(), options);
    cluster = Cluster.withDefaultLimits(world, disks.plan());
    holders = new LeaseHolders(world, cluster, disks.plan().client());
    boundMillis =
        MajorityCheck.boundMillis(disks.plan().node().timing())
            + FSYNCS_IN_A_ROW_MAX * disks.fsyncMillisMax()
            + 2 * disks.writeEveryMillis();
    check = new MajorityCheck(world, cluster, writer, disks.writeEveryMillis(), boundMillis);
  }

  static SimOutcome run(long seed, SimOptions options) {
    DisksRun run = new DisksRun(seed, options);
    SimRun.play(run.world, run::live, run.holders::exit);
    return SimOutcome.withoutHistories(
        seed,
        options,
        run.world,
        run.cluster,
        run.holders.leases(),
        Set.of(),
        List.of(run.disks.toString()));
  }

  private void live() {
    if (!Liveness.bootstraps(time, cluster, START_MILLIS_MAX)) {
      return;
    }
    writer.acquire(cluster.leader().orElseThrow(), WRITER_TTL_MILLIS);
    // At intervals, so that their keep-alives meet the trouble at different moments.
    for (int client = 1; client < disks.plan().clients(); client++) {
      holders.add();
      time.pass(disks.plan().client().ttlMillis() / 3 / disks.plan().clients());
    }
    if (!awaitLeases(START_MILLIS_MAX)) {
      return;
    }
    check.start();
    long termBefore = newestTerm();
    DiskTrouble trouble = new DiskTrouble(world, cluster.peers(), disks);
    trouble.begin();
    holders.add();
    long halfMillis = disks.plan().faultMillis() / 2;
    if (!awaitLeases(boundMillis)
        || !time.pass(halfMillis)
        || !Liveness.hasLeader(time, cluster, boundMillis)) {
      return;
    }
    long terms = newestTerm() - termBefore;
    if (terms > TERMS_MAX && disks.pattern() != SlowDisks.Pattern.SEPARATE_STALLS) {
      world.violate("leader-kept", terms + " terms pass, although no disk is better than another");
      return;
    }
    disks.outage().ifPresent(outage -> failLeader(outage, halfMillis));
    time.pass(halfMillis);
    trouble.end();
    if (time.pass(disks.plan().client().ttlMillis())) {
      Liveness.everyPeerServes(world, time, cluster::peers);
    }
  }

  private long newestTerm() {
    return cluster.peers().stream().mapToLong(it -> it.core().currentTerm()).max().orElseThrow();
  }

  private boolean awaitLeases(long millisMax) {
    return time.await(
        "liveness", millisMax, () -> writer.wasGranted() && holders.allHold(), () -> "no grant");
  }

  private void failLeader(Failover.Outage outage, long millis) {
    ServicePeer leader = cluster.leader().orElseThrow();
    world.coverage().mark("slow disks: leader, " + Failover.title(outage));
    check.failing(List.of(leader));
    new PeerFaults(world, cluster, disks.plan().clients(), writer)
        .inflict(
            outage, leader, millis * MILLI, new Random(world.random().of("outage", 0).nextLong()));
  }
}
