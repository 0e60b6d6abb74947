package io.holdfast.raft.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.driver.ReadCallback;
import io.holdfast.raft.sim.PeerNetwork;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A leader is heard, but its links are too slow for what they carry. All times are virtual. */
class StalledLeaderScenarioTest {
  private static final long BITS_PER_SECOND = 128_000;

  /** Ten seconds of a slow link. */
  private static final int BURST_BYTES = 160_000;

  private final RaftCluster cluster = new RaftCluster(3, 1);
  private final PeerNetwork network = cluster.network().network();
  private final RaftPeer leader = settledLeader();
  private final long term = leader.core().currentTerm();

  private RaftPeer settledLeader() {
    cluster.agree("together", 3);
    cluster.runMillis(100);
    return cluster.awaitLeader();
  }

  private void limitUplink(RaftPeer peer, long bitsPerSecond) {
    for (RaftPeer other : cluster.others(peer)) {
      network.setBandwidthOneWay(peer.id(), other.id(), bitsPerSecond);
    }
  }

  private void awaitSuccessorOf(RaftPeer former, long millisMax) {
    cluster.runUntil(
        "another leader",
        millisMax,
        () -> cluster.steadyLeader().filter(it -> it != former).isPresent());
  }

  /** One message arrives in fragments, and of many each arrives whole and in time. */
  @ParameterizedTest
  @CsvSource({"1, 1500", "80, 1700"})
  void aLeaderWhoseUplinkTricklesIsReplaced(int messages, long millisMax) {
    limitUplink(leader, BITS_PER_SECOND);
    for (int i = 0; i < messages; i++) {
      cluster.propose(leader, new byte[BURST_BYTES / messages]);
      cluster.runMillis(1);
    }
    awaitSuccessorOf(leader, millisMax);
  }

  @Test
  void aLeaderWhoseRepliesQueueUpIsReplacedAlthoughNothingIsWritten() {
    for (RaftPeer follower : cluster.others(leader)) {
      network.setBandwidthOneWay(follower.id(), leader.id(), 2_000);
    }
    cluster.runMillis(3_000);
    ReadCallback reader = Recording.read(new ArrayList<>());
    assertThat(leader.node().execute(() -> leader.node().readIndex(reader))).isTrue();
    awaitSuccessorOf(leader, 2_200);
  }

  @Test
  void aLeaderStaysWhileNoOtherMajorityCanForm() {
    cluster.others(leader).get(0).crash();
    limitUplink(leader, BITS_PER_SECOND);
    RaftCluster.Outcome write = cluster.propose(leader, new byte[BURST_BYTES]);
    cluster.runUntil("the write ends", 11_000, write::isOver);
    assertThat(write.applied()).isPresent();
    assertThat(leader.core().currentTerm()).isEqualTo(term);
  }

  @Test
  void oneSlowFollowerDoesNotDisturbTheLeader() {
    RaftPeer slow = cluster.others(leader).get(0);
    network.setBandwidth(leader.id(), slow.id(), BITS_PER_SECOND);
    cluster.propose(leader, new byte[BURST_BYTES]);
    cluster.runMillis(11_000);
    assertThat(slow.core().commitIndex()).isEqualTo(leader.core().commitIndex());
    assertThat(slow.core().currentTerm()).isEqualTo(term);
  }

  @Test
  void ifAllLinksAreSlowElectionsEndAndLaterASlowLeaderIsReplacedAgain() {
    cluster.peers().forEach(peer -> limitUplink(peer, BITS_PER_SECOND));
    int applied = 0;
    while (cluster.nowMillis() < 120_000) {
      RaftCluster.Outcome write = cluster.propose(cluster.awaitLeader(), new byte[BURST_BYTES / 2]);
      cluster.runUntil("the write ends", 20_000, write::isOver);
      applied += write.applied().isPresent() ? 1 : 0;
    }
    RaftPeer last = cluster.awaitLeader();
    assertThat(last.core().currentTerm()).isLessThanOrEqualTo(term + 2);
    assertThat(applied).isGreaterThanOrEqualTo(20);

    cluster.others(last).forEach(peer -> limitUplink(peer, 0));
    cluster.runMillis(31_000);
    cluster.propose(last, new byte[BURST_BYTES]);
    awaitSuccessorOf(last, 1_500);
  }

  @Test
  void aLeaderThatIsTheOnlySlowPeerLeftIsReplacedAfterTheLongerStall() {
    cluster.peers().forEach(peer -> limitUplink(peer, BITS_PER_SECOND));
    RaftPeer current = leader;
    for (int election = 0; election < 2; election++) {
      cluster.propose(current, new byte[BURST_BYTES / 4]);
      awaitSuccessorOf(current, 5_000);
      cluster.runMillis(3_000);
      current = cluster.awaitLeader();
    }
    cluster.others(current).forEach(peer -> limitUplink(peer, 0));
    cluster.propose(current, new byte[4 * BURST_BYTES]);
    awaitSuccessorOf(current, 6_500);
  }

  @Test
  void theLimitGrowsUntilAWriteFitsThroughSlowLinks() {
    cluster.peers().forEach(peer -> limitUplink(peer, BITS_PER_SECOND));
    int appliedInARow = 0;
    while (appliedInARow < 3 && cluster.nowMillis() < 400_000) {
      cluster.runUntil("a leader", 60_000, () -> cluster.steadyLeader().isPresent());
      RaftCluster.Outcome write = cluster.propose(cluster.awaitLeader(), new byte[512 << 10]);
      cluster.runUntil("the write ends", 70_000, write::isOver);
      appliedInARow = write.applied().isPresent() ? appliedInARow + 1 : 0;
    }
    assertThat(appliedInARow).isEqualTo(3);
  }
}
