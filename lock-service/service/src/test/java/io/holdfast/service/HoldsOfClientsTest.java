package io.holdfast.service;

import static io.holdfast.service.ServiceCluster.acquire;
import static io.holdfast.service.ServiceCluster.release;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.Event;
import io.holdfast.api.Holder;
import io.holdfast.api.LostHold;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.locks.codec.CommandCodec;
import java.util.List;
import org.junit.jupiter.api.Test;

/** One acquire is one hold, as clients see it. */
public class HoldsOfClientsTest {
  public static Request hold(long session, long sequence, String lock, long holdMillis) {
    return new Request.Acquire(
        session,
        0,
        RequestId.of(sequence),
        0,
        lock,
        "billing on host-7",
        AcquireMode.exclusive(),
        0,
        holdMillis,
        null,
        null);
  }

  public static Request keep(long session, long sequence, String lock, long token, long millis) {
    return new Request.Release(session, RequestId.of(sequence), 0, lock, "main", token, millis);
  }

  /** Waits until every peer knows that all understand the newest level, and it is in force. */
  public static void activate(ServiceCluster cluster) {
    cluster.leader();
    assertThat(
            cluster.world.runUntil(
                () ->
                    cluster.peers().stream()
                        .allMatch(peer -> peer.machine().level() == CommandCodec.LEVEL_MAX),
                10_000))
        .as("the feature level is in force")
        .isTrue();
  }

  @Test
  void twoAcquiresOfOneSessionCompete() {
    ServiceCluster cluster = new ServiceCluster(1);
    ServiceCluster.Client client = cluster.client(cluster.follower());
    long session = client.openSession("a", 60_000);
    Reply.Granted granted = client.call(Reply.Granted.class, acquire(session, 1, "x", 0));
    client.call(Reply.Busy.class, acquire(session, 2, "x", 0));
    Reply.Granted again = client.call(Reply.Granted.class, acquire(session, 1, "x", 0));
    assertThat(again.token()).isEqualTo(granted.token());
    assertThat(granted.repeated()).isFalse();
    assertThat(again.repeated()).isTrue();
    Request release = release(session, 3, "x", granted.token());
    assertThat(client.call(Reply.Released.class, release).repeated()).isFalse();
    assertThat(client.call(Reply.Released.class, release).repeated()).isTrue();
    client.call(Reply.Granted.class, acquire(session, 4, "x", 0));
  }

  @Test
  void aLockIsReleasedAlthoughTheLeaderHasNotAppliedItsGrant() {
    ServiceCluster cluster = new ServiceCluster(1);
    ServicePeer leader = cluster.settledLeader();
    ServiceCluster.Client client = cluster.client(cluster.follower());
    long session = client.openSession("a", 60_000);
    long first = client.call(Reply.Granted.class, acquire(session, 1, "x", 0)).token();
    client.call(Reply.Queued.class, acquire(session, 2, "x", -1));

    leader.health().stallUntil(cluster.world.now() + 400_000_000);
    client.send(ServiceCluster.release(session, 3, "x", first));
    long second = client.awaitEvent(Event.Granted.class).token();

    client.call(Reply.Released.class, ServiceCluster.release(session, 4, "x", second));
  }

  @Test
  void aHoldEndsAfterItsTimeAndItsHolderIsTold() {
    ServiceCluster cluster = new ServiceCluster(2);
    activate(cluster);
    ServiceCluster.Client client = cluster.client(cluster.follower());
    ServiceCluster.Client rival = cluster.client(cluster.leader());
    long session = client.openSession("a", 20_000);
    long other = rival.openSession("b", 60_000);
    client.call(Reply.Granted.class, hold(session, 1, "x", 5_000));
    rival.call(Reply.Queued.class, acquire(other, 1, "x", -1));

    for (int second = 0; second < 24; second++) {
      client.call(Reply.KeptAlive.class, new Request.KeepAlive(session));
      rival.call(Reply.KeptAlive.class, new Request.KeepAlive(other));
      cluster.world.runMillis(1_000);
    }
    assertThat(rival.events(Event.Granted.class))
        .as("a client that heard late of its grant may believe in it for a TTL longer")
        .isEmpty();
    rival.awaitEvent(Event.Granted.class);
    Event.Revoked told = client.awaitEvent(Event.Revoked.class);
    assertThat(told.reason()).isEqualTo(Event.Revocation.HOLD_EXPIRED);
    assertThat(told.owner()).isEqualTo("billing on host-7");
    assertThat(client.call(Reply.KeptAlive.class, new Request.KeepAlive(session)).lost())
        .containsExactly(new LostHold("x", 1, Event.Revocation.HOLD_EXPIRED));
  }

  @Test
  void aLockIsKeptBehindASessionThatEndedAndANewLeaderContinuesItsTime() {
    ServiceCluster cluster = new ServiceCluster(3);
    activate(cluster);
    ServicePeer leader = cluster.settledLeader();
    ServiceCluster.Client client = cluster.client(cluster.follower());
    long session = client.openSession("a", 60_000);
    long other = client.openSession("b", 600_000);
    client.call(Reply.Granted.class, acquire(session, 1, "x", 0));
    client.call(Reply.Released.class, keep(session, 2, "x", 1, 30_000));
    client.call(Reply.SessionClosed.class, new Request.CloseSession(session));
    cluster.world.runMillis(20_000);
    Reply.Busy busy = client.call(Reply.Busy.class, acquire(other, 1, "x", 0));
    Holder keeper = busy.holders().get(0);
    assertThat(keeper.kept()).isTrue();
    assertThat(keeper.session()).isEqualTo(session);
    assertThat(keeper.heldMillis()).isBetween(19_000L, 21_000L);

    leader.crash();
    cluster.world.runMillis(8_000);
    assertThat(client.persist(acquire(other, 2, "x", 0))).isInstanceOf(Reply.Busy.class);
    cluster.world.runMillis(3_000);
    assertThat(client.persist(acquire(other, 3, "x", 0))).isInstanceOf(Reply.Granted.class);
  }

