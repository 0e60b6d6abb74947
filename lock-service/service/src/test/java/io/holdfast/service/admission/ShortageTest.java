package io.holdfast.service.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Reply;
import io.holdfast.raft.driver.SnapshotPolicy;
import io.holdfast.service.ServiceCluster;
import io.holdfast.service.ServicePeer;
import io.holdfast.service.call.Refusals;
import io.holdfast.service.metrics.PeerCounter;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Peers that run short of disk, memory or file descriptors. */
class ShortageTest {
  private static final Optional<String> FULL = Optional.of("the disk is nearly full");

  private final ServiceCluster cluster = new ServiceCluster(3);

  @Test
  void aLeaderThatRunsShortHandsOverToTheOnlyPeerThatDoesNot() {
    for (ServicePeer fit : cluster.peers()) {
      List<ServicePeer> shorts = cluster.peers().stream().filter(peer -> peer != fit).toList();
      shorts.forEach(peer -> peer.service().refuseGrowth(FULL));

      assertThat(cluster.world.runUntil(() -> cluster.settledLeader() == fit, 20_000)).isTrue();
      long term = fit.node().status().term();
      for (ServicePeer peer : cluster.peers()) {
        ServiceCluster.Client client = cluster.client(peer);
        long session = client.openSession(fit.id() + " asked by " + peer.id(), 60_000);
        client.call(Reply.Granted.class, ServiceCluster.acquire(session, 1, "x" + session, 0));
      }
      cluster.world.runMillis(20_000);
      assertThat(fit.node().status().ready()).isTrue();
      assertThat(fit.node().status().term()).as("leadership stays there").isEqualTo(term);
      shorts.forEach(peer -> peer.service().refuseGrowth(Optional.empty()));
      cluster.world.runMillis(20_000);
      assertThat(fit.node().status().term()).as("also afterwards").isEqualTo(term);
    }
  }

  @Test
  void leadershipDoesNotGoRoundAmongPeersThatAllRunShort() {
    ServicePeer leader = cluster.settledLeader();
    long term = leader.node().status().term();
    cluster.peers().forEach(peer -> peer.service().refuseGrowth(FULL));

    cluster.world.runMillis(60_000);

    assertThat(cluster.settledLeader()).isSameAs(leader);
    assertThat(leader.node().status().term()).isEqualTo(term);
    assertThat(leader.service().state()).isEqualTo(new PeerState(true, true, "leads", FULL));
    cluster.peers().forEach(peer -> peer.service().refuseGrowth(Optional.empty()));
    cluster.client(leader).openSession("there is room again", 60_000);
  }

  @Test
  void aForwardedRequestThatMeetsAShortageIsNotCountedAsForbidden() {
    ServicePeer leader = cluster.settledLeader();
    ServiceCluster.Client client = cluster.client(cluster.follower());
    long session = client.openSession("asks a follower", 60_000);
    leader.service().refuseGrowth(FULL);

    Reply.Failed refusal =
        client.call(Reply.Failed.class, ServiceCluster.acquire(session, 1, "x", 0));

    assertThat(refusal).isEqualTo(Refusals.shortage(FULL.orElseThrow()));
    assertThat(leader.service().metrics().count(PeerCounter.FORWARDED_FORBIDDEN)).isZero();
  }

  @Test
  void aPeerThatWaitsForItsDiskIsNotReadyAndSaysWhy() {
    ServicePeer follower = cluster.follower();
    follower.service().refuseGrowth(FULL);
    follower.health().stallUntil(Long.MAX_VALUE);
    cluster.client(cluster.settledLeader()).openSession("something to write", 60_000);

    assertThat(cluster.world.runUntil(() -> !follower.service().state().ready(), 20_000)).isTrue();
    assertThat(follower.service().state())
        .isEqualTo(new PeerState(true, false, "is waiting for its disk: the disk is nearly full"));

    follower.health().stallUntil(0);
    assertThat(cluster.world.runUntil(() -> follower.service().state().ready(), 20_000)).isTrue();
  }

  @Test
  void aPeerWithoutRoomForTheSnapshotThatItNeedsIsNotReady() {
    SnapshotPolicy often = new SnapshotPolicy(10, 1 << 20, 0, 1 << 10, 2);
    ServiceCluster tight = new ServiceCluster(3, node -> node.withSnapshots(often), same -> same);
    ServiceCluster.Client client = tight.client(tight.settledLeader());
    ServicePeer follower = tight.follower();
    follower.crash();
    tight.world.runMillis(5_000);
    for (int i = 0; i < 50; i++) {
      client.openSession("session " + i, 60_000);
    }
    follower.health().refuseSnapshots(1);
    follower.start();
    tight.world.runMillis(5_000);
    assertThat(follower.service().state())
        .isEqualTo(new PeerState(true, false, "is waiting for its disk"));

    follower.health().refuseSnapshots(0);

    assertThat(tight.world.runUntil(() -> follower.service().state().ready(), 20_000)).isTrue();
  }
}
