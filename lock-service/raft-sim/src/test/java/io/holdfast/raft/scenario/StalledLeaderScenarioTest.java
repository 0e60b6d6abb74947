package io.holdfast.raft.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.driver.ReadCallback;
import io.holdfast.raft.sim.PeerNetwork;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader is heard, but its links are too slow for what they carry. All times are virtual. */
class StalledLeaderScenarioTest {
  private static final long BITS_PER_SECOND = 128_000;

  /** Ten seconds of a slow link. */
  private static final int BURST_BYTES = 160_000;

  /** Five eighths of what {@link #stream} needs. */
  private static final long NARROW_BITS_PER_SECOND = 1_000_000;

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

  /** Writes 4 kB every 20 ms, to whichever peer leads. */
  private void stream(long millis) {
    for (long passed = 0; passed < millis; passed += 20) {
      cluster.steadyLeader().ifPresent(it -> cluster.propose(it, new byte[4_000]));
      cluster.runMillis(20);
    }
  }

  private long newestTerm() {
    return cluster.peers().stream().mapToLong(it -> it.core().currentTerm()).max().orElseThrow();
  }

  /** The backlog is a second old after 2.7 s, and the followers wait one more. */
  @Test
  void aLeaderWhoseUplinkIsNarrowerThanItsWritesIsReplaced() {
    stream(1_000);
    limitUplink(leader, NARROW_BITS_PER_SECOND);
    stream(4_400);
    assertThat(cluster.awaitLeader()).isNotSameAs(leader);
    stream(20_000);
    assertThat(newestTerm()).isEqualTo(term + 1);
  }

  /** Each entry needs more than an election timeout on the link, and less than a stall. */
  @ParameterizedTest
  @ValueSource(longs = {64_000, 96_000})
  void aLinkThatIsNarrowForEachEntryIsNotTakenForASlowDisk(long bitsPerSecond) {
    limitUplink(leader, bitsPerSecond);
    while (cluster.nowMillis() < 20_000 && newestTerm() == term) {
      cluster.propose(leader, new byte[4_000]);
      cluster.runMillis(1_000 * 8 * 4_000 / bitsPerSecond * 9 / 10);
    }
    assertThat(newestTerm()).isGreaterThan(term);
  }

  @Test
  void aFollowerWithASlowDiskHelpsToReplaceASlowLeader() {
    cluster.others(leader).get(0).health().syncMillis(310, 400);
    limitUplink(leader, BITS_PER_SECOND);
    for (int i = 0; i < 150; i++) {
      cluster.propose(leader, new byte[4_000]);
      cluster.runMillis(1);
    }
    awaitSuccessorOf(leader, 4_400);
  }

  @Test
  void followersDoNotBlameTheLeaderForTheBacklogOfTheirOwnDisks() {
    cluster.others(leader).forEach(follower -> follower.health().syncMillis(1_500, 2_500));
    stream(20_000);
    assertThat(leader.core().lastEntry().index() - leader.core().commitIndex()).isGreaterThan(100);
    assertThat(newestTerm()).isEqualTo(term);
  }

  /** A copy from within the stall has all that the heartbeats have confirmed since. */
  @ParameterizedTest
  @ValueSource(longs = {0, 5_000})
  void aStalledLeaderExposesARolledBackDisk(long copiedAtMillis) {
    RaftPeer victim = cluster.others(leader).get(0);
    long store = victim.core().sender().store();
    cluster.others(leader).get(1).crash();
    limitUplink(leader, NARROW_BITS_PER_SECOND);
    stream(copiedAtMillis);
    Runnable rollBack = victim.copyDisk();
    stream(8_000 - copiedAtMillis);
    assertThat(leader.core().lastEntry().index() - leader.core().commitIndex()).isGreaterThan(100);

    victim.crash();
    rollBack.run();
    victim.start();

    cluster.runUntil("another store", 1_000, () -> victim.core().sender().store() != store);
    assertThat(leader.core().currentTerm()).isEqualTo(term);
  }

  @Test
  void anOverloadOfAllLinksCausesAtMostOneElectionIn30SecondsOnceTheLimitIsRaised() {
    cluster.peers().forEach(peer -> limitUplink(peer, NARROW_BITS_PER_SECOND));
    List<Long> elections = new ArrayList<>();
    for (RaftPeer last = leader; cluster.nowMillis() < 330_000; stream(100)) {
      RaftPeer current = cluster.steadyLeader().orElse(last);
      if (current != last) {
        elections.add(cluster.nowMillis());
        last = current;
      }
    }
    assertThat(elections).hasSizeGreaterThan(4);
    for (int election = 3; election < elections.size(); election++) {
      assertThat(elections.get(election) - elections.get(election - 1)).isGreaterThan(30_000);
    }
  }

  /** Each write takes 5 s, which keeps the limit raised and never reaches it. */
  @Test
  void theRaisedLimitFallsAlthoughTheLeaderStaysSlow() {
    cluster.peers().forEach(peer -> limitUplink(peer, BITS_PER_SECOND));
    while (newestTerm() < term + 2) {
      writeForFiveSeconds();
    }
    RaftPeer slow = cluster.awaitLeader();
    cluster.others(slow).forEach(peer -> limitUplink(peer, 0));
    long beginMillis = cluster.nowMillis();
    while (cluster.awaitLeader() == slow && cluster.nowMillis() < beginMillis + 120_000) {
      writeForFiveSeconds();
    }
    assertThat(cluster.nowMillis() - beginMillis).isBetween(30_000L, 38_000L);
  }

  private boolean writeForFiveSeconds() {
    RaftCluster.Outcome write = cluster.propose(cluster.awaitLeader(), new byte[BURST_BYTES / 2]);
    cluster.runUntil("the write ends", 20_000, write::isOver);
    return write.applied().isPresent();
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
  void ifAllLinksAreSlowElectionsBecomeRareAndLaterASlowLeaderIsReplacedAgain() {
    cluster.peers().forEach(peer -> limitUplink(peer, BITS_PER_SECOND));
    int applied = 0;
    while (cluster.nowMillis() < 120_000) {
      applied += writeForFiveSeconds() ? 1 : 0;
      // Two elections raise the limit.
      assertThat(newestTerm()).isLessThanOrEqualTo(term + 2 + cluster.nowMillis() / 30_000);
    }
    RaftPeer last = cluster.awaitLeader();
    assertThat(applied).isGreaterThanOrEqualTo(20);

    cluster.others(last).forEach(peer -> limitUplink(peer, 0));
    cluster.runUntil(
        "the last write has reached both followers",
        6_000,
        () -> cluster.peers().stream().map(it -> it.core().commitIndex()).distinct().count() == 1);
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
