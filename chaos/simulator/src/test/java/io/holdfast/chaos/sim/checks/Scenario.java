package io.holdfast.chaos.sim.checks;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Limits;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.chaos.sim.plan.Fault;
import io.holdfast.chaos.sim.plan.Plan;
import io.holdfast.chaos.sim.plan.Sizes;
import io.holdfast.raft.core.ReplicationLimits;
import io.holdfast.raft.core.Timing;
import io.holdfast.raft.driver.NodeLimits;
import io.holdfast.raft.driver.SnapshotPolicy;
import io.holdfast.raft.sim.PeerNetwork;
import io.holdfast.raft.sim.SimWorld;
import java.util.Set;

/** A cluster for a scripted test, which unlike a seed keeps its meaning when the code changes. */
public final class Scenario {
  static final long TTL_MILLIS = 3_000;

  public final SimWorld world = new SimWorld(1, false);
  final Plan plan;
  public final Cluster cluster;

  public Scenario(int peers, SnapshotPolicy snapshots) {
    this(peers, snapshots, Set.of(), Sizes.PRODUCTION);
  }

  /** The faults only shape the plan; none is injected. */
  Scenario(int peers, SnapshotPolicy snapshots, Set<Fault> faults, Sizes sizes) {
    plan =
        new Plan(
            peers,
            1,
            0,
            faults,
            0,
            false,
            new Plan.Node(Timing.DEFAULT, snapshots, ReplicationLimits.DEFAULT, NodeLimits.DEFAULT),
            new Plan.Clients(TTL_MILLIS, 4_000, 0, 1),
            new PeerNetwork.Conditions(80_000, 600_000, 0, 0, 0, true, false),
            100_000,
            900_000,
            0,
            false);
    cluster = Cluster.withSizes(world, plan, sizes);
  }

  /** Starts the peers, and returns their leader. */
  public ServicePeer start() {
    cluster.peers().forEach(ServicePeer::start);
    pass(2_000);
    assertThat(cluster.ledger().level()).isEqualTo(Limits.FEATURE_LEVEL);
    return cluster.leader().orElseThrow();
  }

  /** Lets time pass, in which no check may fail. */
  public void pass(long millis) {
    world.runUntil(world.now() + millis * 1_000_000);
    assertThat(world.violation()).isEmpty();
  }
}
