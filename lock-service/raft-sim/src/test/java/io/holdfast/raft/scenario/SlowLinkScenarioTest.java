package io.holdfast.raft.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.core.Timing;
import io.holdfast.raft.driver.CatchUp;
import io.holdfast.raft.driver.SnapshotPolicy;
import io.holdfast.raft.message.Message.AppendEntries;
import io.holdfast.raft.message.Message.FoundingRequest;
import io.holdfast.raft.message.Message.InstallSnapshot;
import io.holdfast.raft.sim.PeerNetwork;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A follower catches up over a link of finite bandwidth. All times are virtual. */
class SlowLinkScenarioTest {
  private static final long MILLI = 1_000_000;

  enum Lacks {
    SNAPSHOT,
    LOG
  }

  record Case(Lacks lacks, int kilobits, int delayMillis, int bytes) {
    /** A handshake, slow start from ten segments, and the bytes. */
    long tcpCopyMillis() {
      long millis = 3L * delayMillis;
      long left = bytes;
      for (long window = 14_600;
          window < Math.min(left, kilobits / 4L * delayMillis);
          window *= 2) {
        left -= window;
        millis += 2L * delayMillis;
      }
      return millis + left * 8 / kilobits;
    }
  }

  /** Three peers, one of which has missed something and has just returned. */
  private static final class Scene {
    private final Timing timing;
    private final RaftCluster cluster;
    private final PeerNetwork network;
    private final RaftPeer leader;
    private final RaftPeer follower;
    private final RaftPeer other;
    private long queueNanosMax;

    Scene(Case link, int entryBytes) {
      long timeout = Math.max(300, 6L * link.delayMillis());
      timing = new Timing(50, timeout, 2 * timeout, 2_000, 30, 5_000);
      boolean snapshot = link.lacks() == Lacks.SNAPSHOT;
      SnapshotPolicy usual = SnapshotPolicy.DEFAULT;
      SnapshotPolicy policy =
          snapshot
              ? new SnapshotPolicy(
                  20, usual.bytesBetween(), 0, usual.chunkBytes(), usual.windowChunks())
              : usual;
      cluster =
          new RaftCluster(
              3, 1, it -> it.withTiming(timing).withSnapshots(policy), snapshot ? link.bytes() : 0);
      network = cluster.network().network();
      cluster.agree("together", 3);
      leader = cluster.awaitLeader();
      follower = cluster.others(leader).get(0);
      other = cluster.others(leader).get(1);
      cluster.isolate(follower);
      byte[] command = new byte[snapshot ? 1 : entryBytes];
      for (int i = 0; i < (snapshot ? 25 : link.bytes() / entryBytes); i++) {
        cluster.propose(leader, command);
      }
      cluster.runMillis(2_000 + timing.electionTimeoutMaxMillis());
      network.setBandwidth(leader.id(), follower.id(), 1_000L * link.kilobits());
      network.setDistance(leader.id(), follower.id(), link.delayMillis() * MILLI);
      cluster.reconnect(follower);
      cluster.runUntil("the leader is known", 1_000, () -> follower.core().leader().isPresent());
    }

    /** The leader depends on the follower for its quorum, and neither may give the other up. */
    void catchUpWithin(long millis) {
      cluster.isolate(other);
      long goal = leader.core().commitIndex();
      cluster.runUntil(
          "caught up",
          millis,
          () -> {
            if (!leader.isLeader() || follower.core().leader().isEmpty()) {
              throw new AssertionError("the leader is lost at " + cluster.nowMillis() + " ms");
            }
            queueNanosMax = Math.max(queueNanosMax, network.queueNanos(leader.id(), follower.id()));
            return follower.core().appliedIndex() >= goal;
          });
    }

    long carriedBytes() {
      return network.carriedBytes(leader.id(), follower.id());
    }
  }

  static Stream<Case> links() {
    Stream.Builder<Case> cases = Stream.builder();
    for (Lacks lacks : Lacks.values()) {
      for (int kilobits : new int[] {128, 1_000, 10_000, 100_000}) {
        for (int delayMillis : new int[] {1, 50, 200, 400}) {
          cases.add(new Case(lacks, kilobits, delayMillis, Math.min(kilobits * 1_500, 24_000_000)));
        }
      }
    }
    return cases.build();
  }

