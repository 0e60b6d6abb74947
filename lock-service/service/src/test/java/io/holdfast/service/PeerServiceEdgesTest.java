package io.holdfast.service;

import static io.holdfast.service.ServiceCluster.acquire;
import static io.holdfast.service.ServiceCluster.release;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Event;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.raft.driver.NodeLimits;
import io.holdfast.service.metrics.PeerCounter;
import io.holdfast.service.metrics.PeerGauge;
import io.holdfast.service.metrics.PeerTimer;
import io.holdfast.service.metrics.TimeHistogram;
import io.holdfast.service.settings.Batch;
import io.holdfast.service.settings.PeerServiceSettings;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Full mailboxes, full tables, and frames that an honest peer would not send. */
class PeerServiceEdgesTest {
  private static final int TASKS_MAX = 8;

  @Test
  void aRequestThatIsAnsweredAtOnceCountsWithNoTime() {
    ServiceCluster cluster = new ServiceCluster(30);
    ServicePeer leader = cluster.settledLeader();
    TimeHistogram times = leader.service().metrics().times(PeerTimer.REQUEST);
    long before = Arrays.stream(times.counts()).sum();
    double secondsBefore = times.sumSeconds();

    cluster.client(leader).call(new Request.Hello(1, "test", null));

    assertThat(Arrays.stream(times.counts()).sum()).isGreaterThan(before);
    assertThat(times.sumSeconds()).isEqualTo(secondsBefore);
  }

  @Test
  void aClientThatGoesWhileTheMailboxIsFullLeavesNothingBehind() {
    ServiceCluster cluster =
        new ServiceCluster(
            32,
            settings ->
                settings.withLimits(
                    new NodeLimits(
                        NodeLimits.DEFAULT.mailboxMessagesMax(),
                        NodeLimits.DEFAULT.mailboxBytesMax(),
                        TASKS_MAX,
                        NodeLimits.DEFAULT.applySliceEntriesMax(),
                        NodeLimits.DEFAULT.commandBytesMax())),
            UnaryOperator.identity());
    ServicePeer peer = cluster.follower();
    ServiceCluster.Client client = cluster.client(peer);
    long session = client.openSession("a", 60_000);
    client.call(Reply.Watching.class, new Request.Watch("x", null, 0));

    // The last requests that still found room come before the departure, and are not left behind.
    for (int i = 0; i < TASKS_MAX; i++) {
      client.send(new Request.Watch("y" + i, null, 0));
    }
    assertThat(peer.node().execute(() -> {})).as("the mailbox has room").isFalse();
    client.close();
    ServiceCluster.Client late = cluster.client(peer);
    cluster.world.runMillis(200);

    assertThat(peer.service().metrics().gauge(PeerGauge.WATCHES)).isZero();
    ServiceCluster.Client other = cluster.client(peer);
    other.call(Reply.SessionClosed.class, new Request.CloseSession(session));
    cluster.world.runMillis(50);
    assertThat(client.events(Event.SessionEnded.class)).isEmpty();
    peer.service().beginStop();
    assertThat(late.events(Event.GoingAway.class)).as("heard of though it came then").hasSize(1);
    assertThat(client.events(Event.GoingAway.class)).isEmpty();
  }

  @Test
  void aClientThatGoesAfterMoreRequestsThanATurnTakesLeavesNothingBehind() {
    ServiceCluster cluster = new ServiceCluster(34);
    ServicePeer peer = cluster.follower();
    ServiceCluster.Client client = cluster.client(peer);
    for (int i = 0; i < 2_000; i++) {
      client.send(new Request.Watch("y" + i, null, 0));
    }
    client.close();
    cluster.world.runMillis(500);

    assertThat(peer.service().metrics().gauge(PeerGauge.WATCHES)).isZero();
  }

  @Test
  void aDeadClientWithManyLocksIsExpiredInStepsOfBoundedSize() {
    ServiceCluster cluster = new ServiceCluster(35);
    ServicePeer leader = cluster.settledLeader();
    ServiceCluster.Client client = cluster.client(leader);
    int sessions = 10;
    int locksEach = Batch.EXPIRY_ENDS.defaultSize() / 4;
    List<Long> opened = new ArrayList<>();
    for (int i = 0; i < sessions; i++) {
      long session = client.openSession("s" + i, 5_000);
      opened.add(session);
      for (int lock = 1; lock <= locksEach; lock++) {
        client.send(acquire(session, lock, "l" + i + "/" + lock, 0));
      }
    }
    cluster.world.runMillis(1_000);
    assertThat(leader.machine().capacity().counts().holds()).isEqualTo(sessions * locksEach);
    opened.forEach(session -> client.send(new Request.KeepAlive(session)));
    cluster.world.runMillis(100);
    long proposals = leader.service().metrics().count(PeerCounter.PROPOSALS);
    cluster.world.runMillis(10_000);

    assertThat(leader.machine().capacity().counts().holds()).isZero();
    assertThat(leader.service().metrics().count(PeerCounter.PROPOSALS) - proposals)
        .as("four sessions reach the bound")
        .isEqualTo(3);
  }

