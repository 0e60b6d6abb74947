package io.holdfast.raft.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.EntryId;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.membership.MembershipChange;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The members have changed, and neither the log nor the configuration file of a peer says so. */
class UnknownAddressScenarioTest {
  @Test
  void aPeerThatWasDownFollowsALeaderThatJoinedMeanwhile() {
    RaftCluster cluster = grownWhileTheThirdWasDown();
    handOver(cluster, cluster.peer(4));
    cluster.peer(3).start();
    cluster.agree("all five", 5);
    assertThat(cluster.peer(4).isLeader()).isTrue();
  }

  @Test
  void aPeerThatWasDownVotesForACandidateThatJoinedMeanwhile() {
    RaftCluster cluster = grownWhileTheThirdWasDown();
    cluster.peer(1).crash();
    cluster.peer(2).crash();
    cluster.peer(3).start();
    cluster.agree("three of five", 3);
  }

  static LongStream seeds() {
    return LongStream.rangeClosed(1, 20);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aLoneFounderHearsAMemberThatHasNotCampaignedYet(long seed) {
    RaftCluster cluster = new RaftCluster(1, seed);
    cluster.agree("alone", 1);
    cluster.addVoter(2, 2);
    RaftPeer founder = cluster.peer(1);
    cluster.isolate(founder); // so no closed connection tells of its end
    founder.crash();
    founder.loseStore();
    cluster.reconnect(founder);
    founder.start();
    if (seed % 2 == 0) {
      cluster.peer(2).crash(); // and then it misses no leader
      cluster.peer(2).start();
    }
    cluster.runMillis(5_000);
    assertThat(founder.core().lastEntry()).isEqualTo(EntryId.NONE);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void removedFoundersBeginNoClusterWithAMemberThatLostItsStore(long seed) {
    RaftCluster cluster = new RaftCluster(3, seed);
    cluster.agree("the founders", 3);
    cluster.addVoter(4, 4);
    cluster.addVoter(5, 5);
    handOver(cluster, cluster.peer(4));
    cluster.reconfigure(
        MembershipChange.remove(new PeerId(1)).and(MembershipChange.remove(new PeerId(3))));
    cluster.runMillis(10_000);
    // The member hears its leader, but gets nothing to store.
    cluster.network().cutOneWay(new PeerId(2), new PeerId(4));
    for (int id : List.of(1, 3, 2)) {
      cluster.peer(id).crash();
      cluster.peer(id).loseStore();
    }
    for (int id : List.of(1, 3, 2)) {
      cluster.peer(id).start();
      cluster.runMillis(cluster.random().nextInt(500));
    }
    cluster.runMillis(5_000);
    assertThat(cluster.peer(1).core().lastEntry()).isEqualTo(EntryId.NONE);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPeerThatWasDownIsToldOfItsRemoval(boolean storeLost) {
    RaftCluster cluster = grownWhileTheThirdWasDown();
    RaftPeer removed = cluster.peer(3);
    cluster.reconfigure(MembershipChange.remove(removed.id()));
    handOver(cluster, cluster.peer(4));
    if (storeLost) {
      removed.loseStore();
    }
    removed.start();
    cluster.runMillis(2_000);
    assertThat(removed.core().waitsFor()).get().asString().contains("it was removed");
    assertThat(cluster.peer(4).isLeader()).isTrue();
  }

  @Test
  void aLearnerThatWasDownIsToldOfItsRemoval() {
    RaftCluster cluster = new RaftCluster(3, 1);
    RaftPeer learner = cluster.join(4);
    cluster.reconfigure(MembershipChange.addLearner(RaftCluster.member(4)));
    cluster.agree("with the learner", 4);
    learner.crash();
    cluster.reconfigure(MembershipChange.remove(learner.id()));
    handOver(cluster, cluster.others(cluster.awaitLeader()).get(0));
    learner.start();
    cluster.runMillis(2_000);
    assertThat(learner.core().waitsFor()).get().asString().contains("it was removed");
  }

  private static RaftCluster grownWhileTheThirdWasDown() {
    RaftCluster cluster = new RaftCluster(3, 1);
    cluster.agree("the founders", 3);
    cluster.peer(3).crash();
    cluster.addVoter(4, 3);
    cluster.addVoter(5, 4);
    cluster.agree("without the third", 4);
    return cluster;
  }

  private static void handOver(RaftCluster cluster, RaftPeer target) {
    RaftPeer leader = cluster.awaitLeader();
    leader
        .node()
        .execute(
            () ->
                leader
                    .node()
                    .transferLeadership(target.id(), Recording.transfer(new ArrayList<>())));
    cluster.runUntil(target.id() + " leads", 2_000, target::isLeader);
  }
}
