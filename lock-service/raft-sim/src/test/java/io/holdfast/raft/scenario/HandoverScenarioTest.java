package io.holdfast.raft.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.core.ReplicationLimits;
import io.holdfast.raft.driver.NodeLimits;
import io.holdfast.raft.driver.ProposalFailure;
import io.holdfast.raft.message.Message.TimeoutNow;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class HandoverScenarioTest {
  @Test
  @DisplayName("S135 S142 leadership moves under load without an election timeout")
  void leadershipMovesUnderLoad() {
    RaftCluster cluster = new RaftCluster(3, 1);
    RaftPeer leader = cluster.awaitLeader();
    RaftPeer target = cluster.others(leader).get(0);
    target.health().syncMillis(5, 10);
    List<RaftCluster.Outcome> outcomes = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      outcomes.add(cluster.propose(leader, "load " + i));
      cluster.runMillis(1);
    }
    List<String> ends = new ArrayList<>();
    leader
        .node()
        .execute(() -> leader.node().transferLeadership(target.id(), Recording.transfer(ends)));
    long before = cluster.nowMillis();
    cluster.runUntil("the target leads", 600, target::isLeader);
    assertThat(cluster.nowMillis() - before).isLessThan(200);
    assertThat(ends).containsExactly("handed over");
    cluster.agree("after", 3);
    assertThat(outcomes).allMatch(RaftCluster.Outcome::isOver);
  }

  @Test
  @DisplayName("S137 S140 a lost request to campaign costs one election timeout at most")
  void aLostRequestToCampaignIsGivenUp() {
    RaftCluster cluster = new RaftCluster(3, 2);
    RaftPeer leader = cluster.awaitLeader();
    RaftPeer target = cluster.others(leader).get(0);
    cluster.network().dropWhen((to, message) -> message instanceof TimeoutNow);
    List<String> ends = new ArrayList<>();
    leader
        .node()
        .execute(() -> leader.node().transferLeadership(target.id(), Recording.transfer(ends)));
    RaftCluster.Outcome refused = cluster.propose(leader, "meanwhile");
    cluster.runMillis(10);
    assertThat(refused.failure()).get().isInstanceOf(ProposalFailure.Busy.class);
    cluster.runMillis(700);
    assertThat(ends).hasSize(1).allMatch(end -> end.startsWith("failed"));
    assertThat(leader.isLeader()).isTrue();
    cluster.agree("goes on", 3);
  }

  @Test
  @DisplayName("S171 a leader that closes hands over and answers everything")
  void aClosingLeaderHandsOver() {
    RaftCluster cluster = new RaftCluster(3, 3);
    RaftPeer leader = cluster.awaitLeader();
    RaftCluster.Outcome last = cluster.propose(leader, "last");
    leader.node().execute(leader.node()::beginClose);
    RaftCluster.Outcome late = cluster.propose(leader, "late");
    long before = cluster.nowMillis();
    cluster.runUntil("the close", 1_000, leader.node()::isClosed);
    leader.node().close();
    assertThat(last.isOver()).isTrue();
    assertThat(late.failure()).get().isInstanceOf(ProposalFailure.Busy.class);
    assertThat(leader.node().execute(() -> {})).isFalse();
    cluster.runUntil(
        "a successor", 300, () -> cluster.others(leader).stream().anyMatch(RaftPeer::isLeader));
    assertThat(cluster.nowMillis() - before).isLessThan(300);
  }

  @Test
  void aClosingLeaderStaysUntilItsSuccessorCanServe() {
    RaftCluster cluster = new RaftCluster(3, 3);
    RaftPeer leader = cluster.awaitLeader();
    cluster.agree("all are up to date", 3);
    List<RaftPeer> others = cluster.others(leader);
    cluster.network().cut(others.get(0).id(), others.get(1).id());

    leader.node().execute(leader.node()::beginClose);
    cluster.runUntil("the close", 100, leader.node()::isClosed);

    assertThat(others).anyMatch(peer -> peer.core().isLeaderReady());
  }

  @Test
  @DisplayName("S170 S073 a slow state machine slows proposers down, with definite refusals")
  void aSlowStateMachineSlowsProposersDown() {
    RaftCluster cluster =
        new RaftCluster(
            3,
            4,
            settings ->
                settings
                    .withLimits(new NodeLimits(1_000, 1 << 20, 1_000, 1, 1 << 20))
                    .withReplication(
                        new ReplicationLimits(1 << 16, 64, 1 << 20, 10_000, 100, 1 << 20)),
            0);
    RaftPeer leader = cluster.awaitLeader();
    List<RaftCluster.Outcome> outcomes = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      outcomes.add(cluster.propose(leader, "x".repeat(1_000)));
    }
    cluster.runMillis(500);
    assertThat(outcomes).allMatch(RaftCluster.Outcome::isOver);
    assertThat(outcomes.stream().filter(o -> o.applied().isPresent())).hasSize(10);
    assertThat(outcomes.stream().filter(o -> o.failure().isPresent()))
        .allMatch(o -> o.failure().get() instanceof ProposalFailure.Busy);
  }
}
