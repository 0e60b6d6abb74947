package io.holdfast.raft.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.EntryId;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.core.ReplicationLimits;
import io.holdfast.raft.core.Role;
import io.holdfast.raft.membership.MembershipChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SortedSet;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A peer whose disk was replaced comes back under its old identity. */
class LostStoreScenarioTest {
  private static void wipe(RaftPeer peer) {
    peer.crash();
    peer.loseStore();
    peer.start();
  }

  /** The peer votes again: the members name the store it has now. */
  private static void awaitVoter(RaftCluster cluster, PeerId peer) {
    cluster.runUntil(
        peer + " votes again", 10_000, () -> allVote(cluster) && !isLearner(cluster, peer));
  }

  private static boolean isLearner(RaftCluster cluster, PeerId peer) {
    return cluster.awaitLeader().core().configuration().learners().contains(peer);
  }

  /** Whether every voter speaks with the store that votes. */
  private static boolean allVote(RaftCluster cluster) {
    return cluster
        .steadyLeader()
        .map(leader -> leader.core().configuration())
        .filter(now -> !now.isJoint() && now.learners().isEmpty())
        .filter(
            now ->
                now.voters().stream()
                    .map(voter -> cluster.peer(voter.value()))
                    .allMatch(it -> it.isUp() && now.names(it.id(), it.core().sender().store())))
        .isPresent();
  }