  @ParameterizedTest
  @MethodSource("links")
  void aLinkIsUsedFullyAndOnce(Case link) {
    Scene scene = new Scene(link, link.bytes() / 2_000);
    scene.catchUpWithin(
        link.tcpCopyMillis() * 13 / 10 + 2 * scene.timing.electionTimeoutMinMillis());
    assertThat(scene.carriedBytes()).isBetween((long) link.bytes(), link.bytes() * 13L / 10);
    long initialBurstNanos = 24_000 * 8 * MILLI / link.kilobits();
    assertThat(scene.queueNanosMax)
        .as("the longest wait of a heartbeat")
        .isLessThan(scene.timing.electionTimeoutMinNanos() + initialBurstNanos);
  }

  @Test
  void anEntryThatOutlastsTheElectionTimeoutIsNotSilence() {
    Scene scene = new Scene(new Case(Lacks.LOG, 1_000, 1, 1_500_000), 500_000);
    scene.catchUpWithin(15_000);
    assertThat(scene.carriedBytes()).isLessThan(1_600_000);
  }

  @ParameterizedTest
  @EnumSource
  void aLostMessageCostsOneWindow(Lacks lacks) {
    Scene scene = new Scene(new Case(lacks, 1_000, 20, 1_000_000), 500);
    AtomicInteger messages = new AtomicInteger();
    scene.network.dropWhen(
        (to, message) ->
            (message instanceof InstallSnapshot || message instanceof AppendEntries)
                && messages.incrementAndGet() % 80 == 0);
    scene.catchUpWithin(11_000);
    assertThat(messages).hasValueGreaterThan(160);
    assertThat(scene.carriedBytes()).isLessThan(1_250_000);
  }

  @ParameterizedTest
  @CsvSource({"1, 35, 40", "200, 7, 10", "400, 7, 10"})
  void aLeaderIntroducesItselfLessOftenWithALongElectionTimeout(
      int delayMillis, int least, int most) {
    Scene scene = new Scene(new Case(Lacks.LOG, 1_000, delayMillis, 500), 500);
    scene.cluster.agree("caught up", 3);
    scene.network.cut(scene.follower.id(), scene.leader.id());
    AtomicInteger introductions = new AtomicInteger();
    scene.network.dropWhen(
        (to, message) -> {
          if (to.equals(scene.follower.id()) && message instanceof FoundingRequest) {
            introductions.incrementAndGet();
          }
          return false;
        });
    scene.cluster.runMillis(2_000L + delayMillis);
    assertThat(introductions).hasValueBetween(least, most);
  }

  @Test
  void writesThatOutrunALinkDoNotQueueUpOnIt() {
    Scene scene = new Scene(new Case(Lacks.LOG, 1_000, 20, 500), 500);
    scene.cluster.agree("caught up", 3);
    for (int i = 0; i < 500; i++) {
      scene.cluster.propose(scene.leader, new byte[5_000]);
      scene.cluster.runMillis(20);
    }
    assertThat(scene.network.queueNanos(scene.leader.id(), scene.follower.id()))
        .isLessThan(scene.timing.electionTimeoutMinNanos());
    scene.catchUpWithin(12_000);
  }

  @Test
  void aTransferOutlastsTheSnapshotIntervalAndDelaysNoCommit() {
    Scene scene = new Scene(new Case(Lacks.SNAPSHOT, 1_000, 20, 2_000_000), 1);
    for (int i = 0; i < 1_000; i++) {
      RaftCluster.Outcome write = scene.cluster.propose(scene.leader, "meanwhile");
      scene.cluster.runMillis(20);
      assertThat(write.applied()).isPresent();
    }
    assertThat(scene.follower.restores()).isEqualTo(1);
    assertThat(scene.follower.machine().count()).isGreaterThan(1_000);
    assertThat(scene.leader.core().firstEntryPosition().index())
        .as("compaction resumes")
        .isGreaterThan(950);
    assertThat(scene.leader.catchUps())
        .extracting(CatchUp::done)
        .containsExactly(false, false, true);
    assertThat(scene.leader.catchUps().get(1).snapshotBytesLeft()).isBetween(400_000L, 800_000L);
  }
}