  @Test
  void anOversizedOwnerMustBeShortened() {
    ServiceCluster cluster =
        new ServiceCluster(33, UnaryOperator.identity(), UnaryOperator.identity());
    ServiceCluster.Client client = cluster.client(cluster.leader());
    long session = client.openSession("h", 60_000);

    Reply refused =
        client.call(
            new Request.Acquire(
                session, 0, RequestId.of(1), "x", "o".repeat(257), AcquireMode.exclusive(), 0));

    assertThat(errorOf(refused)).isEqualTo(ErrorCode.LIMIT_EXCEEDED);
    assertThat(refused.toString()).contains("shorten it").doesNotContain("release");
  }

  @Test
  void aWaitWhoseEndCouldNotBeToldIsRefusedBeforeItBegins() {
    PeerServiceSettings.Bounds bounds =
        new PeerServiceSettings.Bounds(100, 100, 100, 1, 100, 10, 5);
    ServiceCluster cluster =
        new ServiceCluster(
            33, UnaryOperator.identity(), settings -> ServiceCluster.bounded(settings, bounds));
    ServicePeer peer = cluster.follower();
    ServiceCluster.Client holder = cluster.client(cluster.leader());
    ServiceCluster.Client attached = cluster.client(peer);
    ServiceCluster.Client stranger = cluster.client(peer);
    long holding = holder.openSession("h", 60_000);
    long waiting = attached.openSession("w", 60_000);
    holder.call(Reply.Granted.class, acquire(holding, 1, "x", 0));
    stranger.call(Reply.Queued.class, acquire(waiting, 1, "x", -1));

    Reply refused = stranger.call(acquire(waiting, 2, "y", -1));
    Reply tried = stranger.call(acquire(waiting, 3, "x", 0));
    Reply again = stranger.call(acquire(waiting, 1, "x", -1));
    holder.call(Reply.Granted.class, acquire(holding, 2, "z", 0));
    Reply bySession = attached.call(acquire(waiting, 4, "z", -1));

    assertThat(errorOf(refused)).isEqualTo(ErrorCode.LIMIT_EXCEEDED);
    assertThat(errorOf(refused).definite()).isTrue();
    assertThat(cluster.leader().machine().locks().find(io.holdfast.locks.command.LockName.of("y")))
        .isEmpty();
    assertThat(tried).as("a try waits for nothing").isInstanceOf(Reply.Busy.class);
    assertThat(again).as("a wait that is known already").isInstanceOf(Reply.Queued.class);
    assertThat(bySession).isInstanceOf(Reply.Queued.class);
    holder.call(Reply.Released.class, release(holding, 3, "z", 1));
    assertThat(attached.awaitEvent(Event.Granted.class).lock()).isEqualTo("z");
    holder.call(Reply.Released.class, release(holding, 4, "x", 1));
    assertThat(stranger.awaitEvent(Event.Granted.class).lock()).isEqualTo("x");
  }

  @Test
  void aRequestThatIsNoLongerRememberedIsNotCalledDefinitelyNotDone() {
    ServiceCluster cluster = new ServiceCluster(34);
    ServiceCluster.Client client = cluster.client(cluster.follower());
    long session = client.openSession("a", 60_000);
    client.call(Reply.Granted.class, acquire(session, 1, "x", 0));
    Request later =
        new Request.Acquire(session, 0, null, "y", "main", AcquireMode.exclusive(), 0)
            .identified(RequestId.of(3), 3);
    client.call(Reply.Granted.class, later);

    Reply tooOld = client.call(acquire(session, 1, "x", 0));

    assertThat(errorOf(tooOld)).isEqualTo(ErrorCode.REQUEST_TOO_OLD);
    assertThat(errorOf(tooOld).definite()).isFalse();
    Request shared =
        new Request.Acquire(session, 0, RequestId.of(4), "x", "main", AcquireMode.shared(), 0);
    assertThat(client.call(shared)).as("its own hold is in the way").isInstanceOf(Reply.Busy.class);
  }

  private static ErrorCode errorOf(Reply reply) {
    return ((Reply.Failed) reply).error();
  }
}