  @Test
  @DisplayName("a peer with yesterday's disk counts as one that lost its store, in the same term")
  void aDiskPutBackIsAnotherStore() {
    RaftCluster cluster = new RaftCluster(3, 1);
    cluster.agree("all hold the first", 3);
    RaftPeer leader = cluster.awaitLeader();
    long term = leader.core().currentTerm();
    RaftPeer victim = cluster.others(leader).get(0);
    long promised = victim.core().sender().store();
    Runnable putBack = victim.copyDisk();
    for (int i = 0; i < 10; i++) {
      cluster.agree("and what follows", 3);
    }

    victim.crash();
    putBack.run();
    victim.start();
    awaitVoter(cluster, victim.id());

    cluster.agree("and what comes later", 3);
    assertThat(victim.core().sender().store()).isNotEqualTo(promised);
    assertThat(leader.core().currentTerm()).isEqualTo(term);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @DisplayName("S098 a wiped peer does not elect a peer that lacks what it once acknowledged")
  void aWipedPeerDoesNotElect(boolean bySnapshot) {
    RaftCluster cluster =
        new RaftCluster(3, 1, s -> bySnapshot ? RaftCluster.snapshotting(s, 5, 1) : s, 2_000);
    cluster.agree("all hold the first", 3);
    RaftPeer leader = cluster.awaitLeader();
    RaftPeer holder = cluster.others(leader).get(0);
    RaftPeer behind = cluster.others(leader).get(1);
    cluster.isolate(behind);
    for (int i = 0; i < 20; i++) {
      cluster.agree("held by two " + i, 2);
    }
    leader.crash();
    wipe(holder);
    cluster.reconnect(behind);
    cluster.runMillis(10_000);
    assertThat(holder.core().role()).isNotEqualTo(Role.LEADER);
    assertThat(behind.core().role()).isNotEqualTo(Role.LEADER);
    leader.start();
    cluster.agree("all is there", 3);
    awaitVoter(cluster, holder.id());
    assertThat(holder.machine().chain()).isEqualTo(leader.machine().chain());
  }

  @Test
  @DisplayName("S098 a wiped follower does not crash its leader, is demoted, caught up, promoted")
  void aWipedFollowerIsTakenBack() {
    RaftCluster cluster = new RaftCluster(3, 2);
    for (int i = 0; i < 50; i++) {
      cluster.agree("before " + i, 3);
    }
    RaftPeer leader = cluster.awaitLeader();
    RaftPeer victim = cluster.others(leader).get(0);
    long term = leader.core().currentTerm();
    wipe(victim);
    cluster.agree("meanwhile", 2);
    awaitVoter(cluster, victim.id());
    assertThat(leader.isLeader()).isTrue();
    assertThat(leader.core().currentTerm()).isEqualTo(term);
    RaftPeer other = cluster.others(leader).get(1);
    other.crash();
    cluster.agree("the wiped one counts again", 2);
    leader.crash();
    other.start();
    cluster.agree("and elects again", 2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @DisplayName("S098 a wiped follower is taken back while no client proposes anything")
  void aWipedFollowerOfAnIdleClusterIsTakenBack(boolean bySnapshot) {
    RaftCluster cluster =
        new RaftCluster(3, 5, s -> bySnapshot ? RaftCluster.snapshotting(s, 5, 1) : s, 2_000);
    for (int i = 0; i < 20; i++) {
      cluster.agree("before " + i, 3);
    }
    cluster.runMillis(1_000);
    RaftPeer leader = cluster.awaitLeader();
    RaftPeer victim = cluster.others(leader).get(0);
    wipe(victim);
    cluster.runUntil(
        "the wiped peer holds everything again",
        10_000,
        () -> victim.machine().chain() == leader.machine().chain());
    awaitVoter(cluster, victim.id());
  }

  @Test
  @DisplayName("S098 what a wiped peer holds is not counted before it is taken back")
  void whatAWipedPeerHoldsIsNotCounted() {
    RaftCluster cluster = new RaftCluster(3, 3);
    cluster.agree("before", 3);
    RaftPeer leader = cluster.awaitLeader();
    RaftPeer victim = cluster.others(leader).get(0);
    cluster.isolate(cluster.others(leader).get(1));
    wipe(victim);
    RaftCluster.Outcome alone = cluster.propose(leader, "one voter and a wiped one");
    cluster.runMillis(3_000);
    assertThat(alone.applied()).isEmpty();
    cluster.network().healAll();
    cluster.agree("healed", 3);
    awaitVoter(cluster, victim.id());
  }

  @Test
  @DisplayName("S098 a cluster is founded when its last founder starts, not before")
  void aClusterWaitsForItsLastFounder() {
    RaftCluster cluster = new RaftCluster(3, 4);
    RaftPeer late = cluster.peer(3);
    late.crash();
    late.loseStore();
    cluster.runMillis(5_000);
    assertThat(cluster.steadyLeader()).isEmpty();
    late.start();
    cluster.agree("with it", 3);
  }

  @Test
  @DisplayName("S098 a founder that is told of no other peer founds no second cluster")
  void aLoneFounderOfAGrownClusterFoundsNothing() {
    RaftCluster cluster = new RaftCluster(1, 1);
    cluster.agree("alone", 1);
    cluster.addVoter(2, 2);
    cluster.addVoter(3, 3);
    RaftPeer founder = cluster.peer(1);
    cluster.peer(3).crash();
    wipe(founder);
    cluster.runMillis(10_000);
    assertThat(founder.core().lastEntry()).as("peer 2 campaigns").isEqualTo(EntryId.NONE);

    cluster.peer(3).start();
    awaitVoter(cluster, founder.id());
    cluster.agree("all three", 3);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @DisplayName("S098 two empty stores found no cluster over the third, which holds the data")
  void emptyStoresDoNotFoundOverData(boolean survivorRestarts) {
    RaftCluster cluster = new RaftCluster(3, 1);
    EntryId acknowledged = cluster.agree("acknowledged", 3);
    RaftPeer survivor = cluster.peer(1);
    if (survivorRestarts) {
      survivor.crash();
    }
    for (RaftPeer lost : cluster.others(survivor)) {
      lost.crash();
      lost.loseStore();
    }
    cluster.others(survivor).forEach(RaftPeer::start);
    cluster.runMillis(5_000);
    assertThat(cluster.steadyLeader()).isEmpty();
    if (survivorRestarts) {
      survivor.start();
      cluster.runMillis(5_000);
    }
    assertThat(survivor.core().termAt(acknowledged.index())).isEqualTo(acknowledged.term());
    assertThat(cluster.others(survivor)).noneMatch(RaftPeer::isLeader);
  }

  @ParameterizedTest
  @ValueSource(
      longs = {
        1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21, 22, 23, 24
      })
  @DisplayName("S098 one wiped peer among any other faults loses nothing")
  void oneWipedPeerLosesNothing(long seed) {
    for (long run = seed; run <= Long.getLong("soak.wipes", seed); run += 24) {
      oneWipe(run);
    }
    oneWipe(seed);
  }

  private static void oneWipe(long seed) {
    Random chaos = new Random(seed * 6_151);
    int size = chaos.nextBoolean() ? 3 : 5;
    RaftCluster cluster =
        new RaftCluster(
            size, seed, s -> RaftCluster.snapshotting(s, 5 + chaos.nextInt(40), 3), 3_000);
    cluster.agree("every founder has a store", size);
    cluster.network().delayMillis(0, 1 + chaos.nextInt(20));
    cluster.network().unreliable(chaos.nextDouble() * 0.2, chaos.nextDouble() * 0.2, 0.05);
    int wipeAt = chaos.nextInt(60);
    List<RaftCluster.Outcome> outcomes = new ArrayList<>();
    for (int step = 0; step < 100; step++) {
      RandomFaultsTest.act(cluster, chaos, outcomes, step);
      cluster.runMillis(chaos.nextInt(120));
      if (step == wipeAt) {
        RaftPeer victim = cluster.peer(1 + chaos.nextInt(size));
        if (victim.isUp()) {
          victim.crash();
        }
        victim.loseStore();
        if (chaos.nextBoolean()) {
          victim.start();
        }
      }
    }
    cluster.network().healAll();
    cluster.network().reliable();
    cluster.peers().stream().filter(peer -> !peer.isUp()).forEach(RaftPeer::start);
    cluster.runMillis(4_000);
    cluster.agree("after all", size);
    for (PeerId learner : cluster.awaitLeader().core().configuration().learners()) {
      if (cluster.awaitLeader().core().configuration().isLearner(learner)) {
        cluster.reconfigure(MembershipChange.promote(learner));
      }
    }
    RaftPeer one = cluster.peer(1);
    cluster.runMillis(500);
    assertThat(cluster.peers()).allMatch(p -> p.machine().chain() == one.machine().chain());
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  @DisplayName(
      "S098 a voter that joined later loses its store, and old configurations do not count")
  void aVoterThatJoinedLaterLosesItsStore(long seed) {
    RaftCluster cluster = new RaftCluster(3, seed);
    RaftPeer first = cluster.awaitLeader();
    for (int i = 0; i < 40; i++) {
      cluster.propose(first, new byte[20_000]); // the log comes back in more than one message
    }
    cluster.agree("old", 3);
    RaftPeer joined = cluster.join(4);
    cluster.reconfigure(MembershipChange.addLearner(RaftCluster.member(4)));
    cluster.agree("all have it", 4);
    RaftPeer leader = cluster.awaitLeader();
    List<RaftPeer> followers = new ArrayList<>(cluster.others(leader));
    followers.remove(joined);
    RaftPeer replaced = followers.get(0);
    RaftPeer behind = followers.get(1);
    cluster.reconfigure(
        MembershipChange.promote(joined.id()).and(MembershipChange.remove(replaced.id())));
    cluster.runMillis(3_000);
    replaced.crash();
    aCrashWhileTheStoreComesBack(cluster, cluster.awaitLeader(), joined, behind);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  @DisplayName(
      "S098 a voter that was demoted once loses its store, and old configurations do not count")
  void aVoterThatWasDemotedOnceLosesItsStore(long seed) {
    RaftCluster cluster = new RaftCluster(3, seed);
    cluster.agree("old", 3);
    RaftPeer leader = cluster.awaitLeader();
    RaftPeer victim = cluster.others(leader).get(0);
    RaftPeer behind = cluster.others(leader).get(1);
    cluster.reconfigure(MembershipChange.demote(victim.id()));
    for (int i = 0; i < 60; i++) {
      cluster.propose(leader, new byte[20_000]);
    }
    cluster.agree("while it was a learner", 3);
    cluster.reconfigure(MembershipChange.promote(victim.id()));
    cluster.agree("later", 3);
    aCrashWhileTheStoreComesBack(cluster, leader, victim, behind);
  }

  /** What two hold is acknowledged; one loses its store, the other dies before that is repaired. */
  private static void aCrashWhileTheStoreComesBack(
      RaftCluster cluster, RaftPeer leader, RaftPeer victim, RaftPeer behind) {
    if (leader == victim || leader == behind) {
      return; // another schedule than the one that is meant
    }
    cluster.isolate(behind);
    EntryId acknowledged = EntryId.NONE;
    for (int i = 0; i < 5; i++) {
      acknowledged = cluster.agree("acknowledged " + i, 2);
    }
    wipe(victim);
    cluster.runUntil("a part of the log is back", 10_000, () -> victim.core().durableIndex() > 0);
    leader.crash();
    cluster.reconnect(behind);
    cluster.runMillis(5_000);
    assertThat(behind.isLeader()).isFalse();
    assertThat(victim.isLeader()).isFalse();
    leader.start();
    cluster.agree("the leader's disk was sound", 3);
    assertThat(cluster.awaitLeader().core().termAt(acknowledged.index()))
        .isEqualTo(acknowledged.term());
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
  @DisplayName("S098 a heartbeat commits nothing that its leader did not write")
  void aHeartbeatCommitsNothingOfAnotherLeader(long seed) {
    RaftCluster cluster = new RaftCluster(3, seed);
    cluster.agree("old", 3);
    RaftPeer deposed = cluster.awaitLeader();
    RaftPeer one = cluster.others(deposed).get(0);
    RaftPeer two = cluster.others(deposed).get(1);
    cluster.isolate(deposed);
    for (int i = 0; i < 30; i++) {
      cluster.propose(deposed, "never committed " + i);
    }
    cluster.runUntil(
        "another leads",
        5_000,
        () -> List.of(one, two).stream().anyMatch(p -> p.isLeader() && p.core().isLeaderReady()));
    RaftPeer leader = one.isLeader() ? one : two;
    RaftPeer victim = leader == one ? two : one;
    for (int i = 0; i < 5; i++) {
      cluster.propose(leader, "committed " + i);
    }
    cluster.runMillis(8);
    wipe(victim);
    cluster.network().cut(leader.id(), victim.id());
    cluster.network().heal(deposed.id(), victim.id());
    cluster.runUntil(
        "the deposed leader fills it",
        2_000,
        () -> victim.core().durableIndex() >= 10 || !deposed.isLeader());
    cluster.network().heal(leader.id(), victim.id());
    cluster.runMillis(2_000);
    cluster.network().healAll();
    cluster.agree("all agree", 3);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 131, 148, 310, 1354, 1421})
  @DisplayName("S098 stores that are lost again and again, one at a time, lose nothing")
  void storesLostAgainAndAgain(long seed) {
    for (long run = seed; run <= Long.getLong("soak.stores", seed); run += 12) {
      loseStores(run);
    }
  }

  /** Each only when all vote again; founders are demoted and promoted now and then. */
  private static void loseStores(long seed) {
    Random chaos = new Random(seed * 7_919);
    int size = chaos.nextBoolean() ? 3 : 5;
    ReplicationLimits usual = ReplicationLimits.DEFAULT;
    ReplicationLimits small =
        new ReplicationLimits(
            200 + chaos.nextInt(800),
            usual.inflightMessagesMax(),
            usual.inflightBytesMax(),
            usual.uncommittedBytesMax(),
            usual.pendingReadsMax(),
            usual.logCacheBytesMax());
    RaftCluster cluster = new RaftCluster(size, seed, s -> s.withReplication(small), 0);
    cluster.agree("every founder has a store", size);
    cluster.network().delayMillis(0, 1 + chaos.nextInt(20));
    List<RaftCluster.Outcome> outcomes = new ArrayList<>();
    for (int step = 0; step < 300; step++) {
      RandomFaultsTest.act(cluster, chaos, outcomes, step);
      cluster.runMillis(chaos.nextInt(120));
      boolean whole = cluster.peers().stream().allMatch(RaftPeer::isUp) && allVote(cluster);
      if (whole && chaos.nextInt(6) == 0) {
        loseOne(cluster, chaos, cluster.awaitLeader());
      } else if (cluster.steadyLeader().isPresent() && chaos.nextInt(10) == 0) {
        RaftPeer leader = cluster.awaitLeader();
        PeerId one = new PeerId(1 + chaos.nextInt(size));
        SortedSet<PeerId> learners = leader.core().configuration().learners();
        cluster.change(
            leader,
            learners.isEmpty()
                ? MembershipChange.demote(one)
                : MembershipChange.promote(learners.first()));
      }
    }
  }

  /** Sometimes while others are cut off, and just before the leader dies. */
  private static void loseOne(RaftCluster cluster, Random chaos, RaftPeer leader) {
    RaftPeer victim = cluster.peer(1 + chaos.nextInt(cluster.peers().size()));
    boolean unlucky = chaos.nextInt(3) == 0 && victim != leader;
    if (unlucky) {
      List<RaftPeer> rest = new ArrayList<>(cluster.others(leader));
      rest.remove(victim);
      rest.subList(0, cluster.peers().size() / 2).forEach(cluster::isolate);
      cluster.propose(leader, "while others are cut off");
      cluster.runMillis(60);
    }
    wipe(victim);
    if (unlucky) {
      cluster.runMillis(chaos.nextInt(60));
      if (leader.isUp()) {
        leader.crash();
      }
      cluster.network().healAll();
      cluster.runMillis(2_000);
    }
  }
}
