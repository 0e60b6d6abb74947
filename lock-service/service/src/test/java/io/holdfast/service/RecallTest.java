package io.holdfast.service;

import static io.holdfast.service.ServiceCluster.acquire;
import static io.holdfast.service.ServiceCluster.release;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.Event;
import io.holdfast.api.Grant;
import io.holdfast.api.Holder;
import io.holdfast.api.Limits;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.service.metrics.PeerCounter;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Recalls, and the tries that wait for them, on three peers. */
public class RecallTest {
  private final ServiceCluster cluster = new ServiceCluster(7);
  private final ServiceCluster.Client holder = cluster.client(cluster.followers().get(0));
  private final ServiceCluster.Client rival = cluster.client(cluster.followers().get(1));
  private final long session = holder.openSession("holder", 60_000);
  private final long rivalSession = rival.openSession("rival", 60_000);

  public static Request cached(long session, long sequence, String lock) {
    return new Request.Acquire(
        session,
        0,
        RequestId.of(sequence),
        0,
        lock,
        "main",
        AcquireMode.exclusive(),
        -1,
        0,
        "t",
        null,
        true,
        List.of(new Grant("other", 1)),
        null);
  }

  @BeforeEach
  void cacheTheLock() {
    HoldsOfClientsTest.activate(cluster);
    assertThat(holder.call(Reply.Granted.class, cached(session, 1, "x")).cached()).isTrue();
  }

  @Test
  void aTryGetsOneAnswerAndNoEvent() {
    long trying = rival.send(acquire(rivalSession, 1, "x", 0));
    assertThat(holder.awaitEvent(Event.Recall.class)).isEqualTo(new Event.Recall(session, "x", 1));
    long again = rival.send(acquire(rivalSession, 1, "x", 0));
    cluster.world.runMillis(50);
    assertThat(rival.unanswered()).isEqualTo(2);
    holder.send(release(session, 2, "x", 1));
    assertThat(rival.await(trying))
        .isInstanceOfSatisfying(Reply.Granted.class, it -> assertThat(it.token()).isEqualTo(2))
        .isEqualTo(rival.await(again));
    cluster.world.runMillis(500);
    assertThat(rival.events(Event.Granted.class)).isEmpty();
    rival.check();
  }

  @Test
  void aTryIsBusyAfterTheRecallWait() {
    long start = cluster.world.now();
    Reply.Busy busy = rival.call(Reply.Busy.class, acquire(rivalSession, 1, "x", 0));
    assertThat((cluster.world.now() - start) / 1_000_000)
        .isBetween(Limits.RECALL_WAIT_MILLIS, Limits.RECALL_WAIT_MILLIS + 50);
    assertThat(busy.holders()).singleElement().matches(Holder::cached);
    assertThat(rival.call(Reply.Busy.class, acquire(rivalSession, 1, "x", 0)).repeated()).isTrue();
    assertThat(rival.events(Event.WaitEnded.class)).isEmpty();
  }

  @Test
  void aRefusedTryClosesTheSessionThatItOpened() {
    Request trying =
        new Request.Acquire(
            0, 60_000, RequestId.of("key"), "x", "main", AcquireMode.exclusive(), 0);
    long opened = rival.call(Reply.Busy.class, trying).session();
    cluster.world.runMillis(100);
    assertThat(cluster.leader().machine().sessions().find(opened)).isEmpty();
  }

  @Test
  void aWaitThatIsPolledWithoutWaitingIsStillAnsweredQueued() {
    rival.call(Reply.Queued.class, acquire(rivalSession, 1, "x", -1));
    assertThat(rival.call(Reply.Queued.class, acquire(rivalSession, 1, "x", 0)).trying()).isFalse();
  }

