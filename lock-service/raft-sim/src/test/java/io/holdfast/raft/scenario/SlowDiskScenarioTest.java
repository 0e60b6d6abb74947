package io.holdfast.raft.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.core.ReplicationLimits;
import io.holdfast.raft.core.Role;
import io.holdfast.raft.driver.ReadCallback;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Disks that are slow all the time, with the default timeouts. */
class SlowDiskScenarioTest {
  private static final long AN_HOUR_NANOS = 3_600_000_000_000L;

  private static void slowDown(RaftCluster cluster, long minMillis, long maxMillis) {
    cluster.peers().forEach(peer -> peer.health().syncMillis(minMillis, maxMillis));
  }

  private static void hang(RaftCluster cluster, RaftPeer peer) {
    peer.health().stallUntil(cluster.now() + AN_HOUR_NANOS);
  }

  /** Writes every 100 ms, for as long as the peer leads. */
  private static void write(RaftCluster cluster, RaftPeer leader, long millis) {
    for (long passed = 0; passed < millis && leader.isLeader(); passed += 100) {
      cluster.propose(leader, "at " + cluster.nowMillis());
      cluster.runMillis(100);
    }
  }

  private static void assertConfirmsARead(RaftCluster cluster, RaftPeer leader, long millisMax) {
    List<String> outcomes = new ArrayList<>();
    ReadCallback reader = Recording.read(outcomes);
    assertThat(leader.node().execute(() -> leader.node().readIndex(reader))).isTrue();
    cluster.runUntil("the read ends", millisMax, () -> !outcomes.isEmpty());
    assertThat(outcomes).singleElement().asString().startsWith("confirmed");
  }

  private static void awaitSuccessorOf(RaftCluster cluster, RaftPeer former, long millisMax) {
    cluster.runUntil(
        "another leader serves",
        millisMax,
        () -> cluster.steadyLeader().filter(it -> it != former).isPresent());
  }

  @ParameterizedTest
  @CsvSource({
    "1, 1400, 1500",
    "3, 200, 800",
    "3, 900, 1200",
    "3, 50, 1500",
    "5, 900, 1200",
    "5, 50, 1500"
  })
  void aLeaderStaysWhileAllDisksAreEquallySlow(int peers, long minMillis, long maxMillis) {
    RaftCluster cluster = new RaftCluster(peers, 1);
    RaftPeer leader = cluster.awaitLeader();
    long term = leader.core().currentTerm();
    slowDown(cluster, minMillis, maxMillis);
    for (int i = 0; i < 12; i++) {
      write(cluster, leader, 5_000);
      assertConfirmsARead(cluster, leader, 2 * maxMillis);
    }
    assertThat(cluster.peers()).allMatch(peer -> peer.core().currentTerm() == term);
  }

  /** A write in progress, the candidate's vote, a voter's term and vote, and the first entry. */
  @ParameterizedTest
  @CsvSource({"3, 700", "3, 1500", "3, 10000", "5, 700", "5, 1500", "5, 10000"})
  void anElectionTakesAFewFsyncsHoweverLongTheyAre(int peers, long millis) {
    RaftCluster cluster = new RaftCluster(peers, 1);
    RaftPeer leader = cluster.awaitLeader();
    slowDown(cluster, millis * 9 / 10, millis);
    write(cluster, leader, 2 * millis);
    leader.crash();
    awaitSuccessorOf(cluster, leader, 5 * millis);

    RaftPeer next = cluster.awaitLeader();
    write(cluster, next, 3 * millis);
    assertThat(next.isLeader()).as("and stays").isTrue();
  }

  @Test
  void aLeaderWhoseDiskHangsStaysWhileNoMajorityCanDoWithoutIt() {
    RaftCluster cluster = new RaftCluster(3, 1);
    cluster.agree("together", 3);
    RaftPeer leader = cluster.awaitLeader();
    cluster.others(leader).get(0).crash();
    hang(cluster, leader);
    write(cluster, leader, 30_000);
    assertConfirmsARead(cluster, leader, 10);
  }

  @Test
  void aLeaderWhoseDiskHangsIsReplacedWithinASecondOnceTheOthersHaveRecovered() {
    RaftCluster cluster = new RaftCluster(3, 1);
    RaftPeer leader = cluster.awaitLeader();
    slowDown(cluster, 1_400, 1_500);
    write(cluster, leader, 10_000);
    slowDown(cluster, 0, 1);
    write(cluster, leader, 25_000);
    hang(cluster, leader);
    cluster.propose(leader, "hangs");
    awaitSuccessorOf(cluster, leader, 750);
  }

  /** The successor needs longer for the leader's last entries than one transfer lasts. */
  @Test
  void aLeaderWhoseDiskHangsHandsOverToASlowFollower() {
    RaftCluster cluster = new RaftCluster(3, 1);
    RaftPeer leader = cluster.awaitLeader();
    slowDown(cluster, 1_400, 1_500);
    write(cluster, leader, 5_000);
    hang(cluster, leader);
    for (int i = 0; i < 1_000 && leader.isLeader(); i++) {
      cluster.propose(leader, "command " + i);
      cluster.runMillis(10);
    }
    assertThat(leader.isLeader()).isFalse();
    awaitSuccessorOf(cluster, leader, 7_000);
  }

