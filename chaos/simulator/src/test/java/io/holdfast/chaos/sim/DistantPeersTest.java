package io.holdfast.chaos.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.sim.cluster.ClientHost;
import io.holdfast.chaos.sim.cluster.ClientNetwork;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.chaos.sim.plan.Plan;
import io.holdfast.client.ClientListener;
import io.holdfast.client.Lease;
import io.holdfast.raft.core.ReplicationLimits;
import io.holdfast.raft.core.Timing;
import io.holdfast.raft.driver.NodeLimits;
import io.holdfast.raft.driver.SnapshotPolicy;
import io.holdfast.raft.sim.PeerClock;
import io.holdfast.raft.sim.PeerNetwork;
import io.holdfast.raft.sim.SimWorld;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The delays and timeouts that docs/operations.md names, with the production client. */
class DistantPeersTest {
  private static final long MILLI = 1_000_000;
  private static final long SEEDS = Long.getLong("holdfast.seeds", 2);
  private static final Duration TTL = Duration.ofSeconds(10);
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

  @ParameterizedTest(name = "{0} peers, {1} ms each way")
  @CsvSource({"3, 50", "5, 50", "3, 100", "5, 100"})
  void theDefaultTimeoutsKeepTheLeaderAndTheLeases(int peers, long delayMillis) {
    for (long seed = 1; seed <= SEEDS; seed++) {
      new Run(seed, peers, delayMillis, Timing.DEFAULT, TTL).holdALease();
    }
  }

  @ParameterizedTest(name = "{0} peers, {1} ms each way")
  @CsvSource({"3, 150", "5, 300"})
  void timeoutsThatGrowWithTheDelayDoTheSame(int peers, long delayMillis) {
    Timing usual = Timing.DEFAULT;
    Timing timing =
        new Timing(
            usual.heartbeatMillis(),
            6 * delayMillis,
            12 * delayMillis,
            usual.commitNotifyMicros(),
            usual.disconnectDelayMaxMillis(),
            usual.gatherMicrosMax());
    for (long seed = 1; seed <= SEEDS; seed++) {
      new Run(seed, peers, delayMillis, timing, Duration.ofMillis(200 * delayMillis)).holdALease();
    }
  }

  /** The client is as far from every peer as the peers are from each other. */
  private static final class Run {
    private final long seed;
    private final Duration ttl;
    private final SimWorld world;
    private final Cluster cluster;
    private final ClientHost host;

    Run(long seed, int peers, long delayMillis, Timing timing, Duration ttl) {
      this.seed = seed;
      this.ttl = ttl;
      long nearest = delayMillis * MILLI;
      long farthest = nearest + nearest / 20;
      Plan plan =
          new Plan(
              peers,
              1,
              0,
              Set.of(),
              0,
              false,
              new Plan.Node(
                  timing, SnapshotPolicy.DEFAULT, ReplicationLimits.DEFAULT, NodeLimits.DEFAULT),
              new Plan.Clients(ttl.toMillis(), REQUEST_TIMEOUT.toMillis(), 0, 1),
              new PeerNetwork.Conditions(nearest, farthest, 0, 0, 0, true, false),
              MILLI,
              2 * MILLI,
              0,
              false);
      world = new SimWorld(seed, false);
      cluster = new Cluster(world, plan, false, world.random());
      cluster.peers().forEach(ServicePeer::start);
      cluster.clientNetwork().degrade(0, new ClientNetwork.Link(nearest, farthest, null));
      List<String> endpoints = cluster.endpoints().subList(0, peers);
      host =
          new ClientHost(
              world,
              cluster.clientNetwork(),
              new ClientHost.Settings(0, endpoints, ttl, REQUEST_TIMEOUT, new PeerClock(0, 0)),
              world.random().of("client", 0),
              new ClientListener() {});
    }

    /** Holds it for longer than its TTL, and as long again after the leader has failed. */
    void holdALease() {
      await(() -> cluster.leader().filter(ServicePeer::isReadyLeader).isPresent());
      ServicePeer leader = cluster.leader().orElseThrow();
      long term = leader.core().currentTerm();
      CompletableFuture<Lease> granted = host.client().lock("held").acquireAsync();
      await(granted::isDone);
      Lease lease = granted.join();

      outlastTheTtl();
      assertThat(cluster.peers())
          .as("seed %d: the terms", seed)
          .allMatch(peer -> peer.core().currentTerm() == term);
      assertThat(leader.isReadyLeader()).as("seed %d: still the leader", seed).isTrue();
      assertThat(lease.isValid()).as("seed %d: the lease", seed).isTrue();

      if (seed % 2 == 0) {
        cluster.crash(leader);
      } else {
        leader.pauseUntil(Long.MAX_VALUE / 2);
      }
      outlastTheTtl();
      assertThat(lease.isValid()).as("seed %d: the lease after a failover", seed).isTrue();
    }

    private void outlastTheTtl() {
      world.runUntil(world.now() + ttl.toNanos() * 6 / 5);
      assertThat(world.violation()).isEmpty();
    }

    private void await(BooleanSupplier condition) {
      long deadline = world.now() + 60_000 * MILLI;
      while (!condition.getAsBoolean()) {
        assertThat(world.stepOnce(deadline)).as("seed %d: %s", seed, world.violation()).isTrue();
      }
    }
  }
}
