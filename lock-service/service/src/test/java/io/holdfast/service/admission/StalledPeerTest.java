package io.holdfast.service.admission;

import static io.holdfast.service.ServiceCluster.acquire;
import static io.holdfast.service.ServiceCluster.release;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Event;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.raft.driver.SnapshotPolicy;
import io.holdfast.raft.message.Message.AppendEntries;
import io.holdfast.raft.message.Message.InstallSnapshot;
import io.holdfast.service.ServiceCluster;
import io.holdfast.service.ServicePeer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** A follower that reaches the leader but applies nothing must not keep its waiters' sessions. */
class StalledPeerTest {
  private static final long TTL_MILLIS = 3_000;

  private final ServiceCluster cluster =
      new ServiceCluster(
          3,
          node -> node.withSnapshots(new SnapshotPolicy(10, 1 << 20, 0, 1 << 10, 2)),
          UnaryOperator.identity());
  private final ServiceCluster.Client rival = cluster.client(cluster.settledLeader());
  private final ServicePeer follower = cluster.follower();
  private final ServiceCluster.Client waiter = cluster.client(follower);
  private final long rivalSession = rival.openSession("rival", 60_000);
  private final long session = waiter.openSession("waiter", TTL_MILLIS);

  @Test
  void whenItsDiskHangs() {
    long token = queueBehindRival();
    follower.health().stallUntil(Long.MAX_VALUE);

    requireSentAway(token, "disk-stalled", "is waiting for its disk");

    follower.health().stallUntil(0);
    requireServesAgain();
  }

  @Test
  void whenOnlyHeartbeatsReachIt() {
    long token = queueBehindRival();
    cluster
        .world
        .network()
        .dropWhen(
            (to, message) ->
                to.equals(follower.id())
                    && (message instanceof AppendEntries || message instanceof InstallSnapshot));

    requireSentAway(token, "lagging", "is behind the leader");

    cluster.world.network().dropWhen((to, message) -> false);
    requireServesAgain();
  }

  /** No write of the log is in flight then. */
  @Test
  void whenTheSnapshotThatItNeedsHangs() {
    long token = queueBehindRival();
    fallBehindSnapshot();
    follower.health().stallUntil(Long.MAX_VALUE);

    requireSentAway(token, "lagging", "is behind the leader");

    follower.health().stallUntil(0);
    requireServesAgain();
  }

  @Test
  void whenItHasNoSpaceForTheSnapshotThatItNeeds() {
    long token = queueBehindRival();
    fallBehindSnapshot();
    follower.health().refuseSnapshots(1);

    requireSentAway(token, "disk-stalled", "is waiting for its disk");

    follower.health().refuseSnapshots(0);
    requireServesAgain();
  }

  @Test
  void aClientWithAPrincipalIsToldTheReasonToo() {
    long token = queueBehindRival();
    follower.health().stallUntil(Long.MAX_VALUE);
    requireSentAway(token, "disk-stalled", "is waiting for its disk");

    Reply refused = waiter.await(waiter.sendAs("alice", new Request.OpenSession("a", 60_000, "")));

    assertThat(((Reply.Failed) refused).reason()).isEqualTo("disk-stalled");
  }

  @Test
  void aFollowerThatIsAlwaysALittleBehindServes() {
    follower.health().syncMillis(900, 1_000);
    for (int i = 0; i < 100; i++) {
      rival.openSession("load " + i, 60_000);
      waiter.call(Reply.KeptAlive.class, new Request.KeepAlive(session));
      cluster.world.runMillis(400);
    }
    assertThat(waiter.events(Event.GoingAway.class)).isEmpty();
  }

  private long queueBehindRival() {
    long token = rival.call(Reply.Granted.class, acquire(rivalSession, 1, "x", 0)).token();
    waiter.call(Reply.Queued.class, acquire(session, 1, "x", 60_000));
    cluster.world.runMillis(200);
    return token;
  }

  private void fallBehindSnapshot() {
    cluster.world.isolate(follower.id(), cluster.ids());
    cluster.world.runMillis(2_000);
    rival.call(Reply.KeptAlive.class, new Request.KeepAlive(session));
    for (int i = 0; i < 50; i++) {
      rival.openSession("filler " + i, 60_000);
    }
    cluster.world.heal();
  }

  private void requireSentAway(long token, String code, String reason) {
    rival.call(Reply.Released.class, release(rivalSession, 2, "x", token));
    long until = cluster.world.now() + 6_500_000_000L;
    while (cluster.world.now() < until) {
      waiter.call(new Request.KeepAlive(session));
      cluster.world.runMillis(250);
    }

    Reply.Failed refused = waiter.call(Reply.Failed.class, new Request.KeepAlive(session));
    assertThat(refused.error()).isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(refused.message()).contains(reason);
    assertThat(refused.reason()).isEqualTo(code);
    assertThat(follower.service().state()).isEqualTo(new PeerState(true, false, reason));
    assertThat(waiter.events(Event.Granted.class)).isEmpty();
    assertThat(waiter.events(Event.GoingAway.class)).isNotEmpty();
    ServiceCluster.Client late = cluster.client(follower);
    cluster.world.runMillis(TTL_MILLIS);
    assertThat(late.events(Event.GoingAway.class)).isNotEmpty();
    rival.call(Reply.Granted.class, acquire(rivalSession, 3, "x", 0));
  }

  private void requireServesAgain() {
    assertThat(cluster.world.runUntil(() -> follower.service().state().ready(), 20_000)).isTrue();
    cluster.client(follower).openSession("afterwards", TTL_MILLIS);
  }
}
