package io.holdfast.service;

import static io.holdfast.service.ServiceCluster.acquire;
import static io.holdfast.service.ServiceCluster.release;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Event;
import io.holdfast.api.Grant;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.api.SessionEnd;
import io.holdfast.api.WaitEnd;
import io.holdfast.raft.PeerId;
import io.holdfast.service.metrics.PeerCounter;
import io.holdfast.service.settings.PeerServiceSettings;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class PeerServiceTest {
  @Test
  void waitersAtFollowersAreGrantedInTheOrderOfTheQueue() {
    ServiceCluster cluster = new ServiceCluster(1);
    List<ServicePeer> followers = cluster.followers();
    ServiceCluster.Client a = cluster.client(followers.get(0));
    ServiceCluster.Client b = cluster.client(followers.get(1));
    ServiceCluster.Client c = cluster.client(cluster.leader());
    long sessionA = a.openSession("a", 10_000);
    long sessionB = b.openSession("b", 10_000);
    long sessionC = c.openSession("c", 10_000);

    Reply.Granted first = a.call(Reply.Granted.class, acquire(sessionA, 1, "x", -1));
    Reply.Queued second = b.call(Reply.Queued.class, acquire(sessionB, 1, "x", -1));
    Reply.Queued third = c.call(Reply.Queued.class, acquire(sessionC, 1, "x", -1));

    assertThat(first.token()).isEqualTo(1);
    assertThat(second.position()).isEqualTo(1);
    assertThat(third.position()).isEqualTo(2);
    a.call(Reply.Released.class, release(sessionA, 2, "x", 1));
    Event.Granted toB = b.awaitEvent(Event.Granted.class);
    assertThat(toB.token()).isEqualTo(2);
    assertThat(c.events(Event.Granted.class)).isEmpty();
    b.call(Reply.Released.class, release(sessionB, 2, "x", 2));
    assertThat(c.awaitEvent(Event.Granted.class).token()).isEqualTo(3);
    List.of(a, b, c).forEach(ServiceCluster.Client::check);
  }

  @Test
  @DisplayName("S151 S152 a retry after the leader crashed takes effect once")
  void aRetryAfterTheLeaderCrashedTakesEffectOnce() {
    for (int seed = 0; seed < 20; seed++) {
      ServiceCluster cluster = new ServiceCluster(seed);
      ServicePeer leader = cluster.settledLeader();
      ServiceCluster.Client client = cluster.client(cluster.follower());
      long session = client.openSession("a", 60_000);

      long id = client.send(acquire(session, 1, "x", 0));
      cluster.world.runMillis(seed % 4);
      leader.crash();
      client.await(id);
      Reply reply = client.persist(acquire(session, 1, "x", 0));

      assertThat(((Reply.Granted) reply).token()).isEqualTo(1);
      assertThat(client.persist(release(session, 2, "x", 1))).isInstanceOf(Reply.Released.class);
      Reply.Granted next = client.call(Reply.Granted.class, acquire(session, 3, "x", 0));
      assertThat(next.token()).as("tokens are dense").isEqualTo(2);
    }
  }

  @Test
  @DisplayName("S038 S163 a leader cut off from the majority acknowledges no keep-alive")
  void aKeepAliveIsNotAcknowledgedByALeaderCutOffFromTheMajority() {
    ServiceCluster cluster = new ServiceCluster(3);
    ServicePeer leader = cluster.settledLeader();
    ServiceCluster.Client client = cluster.client(leader);
    long session = client.openSession("a", 10_000);
    client.call(Reply.KeptAlive.class, new Request.KeepAlive(session));

    cluster.world.isolate(leader.id(), cluster.ids());
    Reply reply = client.call(new Request.KeepAlive(session));

    assertThat(reply)
        .isInstanceOfSatisfying(
            Reply.Failed.class,
            failed -> assertThat(failed.error()).isEqualTo(ErrorCode.NO_LEADER));
  }

  @Test
  @DisplayName("S163 a deposed leader cannot expire a session")
  void deposedLeaderCannotExpireASession() {
    int proposedInVain = 0;
    for (int seed = 0; seed < 10; seed++) {
      ServiceCluster cluster = new ServiceCluster(seed);
      ServicePeer deposed = cluster.settledLeader();
      ServiceCluster.Client client = cluster.client(cluster.follower());
      long session = client.openSession("a", 1_000);
      cluster.world.runMillis(850);
      long proposals = deposed.service().metrics().count(PeerCounter.PROPOSALS);
      cluster.world.isolate(deposed.id(), cluster.ids());
      cluster.world.runMillis(200);
      if (deposed.service().metrics().count(PeerCounter.PROPOSALS) > proposals) {
        proposedInVain++;
      }

      for (int i = 0; i < 15; i++) {
        Reply reply = client.call(new Request.KeepAlive(session));
        boolean retry =
            reply instanceof Reply.Failed failed && failed.error() == ErrorCode.NO_LEADER;
        assertThat(retry || reply instanceof Reply.KeptAlive).as("%s", reply).isTrue();
        cluster.world.runMillis(200);
        if (i == 8) {
          cluster.world.heal();
        }
      }
      assertThat(deposed.machine().sessions().find(session)).isPresent();
      assertThat(client.events(Event.SessionEnded.class)).isEmpty();
    }
    assertThat(proposedInVain).as("schedules in which the deposed leader judged").isPositive();
  }

  @Test
  @DisplayName("S164 a new leader gives every session its full TTL")
  void aNewLeaderGivesEverySessionItsFullTtl() {
    ServiceCluster cluster = new ServiceCluster(5);
    ServicePeer first = cluster.settledLeader();
    ServiceCluster.Client client = cluster.client(cluster.follower());
    long session = client.openSession("a", 2_000);
    cluster.world.runMillis(1_800);

    first.crash();
    ServicePeer second = cluster.leader();
    long readyAt = cluster.world.now();
    Event.SessionEnded ended = client.awaitEvent(Event.SessionEnded.class);

    assertThat(ended.session()).isEqualTo(session);
    assertThat(ended.reason()).isEqualTo(SessionEnd.EXPIRED);
    assertThat(cluster.world.now() - readyAt).isBetween(1_999_000_000L, 2_200_000_000L);
    assertThat(second.machine().sessions().find(session)).isEmpty();
  }

  @Test
  void aPauseOfTheWholeClusterEndsNoSession() {
    ServiceCluster cluster = new ServiceCluster(6);
    ServiceCluster.Client client = cluster.client(cluster.follower());
    long session = client.openSession("a", 1_000);
    cluster.world.runMillis(300);

    cluster.peers().forEach(peer -> peer.pauseMillis(30_000));
    cluster.world.runMillis(30_001);
    Reply reply = client.call(new Request.KeepAlive(session));

    assertThat(reply).isInstanceOf(Reply.KeptAlive.class);
  }

  @Test
  void aWaitEndsWhenItsTimeIsOverEvenIfTheLeaderChanges() {
    ServiceCluster cluster = new ServiceCluster(7);
    ServiceCluster.Client holder = cluster.client(cluster.follower());
    ServiceCluster.Client waiter = cluster.client(cluster.follower());
    long holding = holder.openSession("h", 60_000);
    long waiting = waiter.openSession("w", 60_000);
    holder.call(Reply.Granted.class, acquire(holding, 1, "x", 0));
    long start = cluster.world.now();
    waiter.call(Reply.Queued.class, acquire(waiting, 1, "x", 500));

    Event.WaitEnded ended = waiter.awaitEvent(Event.WaitEnded.class);
    assertThat(ended.reason()).isEqualTo(WaitEnd.TIMEOUT);
    assertThat(cluster.world.now() - start).isBetween(500_000_000L, 700_000_000L);
    assertThat(waiter.call(acquire(waiting, 1, "x", 500))).isInstanceOf(Reply.Busy.class);

    long askedAt = cluster.world.now();
    waiter.call(Reply.Queued.class, acquire(waiting, 2, "x", 800));
    cluster.world.runMillis(300);
    cluster.leader().crash();
    cluster.leader();
    assertThat(
            cluster.world.runUntil(() -> waiter.events(Event.WaitEnded.class).size() == 2, 5_000))
        .isTrue();
    assertThat(cluster.world.now() - askedAt)
        .as("the new leader continues the wait")
        .isBetween(800_000_000L, 900_000_000L);
  }

  @Test
  @DisplayName("S156 without a leader a request is held and then refused for certain")
  void withoutALeaderARequestIsHeldAndThenRefusedForCertain() {
    ServiceCluster cluster = new ServiceCluster(8);
    ServiceCluster.Client client = cluster.client(cluster.settledLeader());
    long session = client.openSession("a", 60_000);
    cluster.ids().forEach(id -> cluster.world.isolate(id, cluster.ids()));
    cluster.world.runMillis(1_000);

    long start = cluster.world.now();
    Reply reply = client.call(acquire(session, 1, "x", 0));

    assertThat(reply)
        .isInstanceOfSatisfying(
            Reply.Failed.class,
            failed -> assertThat(failed.error()).isEqualTo(ErrorCode.NO_LEADER));
    assertThat(cluster.world.now() - start).isBetween(1_190_000_000L, 1_300_000_000L);
    cluster.world.heal();
    cluster.settledLeader();
    assertThat(client.call(new Request.GetLock("x", false)))
        .isInstanceOfSatisfying(Reply.LockState.class, state -> assertThat(state.token()).isZero());
  }

  @Test
  void aRequestThatArrivesDuringAnElectionIsServedAfterIt() {
    ServiceCluster cluster = new ServiceCluster(9);
    ServicePeer leader = cluster.settledLeader();
    ServiceCluster.Client client = cluster.client(cluster.follower());
    long session = client.openSession("a", 60_000);
    leader.crash();
    cluster.world.runUntil(() -> client.peer().node().status().leader().isEmpty(), 5_000);

    assertThat(client.call(acquire(session, 1, "x", 0))).isInstanceOf(Reply.Granted.class);
  }

  @Test
  @DisplayName("S156 a forwarded request without an answer has an unknown outcome")
  void aForwardedRequestWithoutAnAnswerHasAnUnknownOutcome() {
    ServiceCluster cluster = new ServiceCluster(10);
    ServicePeer leader = cluster.settledLeader();
    ServiceCluster.Client client = cluster.client(cluster.follower());
    long session = client.openSession("a", 60_000);

    long id = client.send(acquire(session, 1, "x", 0));
    cluster.world.runUntil(
        () -> client.peer().service().metrics().count(PeerCounter.FORWARDED) >= 2, 1_000);
    cluster.world.cut(leader.id(), client.peer().id());
    Reply reply = client.await(id);

    assertThat(reply)
        .isInstanceOfSatisfying(
            Reply.Failed.class,
            failed -> {
              assertThat(failed.error()).isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
              assertThat(failed.message()).contains("same requestId");
            });
  }

  @Test
  void aWatchResumesInsideTheWindowAndIsToldToReadAgainOutsideOfIt() {
    ServiceCluster cluster =
        new ServiceCluster(
            11,
            UnaryOperator.identity(),
            settings -> settings.withWindow(new PeerServiceSettings.Window(8, 1 << 20)));
    ServiceCluster.Client client = cluster.client(cluster.follower());
    long session = client.openSession("a", 60_000);
    Reply.Granted granted = client.call(Reply.Granted.class, acquire(session, 1, "jobs/a", 0));
    client.call(Reply.Granted.class, acquire(session, 2, "other", 0));
    cluster.world.runMillis(100);

    Reply.Watching watching =
        client.call(Reply.Watching.class, new Request.Watch(null, "jobs/", granted.index()));
    client.call(Reply.Released.class, release(session, 3, "jobs/a", 1));
    cluster.world.runMillis(100);

    assertThat(watching.reread()).isFalse();
    assertThat(client.events(Event.LockChanged.class))
        .extracting(Event.LockChanged::change)
        .containsExactly(Event.Change.GRANTED, Event.Change.RELEASED);
    for (int i = 0; i < 10; i++) {
      client.call(Reply.Granted.class, acquire(session, 10 + 2 * i, "noise", 0));
      client.call(Reply.Released.class, release(session, 11 + 2 * i, "noise", i + 1));
    }
    cluster.world.runMillis(100);
    Reply.Watching late =
        client.call(Reply.Watching.class, new Request.Watch(null, "jobs/", granted.index()));
    assertThat(late.reread()).isTrue();
  }

  @Test
  void aSlowWatcherIsToldThatEventsWereLost() {
    ServiceCluster cluster =
        new ServiceCluster(
            12,
            UnaryOperator.identity(),
            settings -> settings.withWindow(new PeerServiceSettings.Window(8, 1 << 20)));
    ServicePeer peer = cluster.follower();
    ServiceCluster.Client slow = cluster.client(peer);
    ServiceCluster.Client busy = cluster.client(peer);
    long session = busy.openSession("a", 60_000);
    slow.call(Reply.Watching.class, new Request.Watch("x", null, 0));
    busy.call(Reply.Granted.class, acquire(session, 1, "x", 0));
    cluster.world.runMillis(100);
    assertThat(slow.events(Event.LockChanged.class)).hasSize(1);

    slow.setReady(false);
    busy.call(Reply.Released.class, release(session, 2, "x", 1));
    cluster.world.runMillis(100);
    assertThat(slow.events(Event.LockChanged.class)).as("stands still").hasSize(1);
    slow.setReady(true);
    cluster.world.runMillis(100);
    assertThat(slow.events(Event.LockChanged.class)).as("goes on").hasSize(2);

    slow.setReady(false);
    for (int i = 0; i < 10; i++) {
      busy.call(Reply.Granted.class, acquire(session, 10 + 2 * i, "x", 0));
      busy.call(Reply.Released.class, release(session, 11 + 2 * i, "x", i + 2));
    }
    cluster.world.runMillis(100);
    slow.setReady(true);
    cluster.world.runMillis(100);

    assertThat(slow.events(Event.WatchReset.class)).hasSize(1);
    assertThat(slow.events(Event.LockChanged.class)).hasSize(2);
    busy.call(Reply.Granted.class, acquire(session, 90, "x", 0));
    cluster.world.runMillis(100);
    assertThat(slow.events(Event.LockChanged.class)).hasSize(3);
  }

  @Test
  void theEndOfASessionIsPushedToWhoeverIsAttached() {
    ServiceCluster cluster = new ServiceCluster(13);
    ServicePeer peer = cluster.follower();
    ServiceCluster.Client opener = cluster.client(peer);
    ServiceCluster.Client attacher = cluster.client(peer);
    long session = opener.openSession("a", 1_000);
    attacher.call(Reply.Attached.class, new Request.Attach(session));

    Event.SessionEnded ended = attacher.awaitEvent(Event.SessionEnded.class);

    assertThat(ended).isEqualTo(new Event.SessionEnded(session, SessionEnd.EXPIRED));
    assertThat(opener.events(Event.SessionEnded.class)).as("attached no more").isEmpty();
    assertThat(attacher.call(new Request.Attach(session)))
        .isInstanceOfSatisfying(
            Reply.Failed.class,
            failed -> assertThat(failed.error()).isEqualTo(ErrorCode.SESSION_EXPIRED));
    assertThat(attacher.call(new Request.KeepAlive(session)))
        .isInstanceOfSatisfying(
            Reply.Failed.class,
            failed -> assertThat(failed.error()).isEqualTo(ErrorCode.SESSION_EXPIRED));
  }

  @Test
  void aWaiterThatReconnectsElsewhereIsGrantedThere() {
    ServiceCluster cluster = new ServiceCluster(14);
    List<ServicePeer> followers = cluster.followers();
    ServiceCluster.Client holder = cluster.client(cluster.leader());
    ServiceCluster.Client first = cluster.client(followers.get(0));
    long holding = holder.openSession("h", 60_000);
    long waiting = first.openSession("w", 60_000);
    holder.call(Reply.Granted.class, acquire(holding, 1, "x", 0));
    first.call(Reply.Queued.class, acquire(waiting, 1, "x", -1));
    first.close();

    ServiceCluster.Client second = cluster.client(followers.get(1));
    second.call(Reply.Queued.class, acquire(waiting, 1, "x", -1));
    holder.call(Reply.Released.class, release(holding, 2, "x", 1));

    assertThat(second.awaitEvent(Event.Granted.class).token()).isEqualTo(2);
    assertThat(first.events(Event.Granted.class)).isEmpty();
    assertThat(second.call(Reply.Granted.class, acquire(waiting, 1, "x", -1)).token()).isEqualTo(2);
  }

  @Test
  void aGrantThatIsAppliedBeforeTheAnswerQueuedArrivesIsTold() {
    int overtaken = 0;
    for (int seed = 0; seed < 30; seed++) {
      ServiceCluster cluster = new ServiceCluster(seed);
      ServicePeer leader = cluster.settledLeader();
      ServiceCluster.Client holder = cluster.client(leader);
      ServiceCluster.Client waiter = cluster.client(cluster.follower());
      long holding = holder.openSession("h", 60_000);
      long waiting = waiter.openSession("w", 60_000);
      holder.call(Reply.Granted.class, acquire(holding, 1, "x", 0));
      cluster.world.unreliable(0, 0, 0.4);

      long id = waiter.send(acquire(waiting, 1, "x", -1));
      cluster.world.runUntil(() -> leader.machine().capacity().counts().waits() == 1, 5_000);
      holder.send(release(holding, 2, "x", 1));
      long waits = waiter.peer().service().metrics().count(PeerCounter.GRANTS);
      cluster.world.runUntil(
          () -> waiter.peer().service().metrics().count(PeerCounter.GRANTS) > waits, 5_000);
      if (waiter.answerTo(id).isEmpty()) {
        overtaken++;
        assertThat(waiter.events(Event.Granted.class)).as("before the answer").isEmpty();
      }

      assertThat(waiter.await(id)).isInstanceOf(Reply.Queued.class);
      assertThat(waiter.awaitEvent(Event.Granted.class).token()).isEqualTo(2);
      cluster.world.runMillis(100);
      assertThat(waiter.events(Event.Granted.class)).hasSize(1);
      waiter.check();
    }
    assertThat(overtaken).as("schedules in which the grant came first").isPositive();
  }

  @Test
  void anAcquireWithoutASessionOpensOneAndARetryFindsIt() {
    ServiceCluster cluster = new ServiceCluster(15);
    ServiceCluster.Client client = cluster.client(cluster.follower());
    Request ask =
        new Request.Acquire(
            0, 5_000, RequestId.of("deploy-17"), "x", "main", AcquireMode.exclusive(), 0);

    Reply.Granted first = client.call(Reply.Granted.class, ask);
    Reply.Granted again = client.call(Reply.Granted.class, ask);

    assertThat(again)
        .isEqualTo(
            new Reply.Granted("x", first.token(), first.session(), first.index(), true, true));
    assertThat(first.session()).isPositive();
    assertThat(cluster.leader().machine().capacity().counts().sessions()).isEqualTo(1);
  }

  @Test
  void reusingTheIdThatOpenedASessionDoesNotEndItsNextHold() {
    ServiceCluster cluster = new ServiceCluster(15);
    ServiceCluster.Client client = cluster.client(cluster.settledLeader());
    RequestId id = RequestId.of("deploy-17");
    AcquireMode mode = AcquireMode.exclusive();
    Reply.Granted first =
        client.call(Reply.Granted.class, new Request.Acquire(0, 5_000, id, "x", "main", mode, 0));
    long session = first.session();
    client.call(Reply.Released.class, release(session, 1, "x", first.token()));

    long reuse = client.send(new Request.Acquire(session, 0, id, "y", "main", mode, 0));
    Reply.Granted next = client.call(Reply.Granted.class, acquire(session, 2, "z", 0));
    cluster.world.runMillis(500);

    assertThat(client.await(reuse)).isInstanceOf(Reply.Failed.class);
    client.call(Reply.Released.class, release(session, 3, "z", next.token()));
  }

  @Test
  void anAcquireInFlightKeepsASessionWhoseOpeningWaitIsCancelled() {
    ServiceCluster cluster = new ServiceCluster(15);
    ServiceCluster.Client client = cluster.client(cluster.settledLeader());
    client.call(Reply.Granted.class, acquire(client.openSession("holder", 10_000), 1, "x", 0));
    RequestId id = RequestId.of("deploy-17");
    Request opening = new Request.Acquire(0, 5_000, id, "x", "main", AcquireMode.exclusive(), 900);
    long session = client.call(Reply.Queued.class, opening).session();

    client.send(new Request.CancelWait(session, id));
    Reply.Granted next = client.call(Reply.Granted.class, acquire(session, 1, "z", 0));
    cluster.world.runMillis(500);

    client.call(Reply.Released.class, release(session, 2, "z", next.token()));
  }

  @Test
  void anotherPrincipalCannotCloseASessionWhoseOpeningIsInFlight() {
    ServiceCluster cluster = new ServiceCluster(16);
    ServiceCluster.Client client = cluster.client(cluster.settledLeader());
    long next = client.openSession("a", 10_000) + 1;

    long opening = client.sendAs("owner", new Request.OpenSession("b", 10_000, "test"));
    long closing = client.sendAs("another", new Request.CloseSession(next));

    assertThat(client.await(opening)).isEqualTo(new Reply.SessionOpened(next, 10_000, false));
    assertThat(client.await(closing)).isInstanceOf(Reply.Failed.class);
    assertThat(cluster.leader().machine().sessions().find(next)).isPresent();
  }

  @Test
  void aSessionBelongsToThePrincipalThatOpenedIt() {
    ServiceCluster cluster = new ServiceCluster(16);
    ServiceCluster.Client client = cluster.client(cluster.follower());
    long session = client.openSession("a", 10_000);

    for (Request request :
        List.of(
            new Request.KeepAlive(session),
            new Request.Attach(session),
            new Request.CloseSession(session),
            acquire(session, 1, "x", 0))) {
      long id = client.sendAs("another", request);
      assertThat(client.await(id))
          .isInstanceOfSatisfying(
              Reply.Failed.class,
              failed -> assertThat(failed.error()).isEqualTo(ErrorCode.FORBIDDEN));
    }
  }

  @Test
  void aRefusedAttachTakesNoEventsFromTheOwner() {
    ServiceCluster cluster = new ServiceCluster(18);
    ServicePeer follower = cluster.follower();
    for (ServicePeer peer : List.of(cluster.leader(), follower)) {
      ServiceCluster.Client owner = cluster.client(peer);
      ServiceCluster.Client stranger = cluster.client(peer);
      long session = owner.openSession("of " + peer.id(), 10_000);
      owner.call(Reply.Granted.class, acquire(session, 1, "x", 0));
      owner.call(Reply.Granted.class, acquire(session, 2, "y", 0));

      long refused = stranger.sendAs("another", new Request.Attach(session));
      owner.call(Reply.ForceReleased.class, new Request.ForceRelease("x", null, 0, true));
      stranger.await(refused);
      owner.call(Reply.ForceReleased.class, new Request.ForceRelease("y", null, 0, true));
      cluster.world.runMillis(100);

      assertThat(owner.events(Event.Revoked.class))
          .extracting(Event.Revoked::lock)
          .containsExactly("x", "y");
      assertThat(stranger.events()).isEmpty();
      owner.close();
    }
  }

  @Test
  void whatHappensToASessionWhileItIsAttachedElsewhereIsTold() {
    int overtaken = 0;
    for (int seed = 0; seed < 60; seed++) {
      ServiceCluster cluster = new ServiceCluster(seed);
      ServicePeer follower = cluster.follower();
      ServiceCluster.Client before = cluster.client(follower);
      ServiceCluster.Client after = cluster.client(follower);
      ServiceCluster.Client operator = cluster.client(cluster.leader());
      long revoked = before.openSession("a", 60_000);
      long closed = before.openSession("b", 60_000);
      before.call(Reply.Granted.class, acquire(revoked, 1, "x", 0));
      cluster.world.unreliable(0, 0, 0.4);

      long first = after.send(new Request.Attach(revoked));
      long second = after.send(new Request.Attach(closed));
      cluster.world.runMillis(seed % 3);
      operator.send(new Request.ForceRelease("x", null));
      operator.send(new Request.CloseSession(closed));
      Reply attached = after.await(first);
      Reply ended = after.await(second);
      cluster.world.runMillis(5_000);

      assertThat(attached)
          .isInstanceOfSatisfying(
              Reply.Attached.class,
              reply -> {
                boolean isBelieved = reply.holds().contains(new Grant("x", 1));
                boolean isRevoked = !after.events(Event.Revoked.class).isEmpty();
                assertThat(!isBelieved || isRevoked).as("knows that the lock is lost").isTrue();
              });
      if (ended instanceof Reply.Attached) {
        assertThat(after.events(Event.SessionEnded.class)).hasSize(1);
        overtaken += before.events(Event.SessionEnded.class).size();
      }
    }
    assertThat(overtaken).as("sessions whose end was applied before the answer").isPositive();
  }

  @Test
  void aTtlOutOfRangeIsRefusedWithItsBounds() {
    ServiceCluster cluster = new ServiceCluster(17);
    ServiceCluster.Client client = cluster.client(cluster.follower());

    assertThat(client.call(new Request.OpenSession("a", 500, "")))
        .isInstanceOfSatisfying(
            Reply.Failed.class,
            failed -> {
              assertThat(failed.error()).isEqualTo(ErrorCode.INVALID_REQUEST);
              assertThat(failed.field()).isEqualTo("ttlMillis");
              assertThat(failed.message()).contains("500", "1000", "86400000");
            });
  }

  @Test
  @DisplayName("S157 S171 a stop answers every request")
  void aStopAnswersEveryRequest() {
    ServiceCluster cluster = new ServiceCluster(18);
    ServicePeer leader = cluster.settledLeader();
    ServiceCluster.Client client = cluster.client(leader);
    long session = client.openSession("a", 60_000);
    cluster.world.isolate(leader.id(), cluster.ids());
    for (int i = 1; i <= 100; i++) {
      client.send(acquire(session, i, "x" + i, 0));
    }
    client.send(new Request.GetLock("x", false));
    cluster.world.runMillis(1);

    leader.service().beginStop();
    client.send(acquire(session, 101, "y", 0));
    cluster.world.runMillis(5);
    leader.service().abandonCalls("the peer stopped");

    assertThat(client.unanswered()).isZero();
    assertThat(client.events(Event.GoingAway.class)).hasSize(1);
    assertThat(client.answerTo(2).map(PeerServiceTest::errorOf))
        .contains(ErrorCode.OUTCOME_UNKNOWN);
    assertThat(client.answerTo(102).map(PeerServiceTest::errorOf)).contains(ErrorCode.UNAVAILABLE);
    assertThat(client.answerTo(103).map(PeerServiceTest::errorOf)).contains(ErrorCode.UNAVAILABLE);
    client.check();
  }

  @Test
  @DisplayName("S169 more requests than the peer may keep are refused for certain")
  void moreRequestsThanThePeerMayKeepAreRefusedForCertain() {
    ServiceCluster cluster =
        new ServiceCluster(
            19,
            UnaryOperator.identity(),
            settings ->
                ServiceCluster.bounded(
                    settings, new PeerServiceSettings.Bounds(10, 5, 8, 10, 10, 10, 5)));
    ServiceCluster.Client client = cluster.client(cluster.follower());
    long session = client.openSession("a", 60_000);
    for (int i = 1; i <= 40; i++) {
      client.send(acquire(session, i, "x" + i, 0));
    }

    cluster.world.runMillis(3_000);

    assertThat(client.unanswered()).isZero();
    for (long id = 2; id <= 41; id++) {
      Optional<Reply> reply = client.answerTo(id);
      assertThat(reply.orElseThrow())
          .satisfiesAnyOf(
              granted -> assertThat(granted).isInstanceOf(Reply.Granted.class),
              refused -> assertThat(errorOf(refused)).isEqualTo(ErrorCode.OVERLOADED));
    }
    assertThat(client.answerTo(2)).containsInstanceOf(Reply.Granted.class);
  }

  @Test
  void clientsAreToldWhoLeads() {
    ServiceCluster cluster = new ServiceCluster(20);
    ServicePeer leader = cluster.settledLeader();
    ServiceCluster.Client client = cluster.client(cluster.follower());
    Reply.Welcome welcome = client.call(Reply.Welcome.class, new Request.Hello(1, "test", null));
    assertThat(welcome.leader()).isNotNull();
    assertThat(welcome.leader().peer()).isEqualTo(leader.id().toString());

    leader.crash();
    ServicePeer next = cluster.settledLeader();
    cluster.world.runMillis(10);

    List<Event.LeaderChanged> changes = client.events(Event.LeaderChanged.class);
    Event.LeaderChanged last = changes.get(changes.size() - 1);
    assertThat(last.leader()).isNotNull();
    assertThat(last.leader().peer()).isEqualTo(next.id().toString());
    assertThat(last.leader().clientAddress()).isEqualTo("host-" + next.id().value() + ":7070");
    Reply.ClusterState state = client.call(Reply.ClusterState.class, new Request.Cluster());
    assertThat(state.peers()).hasSize(3);
    assertThat(state.leader()).isEqualTo(last.leader());
  }

  @Test
  void aPeerThatTakesNoPartYetSaysWhatItWaitsFor() {
    ServiceCluster cluster = new ServiceCluster(22);
    cluster.settledLeader();
    ServicePeer newcomer = cluster.startNewcomer(4);
    cluster.world.runMillis(2_000);

    Reply.ClusterState state =
        cluster.client(newcomer).call(Reply.ClusterState.class, new Request.Cluster());
    assertThat(state.degraded()).contains("holdfast member add");
  }

  @Test
  @DisplayName("S172 bytes that are no frame are counted and dropped")
  void bytesThatAreNoFrameAreCountedAndDropped() {
    ServiceCluster cluster = new ServiceCluster(21);
    ServicePeer leader = cluster.settledLeader();
    PeerId from = cluster.follower().id();
    for (int i = 0; i < 1_000; i++) {
      byte[] bytes = new byte[cluster.world.random().nextInt(60)];
      cluster.world.random().nextBytes(bytes);
      leader.service().listener().applicationMessage(from, bytes);
    }

    assertThat(leader.service().metrics().count(PeerCounter.FORWARD_FRAMES_REFUSED))
        .isEqualTo(1_000);
    ServiceCluster.Client client = cluster.client(cluster.follower());
    assertThat(client.openSession("a", 10_000)).isPositive();
  }

  private static ErrorCode errorOf(Reply reply) {
    return ((Reply.Failed) reply).error();
  }
}