  @Test
  void aLeaderWhoseDiskHangsHandsOverToAFollowerThatRunsShort() {
    RaftCluster cluster = new RaftCluster(3, 1);
    cluster.agree("together", 3);
    RaftPeer leader = cluster.awaitLeader();
    cluster.others(leader).forEach(follower -> leader.core().runsShort(follower.id()));
    hang(cluster, leader);
    cluster.propose(leader, "hangs");
    awaitSuccessorOf(cluster, leader, 750);
  }

  /** Nothing is committed, because the second follower needs what only the leader's disk has. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLeaderWhoseDiskHangsHandsOverWhileAFollowerWaitsForThatDisk(boolean compacted) {
    ReplicationLimits noCache = new ReplicationLimits(1 << 16, 64, 1 << 20, 1 << 20, 100, 1);
    RaftCluster cluster =
        new RaftCluster(
            3,
            1,
            it -> compacted ? RaftCluster.snapshotting(it, 5, 0) : it.withReplication(noCache),
            0);
    RaftPeer leader = cluster.awaitLeader();
    RaftPeer behind = cluster.others(leader).get(0);
    cluster.isolate(behind);
    for (int i = 0; i < 20; i++) {
      cluster.agree("missed " + i, 2);
    }
    cluster.runMillis(100);
    hang(cluster, leader);
    cluster.reconnect(behind);
    cluster.propose(leader, "hangs");
    awaitSuccessorOf(cluster, leader, 1_500);
  }

  /** After a second the term is stalled for both followers, and they may start an election. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLeaderWhoseDiskHangsBeginsNoTransferWhileAFollowerCannotStoreItsSnapshot(
      boolean hasNoRoom) {
    RaftCluster cluster = new RaftCluster(3, 1, it -> RaftCluster.snapshotting(it, 5, 0), 0);
    RaftPeer leader = cluster.awaitLeader();
    RaftPeer behind = cluster.others(leader).get(0);
    cluster.isolate(behind);
    for (int i = 0; i < 20; i++) {
      cluster.agree("missed " + i, 2);
    }
    if (hasNoRoom) {
      behind.health().refuseSnapshots(1);
    } else {
      hang(cluster, behind);
    }
    cluster.reconnect(behind);
    cluster.runMillis(2_000);
    hang(cluster, leader);
    write(cluster, leader, 900);
    assertConfirmsARead(cluster, leader, 10);
  }

  @Test
  void aWaitForAnAbsentFollowerDoesNotDelayTheReplacementOfALeaderWhoseDiskHangs() {
    RaftCluster cluster = new RaftCluster(3, 1);
    cluster.agree("together", 3);
    RaftPeer leader = cluster.awaitLeader();
    RaftPeer absent = cluster.others(leader).get(0);
    absent.crash();
    cluster.runMillis(300);
    hang(cluster, leader);
    write(cluster, leader, 3_000);
    absent.start();
    awaitSuccessorOf(cluster, leader, 1_000);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3})
  void aCandidateWhoseDiskHangsDelaysTheOthersByOneTimeout(int hung) {
    RaftCluster cluster = new RaftCluster(5, 1);
    RaftPeer leader = cluster.awaitLeader();
    hang(cluster, cluster.others(leader).get(hung));
    write(cluster, leader, 2_000);
    leader.crash();
    awaitSuccessorOf(cluster, leader, 700);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void disksThatTake300MillisecondsAWriteStillElect(long seed) {
    RaftCluster cluster = new RaftCluster(3, seed);
    RaftPeer leader = cluster.awaitLeader();
    cluster.peers().forEach(peer -> peer.health().syncMillis(299, 300));
    cluster.runMillis(2_000);
    leader.crash();
    cluster.runUntil("the next leader serves", 5_000, () -> cluster.steadyLeader().isPresent());
  }

  @Test
  void aLeaderWhoseDiskStaysBehindTheOthersHandsOver() {
    RaftCluster cluster = new RaftCluster(3, 1);
    RaftPeer slow = cluster.awaitLeader();
    slow.health().syncMillis(499, 500);
    for (int i = 0; i < 2_000 && slow.isLeader(); i++) {
      cluster.propose(slow, "command " + i);
      cluster.runMillis(5);
    }
    assertThat(slow.core().role()).isEqualTo(Role.FOLLOWER);
    RaftPeer next = cluster.awaitLeader();
    cluster.agree("goes on", 2);
    cluster.runMillis(10_000);
    assertThat(next.isLeader()).as("and keeps it").isTrue();
  }

  @Test
  void leadershipIsNeverHandedToASilentPeer() {
    RaftCluster cluster = new RaftCluster(5, 1);
    cluster.agree("all hold it", 5);
    RaftPeer leader = cluster.awaitLeader();
    for (RaftPeer dead : cluster.others(leader).subList(0, 2)) {
      dead.crash();
      cluster.runMillis(1_000);
      assertThat(leader.core().successor()).get().isNotEqualTo(dead.id());
    }
    for (RaftPeer dead : cluster.others(leader)) {
      if (dead.isUp()) {
        cluster.isolate(dead);
      }
    }
    cluster.runMillis(300);
    assertThat(leader.core().successor()).isEmpty();
  }
}
