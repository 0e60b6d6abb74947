package io.holdfast.raft.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.sim.PeerNetwork;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the simulated network does with frames that wait for a slow link. */
class QueuedFramesTest {
  private final RaftCluster cluster = new RaftCluster(3, 1);
  private final PeerNetwork network = cluster.network().network();
  private final RaftPeer leader = cluster.awaitLeader();
  private final RaftPeer follower = cluster.others(leader).get(0);

  @BeforeEach
  void aFrameWaitsForAMinute() {
    cluster.agree("together", 3);
    network.setBandwidthOneWay(leader.id(), follower.id(), 80_000);
    cluster.propose(leader, new byte[600_000]);
    cluster.runMillis(100);
    assertThat(follower.core().lastEntry()).isNotEqualTo(leader.core().lastEntry());
  }

  @Test
  void theyContinueAtANewRate() {
    network.setBandwidthOneWay(leader.id(), follower.id(), 8_000_000);
    cluster.runMillis(550);
    assertThat(follower.core().lastEntry()).isNotEqualTo(leader.core().lastEntry());
    cluster.runMillis(100);
    assertThat(follower.core().lastEntry()).isEqualTo(leader.core().lastEntry());
  }

  @Test
  void aDroppedConnectionLosesThem() {
    network.cut(follower.id(), leader.id());
    cluster.runMillis(1_500);
    assertThat(network.queueNanos(leader.id(), follower.id())).isLessThan(1_000_000_000);
    cluster.runMillis(60_000);
    assertThat(follower.core().lastEntry()).isNotEqualTo(leader.core().lastEntry());
  }
}
