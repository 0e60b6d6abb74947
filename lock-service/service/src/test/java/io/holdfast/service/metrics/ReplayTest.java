package io.holdfast.service.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Reply;
import io.holdfast.raft.driver.SnapshotPolicy;
import io.holdfast.service.ServiceCluster;
import io.holdfast.service.ServicePeer;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a peer reads from its disk at its start has not just happened. */
class ReplayTest {
  private final ServiceCluster cluster =
      new ServiceCluster(
          1,
          settings -> settings.withSnapshots(new SnapshotPolicy(20, 1 << 20, 100, 1 << 10, 2)),
          UnaryOperator.identity());

  private void grant(String name, int count) {
    ServiceCluster.Client client = cluster.client(cluster.settledLeader());
    long session = client.openSession(name, 600_000);
    for (int i = 1; i <= count; i++) {
      client.call(Reply.Granted.class, ServiceCluster.acquire(session, i, name + "/" + i, 0));
    }
    cluster.world.runMillis(1_000);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void countersAndMinutesLeaveOutTheSnapshotAndTheLogOfARestart(boolean allRestart) {
    grant("before", 30);
    List<ServicePeer> restarted = allRestart ? cluster.peers() : List.of(cluster.follower());
    restarted.forEach(ServicePeer::crash);
    restarted.forEach(ServicePeer::start);
    cluster.world.runMillis(5_000);

    grant("after", 2);
    cluster.world.runMillis(60_000);

    for (ServicePeer peer : restarted) {
      assertThat(peer.node().status().snapshotIndex()).isPositive();
      assertThat(peer.service().metrics().count(PeerCounter.SNAPSHOTS_RESTORED)).isZero();
      assertThat(peer.service().metrics().count(PeerCounter.GRANTS)).isEqualTo(2);
      assertThat(peer.service().recentMinutes()).map(Minute::grants).containsExactly(2L);
    }
  }
}
