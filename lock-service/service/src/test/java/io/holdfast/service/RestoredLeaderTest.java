package io.holdfast.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.raft.Configuration;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.HardState;
import io.holdfast.raft.SnapshotDescriptor;
import io.holdfast.raft.driver.SnapshotPolicy;
import io.holdfast.raft.spi.LogStorage;
import io.holdfast.service.backup.BackupsTest;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** An idle cluster whose leader restarted from a snapshot that ends with no command. */
class RestoredLeaderTest {
  /** After every entry, so also after the empty one of a new leader. */
  private static final SnapshotPolicy ALWAYS = new SnapshotPolicy(1, 1 << 20, 5, 1 << 10, 2);

  private static ServiceCluster restored() {
    ServiceCluster cluster =
        new ServiceCluster(3, it -> it.withSnapshots(ALWAYS), UnaryOperator.identity());
    ServicePeer first = cluster.settledLeader();
    cluster.client(first).openSession("a", 60_000);
    handOver(cluster, cluster.follower());
    first.crash();
    first.start();
    cluster.world.runMillis(1_000);
    handOver(cluster, first);
    return cluster;
  }

  private static void handOver(ServiceCluster cluster, ServicePeer to) {
    cluster.world.runMillis(1_000);
    cluster.client(cluster.settledLeader()).persist(new Request.Transfer(to.id().toString()));
    cluster.world.runMillis(1_000);
    assertThat(cluster.settledLeader()).isSameAs(to);
  }

  private static long index(ServiceCluster cluster, boolean stale) {
    Request read = new Request.GetLock("x", stale);
    return cluster.client(cluster.follower()).call(Reply.LockState.class, read).index();
  }

  @Test
  void itsFollowersServe() {
    ServiceCluster cluster = restored();
    assertThat(index(cluster, false)).as("the premise").isGreaterThan(index(cluster, true));

    cluster.world.runMillis(6_000);

    assertThat(cluster.followers()).allMatch(it -> it.service().state().ready());
    BackupsTest.Sink sink = new BackupsTest.Sink();
    cluster.follower().service().backup("test", sink);
    assertThat(cluster.world.runUntil(sink::isOver, 10_000)).as("a backup ends").isTrue();
  }

  @Test
  void aRestoredBackupStartsNoWatchBeforeItHasACluster() {
    ServiceCluster cluster = restored();
    ServicePeer peer = cluster.settledLeader();
    SnapshotDescriptor taken = peer.image().newestSnapshot().orElseThrow();
    byte[] state = Objects.requireNonNull(peer.image().snapshotBytes(taken.id()));
    EntryId last = taken.last();
    Configuration members = peer.initialConfiguration().withFounding(Configuration.RESTORED);
    cluster.peers().forEach(ServicePeer::crash);
    peer.loseStore();
    peer.restoreBackup(
        new SnapshotDescriptor(taken.id(), members, last),
        state,
        new LogStorage.Batch(1, new HardState(last.term(), null, 77), last, 0, List.of()));
    peer.start();

    Reply.Failed refusal =
        cluster.client(peer).call(Reply.Failed.class, new Request.Watch("x", null, 0));

    assertThat(refusal.error()).isEqualTo(ErrorCode.NO_LEADER);
  }
}
