package io.holdfast.raft.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.driver.RaftNodeSettings;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What the leader knows of the programs of the others, while a cluster is upgraded. */
class FeatureLevelTest {
  private static RaftCluster cluster(List<Integer> levels) {
    return new RaftCluster(
        levels.size(), 1, s -> s.withFeatureLevel(levels.get(s.self().value() - 1)), 0);
  }

  @Test
  void theLeaderKnowsTheLevelThatEveryMemberHasAnnounced() {
    RaftCluster cluster = cluster(List.of(3, 2, 3));
    cluster.agree("all answer", 3);
    RaftPeer leader = cluster.awaitLeader();
    assertThat(leader.node().status().featureLevel()).isEqualTo(2);
    assertThat(cluster.others(leader)).allMatch(p -> p.node().status().featureLevel() == 0);
  }

  @Test
  void aMemberThatHasNotAnsweredHoldsTheLevelDown() {
    RaftCluster cluster = cluster(List.of(1, 1, 1));
    cluster.agree("founded", 3);
    RaftPeer former = cluster.awaitLeader();
    RaftPeer silent = cluster.others(former).get(0);
    silent.crash();
    former.crash();
    former.start();
    cluster.agree("without the silent one", 2);
    assertThat(cluster.awaitLeader().node().status().featureLevel()).isZero();
    silent.start();
    cluster.agree("with it", 3);
    RaftPeer leader = cluster.awaitLeader();
    cluster.runUntil("all confirm the level", 200, () -> leader.core().commonFeatureLevel() == 1);
  }

  @Test
  void aNewClusterKnowsItsLevelWithTheFirstAnswers() {
    RaftCluster cluster = cluster(List.of(3, 3, 3));
    RaftPeer founder = cluster.peer(1);
    cluster.runUntil(
        "both have answered",
        5_000,
        () -> founder.core().trackers().stream().filter(it -> it.featureLevel() == 3).count() == 2);
    assertThat(founder.core().commonFeatureLevel()).isEqualTo(3);
  }

  @Test
  void aMemberThatStopsJustBeforeTheLastUpgradeHoldsTheLevelDown() {
    RaftCluster cluster = cluster(List.of(3, 3, 2));
    cluster.agree("all answer", 3);
    RaftPeer leader = cluster.peer(1);
    RaftPeer rolledBack = cluster.peer(2);
    RaftPeer upgraded = cluster.peer(3);
    rolledBack.crash();
    restart(upgraded, 3);
    long until = cluster.nowMillis() + 1_000;
    while (cluster.nowMillis() < until) {
      cluster.step();
      assertThat(leader.core().commonFeatureLevel()).isLessThan(3);
    }
    restart(rolledBack, 2);
    cluster.runUntil("the lower level", 1_000, () -> leader.core().commonFeatureLevel() == 2);
    restart(rolledBack, 3);
    cluster.runUntil("the higher level", 1_000, () -> leader.core().commonFeatureLevel() == 3);
  }

  private static void restart(RaftPeer peer, int level) {
    peer.crash();
    peer.configure(
        RaftNodeSettings.defaults(peer.id(), peer.initialConfiguration()).withFeatureLevel(level));
    peer.start();
  }
}