  @Test
  void aLateAttachOfAnOlderConnectionMakesTheNewerOneAttachAgain() {
    ServiceCluster.Client current = cluster.client(holder.peer());
    current.call(Reply.Attached.class, new Request.Attach(session));
    holder.call(Reply.Attached.class, new Request.Attach(session));
    rival.call(Reply.Queued.class, acquire(rivalSession, 1, "x", -1));
    assertThat(current.awaitEvent(Event.HoldsReset.class).session()).isEqualTo(session);

    current.call(Reply.Attached.class, new Request.Attach(session));
    assertThat(current.awaitEvent(Event.Recall.class)).isEqualTo(new Event.Recall(session, "x", 1));
    assertThat(holder.events(Event.HoldsReset.class)).isEmpty();
  }

  @Test
  void aStoppingLeaderThatCannotHandOverDoesNotWaitForATry() {
    ServicePeer leader = cluster.leader();
    cluster.client(leader).send(acquire(rivalSession, 1, "x", 0));
    holder.awaitEvent(Event.Recall.class);
    cluster.world.isolate(leader.node().core().successor().orElseThrow(), cluster.ids());
    leader
        .node()
        .execute(
            () -> {
              leader.service().beginStop();
              leader.node().beginClose();
            });
    cluster.world.runMillis(10);
    assertThat(leader.service().isReadyToExit()).as("during the transfer").isFalse();

    cluster.world.runMillis(1_500);
    assertThat(cluster.leader()).isSameAs(leader);
    assertThat(leader.service().isDrained()).isFalse();
    assertThat(leader.service().isReadyToExit()).isTrue();
  }

  @Test
  void aTryOutlivesTheLeaderThatQueuedIt() {
    long trying = rival.send(acquire(rivalSession, 1, "x", 0));
    holder.awaitEvent(Event.Recall.class);
    cluster.world.runMillis(20);
    cluster.world.isolate(cluster.leader().id(), cluster.ids());
    assertThat(rival.await(trying)).isInstanceOf(Reply.Busy.class);
  }

  @Test
  void pendingTriesDoNotDelayTheReleasesOfTheSameAddress() {
    rival.address = "one host";
    ServiceCluster.Client neighbour = cluster.client(rival.peer());
    neighbour.address = rival.address;
    int locks = 150;
    List<Long> tries = new ArrayList<>();
    for (int lock = 1; lock <= locks; lock++) {
      holder.call(Reply.Granted.class, cached(session, 1 + lock, "l" + lock));
    }
    ServiceCluster.Client bystander = cluster.client(rival.peer());
    bystander.address = "another host";
    bystander.openSession("bystander", 60_000);
    for (int lock = 1; lock <= locks; lock++) {
      tries.add(rival.send(acquire(rivalSession, lock, "l" + lock, 0)));
    }
    cluster.world.runMillis(50);
    for (int lock = 1; lock <= locks; lock++) {
      neighbour.send(release(session, 1 + locks + lock, "l" + lock, 1));
    }
    assertThat(tries.stream().map(rival::await)).allMatch(Reply.Granted.class::isInstance);
  }

  @Test
  void anAttachAfterAChangeOfLeaderRepeatsTheRecall() {
    holder.close();
    rival.call(Reply.Queued.class, acquire(rivalSession, 1, "x", -1));
    ServicePeer former = cluster.leader();
    cluster.world.isolate(former.id(), cluster.ids());
    assertThat(
            cluster.world.runUntil(
                () -> cluster.findLeader().filter(it -> it != former).isPresent(), 10_000))
        .isTrue();
    ServiceCluster.Client again = cluster.client(cluster.leader());
    again.call(Reply.Attached.class, new Request.Attach(session));
    assertThat(again.events(Event.Recall.class)).containsExactly(new Event.Recall(session, "x", 1));
  }

  @Test
  void aRequestForACachedLockIsNotDeferred() {
    ServiceCluster.Client near = cluster.client(cluster.leader());
    long before = cluster.leader().service().metrics().count(PeerCounter.PROPOSALS);
    near.send(acquire(rivalSession, 1, "x", -1));
    cluster.world.runMillis(1);
    assertThat(cluster.leader().service().metrics().count(PeerCounter.PROPOSALS))
        .isEqualTo(before + 1);
  }
}