  @Test
  void aWaitInVainNamesWhoHoldsTheLock() {
    ServiceCluster cluster = new ServiceCluster(4);
    ServiceCluster.Client client = cluster.client(cluster.follower());
    long session = client.openSession("a", 60_000);
    long other = client.openSession("b", 60_000);
    client.call(Reply.Granted.class, acquire(session, 1, "x", 0));
    client.call(Reply.Queued.class, acquire(other, 1, "x", 3_000));
    Event.WaitEnded ended = client.awaitEvent(Event.WaitEnded.class);
    assertThat(ended.holders()).singleElement().extracting(Holder::session).isEqualTo(session);
    Reply.Busy again = client.call(Reply.Busy.class, acquire(other, 1, "x", 3_000));
    assertThat(again.repeated()).isTrue();
    assertThat(again.holders()).singleElement().extracting(Holder::session).isEqualTo(session);
  }

  @Test
  void aRequestThatWaitsOnTwoConnectionsIsAnsweredOnBoth() {
    ServiceCluster cluster = new ServiceCluster(8);
    ServicePeer peer = cluster.follower();
    ServiceCluster.Client client = cluster.client(peer);
    ServiceCluster.Client again = cluster.client(peer);
    long session = client.openSession("a", 60_000);
    long other = client.openSession("b", 60_000);
    long token = client.call(Reply.Granted.class, acquire(session, 1, "x", 0)).token();
    client.call(Reply.Queued.class, acquire(other, 1, "x", -1));
    again.call(Reply.Queued.class, acquire(other, 1, "x", -1));

    client.call(Reply.Released.class, release(session, 2, "x", token));

    assertThat(client.awaitEvent(Event.Granted.class))
        .isEqualTo(again.awaitEvent(Event.Granted.class));
  }

  @Test
  void anAcquireInVainLeavesNoSessionBehind() {
    ServiceCluster cluster = new ServiceCluster(5);
    ServiceCluster.Client client = cluster.client(cluster.follower());
    long session = client.openSession("a", 600_000);
    client.call(Reply.Granted.class, acquire(session, 1, "x", 0));
    for (int poll = 0; poll < 20; poll++) {
      client.call(Reply.Busy.class, withoutSession("poll-" + poll, 0));
    }
    client.call(Reply.Queued.class, withoutSession("waits", 1_000));
    client.awaitEvent(Event.WaitEnded.class);
    cluster.world.runMillis(1_000);
    assertThat(cluster.leader().machine().capacity().counts().sessions()).isEqualTo(1);
  }

  @Test
  void aRepeatedRefusalAsksForANewIdOnlyWhereTheClientMadeItUp() {
    ServiceCluster cluster = new ServiceCluster(7);
    ServiceCluster.Client client = cluster.client(cluster.follower());
    long session = client.openSession("a", 60_000);
    for (RequestId id : List.of(RequestId.of(1), RequestId.of("constant"))) {
      Request release = new Request.Release(session, id, "x", "main", 99);
      String first = client.call(Reply.Failed.class, release).message();
      String again = client.call(Reply.Failed.class, release).message();
      assertThat(again.substring(first.length()))
          .isEqualTo(
              id instanceof RequestId.Sequence
                  ? ""
                  : " (the stored response for this requestId; use a new requestId for a new request)");
    }
  }

  private static Request withoutSession(String id, long waitMillis) {
    return new Request.Acquire(
        0, 600_000, RequestId.of(id), "x", "cron", AcquireMode.exclusive(), waitMillis);
  }

  @Test
  void aForcedReleaseIsOfItsAdministratorAndItsLock() {
    ServiceCluster cluster = new ServiceCluster(6);
    ServiceCluster.Client client = cluster.client(cluster.follower());
    long session = client.openSession("a", 60_000);
    client.call(Reply.Granted.class, acquire(session, 1, "a/f", 0));
    client.call(Reply.Granted.class, acquire(session, 2, "b/f", 0));
    RequestId id = RequestId.of("emergency-1");
    Reply first = client.await(client.sendAs("adm-a", new Request.ForceRelease("a/f", id)));
    assertThat(first).isEqualTo(new Reply.ForceReleased("a/f", 1, false, 60_000L));
    assertThat(client.await(client.sendAs("adm-a", new Request.ForceRelease("a/f", id))))
        .isEqualTo(new Reply.ForceReleased("a/f", 1, true, 60_000L));
    assertThat(client.await(client.sendAs("adm-b", new Request.ForceRelease("b/f", id))))
        .isEqualTo(new Reply.ForceReleased("b/f", 1, false, 60_000L));
  }

  @Test
  void requestsWithoutAnIdDoNotDisplaceTheAnswersToKeys() {
    ServiceCluster cluster = new ServiceCluster(9);
    activate(cluster);
    ServiceCluster.Client client = cluster.client(cluster.follower());
    long session = client.openSession("a", 60_000);
    client.call(Reply.Granted.class, acquire(session, 1, "x", 0));
    Request release = new Request.Release(session, RequestId.of("k"), "x", "main", 1);
    client.call(Reply.Released.class, release);
    for (int count = 0; count < 300; count++) {
      client.call(Reply.Failed.class, new Request.Release(session, null, "y", "main", 1));
    }
    assertThat(client.call(Reply.Released.class, release).repeated()).isTrue();
  }
}
