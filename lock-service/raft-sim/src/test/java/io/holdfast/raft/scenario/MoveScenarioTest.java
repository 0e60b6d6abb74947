package io.holdfast.raft.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.Member;
import io.holdfast.raft.core.ListedAddresses;
import io.holdfast.raft.membership.MembershipChange;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Members get other addresses. */
class MoveScenarioTest {
  @Test
  void aPeerThatMissedAMoveVotesForTheMovedPeer() {
    RaftCluster cluster = movedWhileTheFifthWasDown();
    cluster.peer(1).crash();
    cluster.peer(2).crash();
    cluster.peer(3).crash();
    cluster.peer(4).crash();
    List.of(3, 4, 5).forEach(id -> cluster.peer(id).start());
    cluster.agree("the moved ones and the one that missed it", 3);
  }

  @Test
  void aPeerThatMissedAMoveFollowsTheMovedPeer() {
    RaftCluster cluster = movedWhileTheFifthWasDown();
    transferTo(cluster, cluster.peer(4));
    cluster.peer(5).start();
    cluster.agree("all five", 5);
  }

  @Test
  void anIntroducedAddressDoesNotReturnWhenTheMemberMovesBack() {
    RaftCluster cluster = movedWhileTheFifthWasDown();
    transferTo(cluster, cluster.peer(4));
    cluster.peer(5).start();
    cluster.agree("all five", 5);

    transferTo(cluster, cluster.peer(1));
    cluster.reconfigure(MembershipChange.move(RaftCluster.member(4)));
    cluster.agree("moved back, but not restarted", 4);
    assertThat(cluster.peer(5).core().contacts())
        .anyMatch(it -> it.hasAddressesOf(RaftCluster.member(4)));
  }

  @Test
  void aPeerAtAnAddressThatNoLogHasGetsNoMessages() {
    RaftCluster cluster = started(3);
    RaftPeer copy = cluster.others(cluster.awaitLeader()).get(0);
    restartAt(copy, "elsewhere:1");
    cluster.agree("without it", 2);
    cluster.runMillis(3_000);
    assertThat(copy.core().leader()).isEmpty();

    cluster.reconfigure(MembershipChange.move(copy.member()));
    cluster.agree("with it", 3);
  }

  @Test
  void aMoveIsRefusedIfItWouldCostTheMajorityOrTakeAnothersAddress() {
    RaftCluster cluster = started(3);
    RaftPeer leader = cluster.awaitLeader();
    RaftPeer first = cluster.others(leader).get(0);
    RaftPeer second = cluster.others(leader).get(1);
    assertThat(refusal(cluster, leader, leader, "new:1")).contains("transfer leadership");
    assertThat(refusal(cluster, leader, first, second.member().peerAddress()))
        .contains("belongs to " + second.id());

    cluster.reconfigure(MembershipChange.move(at(first, "new:1")));
    assertThat(refusal(cluster, leader, second, "new:2"))
        .as("the first is not there yet")
        .contains("no majority");
  }

  @Test
  void oneMoveFollowsAnotherInAnIdleCluster() {
    RaftCluster cluster = started(5);
    RaftPeer leader = cluster.awaitLeader();
    List<RaftPeer> others = cluster.others(leader);
    cluster.reconfigure(MembershipChange.move(at(others.get(0), "new:1")));
    cluster.runMillis(500);

    var second = cluster.change(leader, MembershipChange.move(at(others.get(1), "new:2")));
    cluster.runUntil("an answer", 2_000, second::isOver);
    assertThat(second.failure()).isEmpty();
  }

  @Test
  void peersThatSwappedAddressesWhileDownRunWithAnOverrideUntilTheMovesAreStored() {
    RaftCluster cluster = started(3);
    for (int id = 1; id <= 3; id++) {
      restartAt(cluster.peer(id), RaftCluster.member(id % 3 + 1).peerAddress());
    }
    cluster.runMillis(3_000);
    assertThat(cluster.steadyLeader()).isEmpty();

    List<Member> listed = cluster.peers().stream().map(RaftPeer::member).toList();
    restartAll(cluster, new ListedAddresses(listed, true));
    cluster.agree("overridden", 3);
    RaftPeer leader = cluster.awaitLeader();
    assertThat(refusal(cluster, leader, leader, "new:1")).contains("overrides the address");
    listed.forEach(member -> cluster.reconfigure(MembershipChange.move(member)));

    restartAll(cluster, new ListedAddresses(listed, false));
    cluster.agree("stored", 3);
    assertThat(cluster.peers()).allMatch(peer -> peer.core().addressDifference().isEmpty());
  }

  private static RaftCluster started(int size) {
    RaftCluster cluster = new RaftCluster(size, 1);
    cluster.agree("founded", size);
    return cluster;
  }

  private static RaftCluster movedWhileTheFifthWasDown() {
    RaftCluster cluster = started(5);
    cluster.peer(5).crash();
    for (int id : List.of(3, 4)) {
      RaftPeer peer = cluster.peer(id);
      restartAt(peer, "new" + id + ":1");
      cluster.reconfigure(MembershipChange.move(peer.member()));
      cluster.agree("moved " + id, 4);
    }
    return cluster;
  }

  private static void transferTo(RaftCluster cluster, RaftPeer next) {
    var node = cluster.awaitLeader().node();
    node.execute(() -> node.transferLeadership(next.id(), Recording.transfer(new ArrayList<>())));
    cluster.runUntil(next.id() + " leads", 2_000, next::isLeader);
  }

  private static Member at(RaftPeer peer, String address) {
    return peer.member().withAddresses(address, peer.member().clientAddress());
  }

  private static String refusal(
      RaftCluster cluster, RaftPeer leader, RaftPeer peer, String address) {
    var change = cluster.change(leader, MembershipChange.move(at(peer, address)));
    cluster.runUntil("an answer", 2_000, change::isOver);
    return String.valueOf(change.failure());
  }

  private static void restartAt(RaftPeer peer, String address) {
    peer.crash();
    peer.relocate(address);
    peer.start();
  }

  private static void restartAll(RaftCluster cluster, ListedAddresses listed) {
    for (RaftPeer peer : cluster.peers()) {
      peer.crash();
      peer.list(listed);
      peer.start();
    }
  }
}
