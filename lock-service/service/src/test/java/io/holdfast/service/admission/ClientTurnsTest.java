package io.holdfast.service.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Op;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestMessage;
import io.holdfast.service.ServiceCluster;
import io.holdfast.service.ServicePeer;
import io.holdfast.service.call.ClientChannel;
import io.holdfast.service.call.Refusals;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClientTurnsTest {
  private static final int FLOOD = 5_000;

  private final ServiceCluster cluster = new ServiceCluster(11);

  @Test
  void aFloodIsServedAfterTheOneRequestOfAnother() {
    for (ServicePeer peer : List.of(cluster.settledLeader(), cluster.follower())) {
      ServiceCluster.Client greedy = cluster.client(peer);
      ServiceCluster.Client modest = cluster.client(peer);
      long alices = open(greedy, "alice");
      long bobs = open(modest, "bob");
      flood(greedy, alices);
      Reply answer =
          modest.await(modest.sendAs("bob", ServiceCluster.acquire(bobs, 1, "b" + peer.id(), 0)));
      assertThat(answer).isInstanceOf(Reply.Granted.class);
      assertThat(greedy.answered()).isLessThan(FLOOD / 2);
      assertThat(cluster.world.runUntil(() -> greedy.answered() >= FLOOD, 60_000)).isTrue();
    }
  }

  @Test
  void aCloseOvertakesAFloodOfNewSessionsOfTheSameClient() {
    for (ServicePeer peer : List.of(cluster.settledLeader(), cluster.follower())) {
      ServiceCluster.Client fleet = cluster.client(peer);
      ServiceCluster.Client leaving = cluster.client(peer);
      long session = open(leaving, "alice");
      List<RequestMessage> openings = new ArrayList<>();
      for (int i = 1; i <= FLOOD; i++) {
        Request open = new Request.OpenSession(peer.id() + "/" + i, 60_000, "host");
        openings.add(new RequestMessage(1_000 + i, open));
      }
      assertThat(peer.service().submit(fleet, "alice", openings)).isTrue();
      Reply answer = leaving.await(leaving.sendAs("alice", new Request.CloseSession(session)));
      assertThat(answer).isInstanceOf(Reply.SessionClosed.class);
      assertThat(fleet.answered()).isLessThan(FLOOD / 2);
      assertThat(cluster.world.runUntil(() -> fleet.answered() >= FLOOD, 60_000)).isTrue();
    }
  }

  @Test
  void fewerRequestsAreUnderWayWhileTheyMakeTurnsLong() {
    ClientTurns turns = new ClientTurns();
    int[] served = new int[1];
    ask(turns, served, FLOOD);
    assertThat(served[0]).isEqualTo(ClientTurns.UNDER_WAY_MAX);
    for (int turn = 0; turn < 20; turn++) {
      answer(turns, served);
      turns.endTurn(true, 0);
    }
    assertThat(served[0]).isBetween(1, ClientTurns.UNDER_WAY_MAX / 16);
    for (int turn = 0; turn < 200; turn++) {
      answer(turns, served);
      turns.endTurn(false, 0);
    }
    assertThat(turns.count()).isZero();
  }

  @Test
  void littleIsUnderWayAheadOfAClientThatAsksNowAndThen() {
    ClientTurns turns = new ClientTurns();
    int[] served = new int[1];
    turns.take("bob", null, Op.ACQUIRE, () -> {});
    ask(turns, served, FLOOD);
    turns.endTurn(false, 1_000_000_000);
    assertThat(served[0]).isEqualTo(ClientTurns.BESIDE_OTHERS_MAX);
    turns.endTurn(false, 3_000_000_000L);
    assertThat(served[0]).as("when bob is gone").isEqualTo(ClientTurns.UNDER_WAY_MAX);
  }

  @Test
  void aClientIsAloneAlthoughThePeerItselfAsks() {
    ClientTurns turns = new ClientTurns();
    int[] served = new int[1];
    int[] own = new int[1];
    turns.take("", null, Op.LIST_LOCKS, () -> own[0]++);
    ask(turns, served, FLOOD);
    assertThat(served[0]).isEqualTo(ClientTurns.UNDER_WAY_MAX);
    answer(turns, served);
    turns.take("", null, Op.LIST_LOCKS, () -> own[0]++);
    assertThat(own[0]).as("served at once").isEqualTo(2);
    turns.endTurn(false, 0);
    assertThat(served[0]).as("without a rest").isEqualTo(ClientTurns.UNDER_WAY_MAX);
  }

  @Test
  void whoFloodsRestsWhileOthersAreThere() {
    ClientTurns turns = new ClientTurns();
    int[] served = new int[1];
    int[] bobs = new int[1];
    turns.take("bob", null, Op.ACQUIRE, () -> bobs[0]++);
    ask(turns, served, 6 * ClientTurns.BESIDE_OTHERS_MAX);
    answer(turns, served);
    long millis = 1_000_000;
    turns.endTurn(false, 1 * millis);
    assertThat(served[0]).as("the first lot").isEqualTo(ClientTurns.BESIDE_OTHERS_MAX);
    answer(turns, served);
    turns.endTurn(false, 3 * millis);
    assertThat(served[0]).as("while alice rests").isZero();
    assertThat(turns.untilNextWakeNanos())
        .as("as long as the four lots that wait will take")
        .isEqualTo(8 * millis);
    turns.take("bob", null, Op.ACQUIRE, () -> bobs[0]++);
    assertThat(bobs[0]).as("bob is served at once").isEqualTo(2);
    turns.endTurn(false, 11 * millis);
    assertThat(served[0]).as("the next lot").isEqualTo(ClientTurns.BESIDE_OTHERS_MAX);

    answer(turns, served);
    turns.endTurn(false, 900 * millis);
    assertThat(turns.untilNextWakeNanos()).as("after a lot that took long").isEqualTo(200 * millis);
    turns.endTurn(false, 2_000 * millis);
    turns.endTurn(false, 4_000 * millis);
    assertThat(served[0]).as("alone again").isGreaterThan(ClientTurns.BESIDE_OTHERS_MAX);
  }

  @Test
  void aLotOfExpensiveRequestsIsAShortOne() {
    ClientTurns turns = new ClientTurns();
    int[] served = new int[1];
    turns.take("bob", null, Op.ACQUIRE, () -> {});
    int weight = ClientTurns.BESIDE_OTHERS_MAX / 2;
    turns.began("alice", ClientTurns.BESIDE_OTHERS_MAX);
    for (int i = 0; i < 8; i++) {
      turns.take(
          "alice",
          null,
          Op.LIST_LOCKS,
          () -> {
            turns.began("alice", weight);
            turns.ended("alice", weight); // Answered at once.
            served[0]++;
          });
    }
    turns.ended("alice", ClientTurns.BESIDE_OTHERS_MAX);
    turns.endTurn(false, 0);
    assertThat(served[0]).isEqualTo(2);
    turns.endTurn(false, 2_000_000);
    assertThat(turns.untilNextWakeNanos()).as("for the six that wait").isEqualTo(6_000_000);
  }

  @Test
  void whoAsksForALittleMoreHardlyRests() {
    ClientTurns turns = new ClientTurns();
    int[] served = new int[1];
    turns.take("bob", null, Op.ACQUIRE, () -> {});
    ask(turns, served, 2 * ClientTurns.BESIDE_OTHERS_MAX + 1);
    answer(turns, served);
    turns.endTurn(false, 0);
    answer(turns, served);
    turns.endTurn(false, 6_400_000);
    assertThat(turns.untilNextWakeNanos()).isEqualTo(100_000);
  }

  @Test
  void whoAsksForMuchAndGoesAwayHasNoMoreTurnsThanOthers() {
    ClientTurns turns = new ClientTurns();
    ClientChannel gone = cluster.client(cluster.settledLeader());
    int[] served = new int[2];
    turns.began("alice", 2 * ClientTurns.UNDER_WAY_MAX);
    for (int i = 0; i < FLOOD; i++) {
      turns.take("alice", gone, Op.LIST_LOCKS, () -> served[0]++);
      turns.take("alice", gone, Op.ACQUIRE, () -> served[1]++);
    }
    int[] released = new int[1];
    turns.closed(gone, () -> released[0]++);
    assertThat(served).containsExactly(0, 0);
    assertThat(turns.count()).isEqualTo(FLOOD);

    turns.ended("alice", 2 * ClientTurns.UNDER_WAY_MAX);
    turns.endTurn(false, 0);
    assertThat(served).containsExactly(0, ClientTurns.UNDER_WAY_MAX);
    assertThat(released[0]).isEqualTo(ClientTurns.UNDER_WAY_MAX);
    assertThat(turns.isBehind()).isTrue();
  }

  @Test
  void whatAClientLeavesBehindIsBoundedAndGetsNobodyElseRefused() {
    ServicePeer leader = cluster.settledLeader();
    ServiceCluster.Client gone = cluster.client(leader);
    ServiceCluster.Client again = cluster.client(leader);
    long alices = open(gone, "alice");
    List<RequestMessage> requests = new ArrayList<>();
    for (int i = 1; i <= ClientTurns.WITHOUT_CHANNEL_MAX + FLOOD; i++) {
      requests.add(new RequestMessage(1_000 + i, ServiceCluster.release(alices, i, "a", 1)));
    }
    assertThat(leader.service().submit(gone, "alice", requests)).isTrue();
    gone.close();
    long someServed = leader.core().lastEntry().index() + 2 * ClientTurns.UNDER_WAY_MAX;
    assertThat(cluster.world.runUntil(() -> leader.core().lastEntry().index() > someServed, 1_000))
        .isTrue();

    Request opening = new Request.OpenSession("again", 60_000, "host");
    assertThat(again.await(again.sendAs("alice", opening)))
        .isEqualTo(Refusals.notTaken(ErrorCode.OVERLOADED));
    assertThat(again.await(again.sendAs("bob", opening))).isInstanceOf(Reply.SessionOpened.class);
  }

  @Test
  void forwardedRequestsAreBoundedAndTakenAgainWhenSomeAreServed() {
    ClientTurns turns = new ClientTurns();
    ClientChannel open = cluster.client(cluster.settledLeader());
    turns.began("alice", ClientTurns.UNDER_WAY_MAX);
    for (int i = 0; i < ClientTurns.WITHOUT_CHANNEL_MAX; i++) {
      assertThat(turns.take("alice", null, Op.OPEN_SESSION, () -> {})).isTrue();
      assertThat(turns.take("alice", open, Op.ACQUIRE, () -> {}))
          .isEqualTo(i < ClientTurns.WITHOUT_CHANNEL_MAX - 1);
    }
    assertThat(turns.take("alice", null, Op.ACQUIRE, () -> {})).isFalse();

    turns.ended("alice", ClientTurns.UNDER_WAY_MAX);
    turns.endTurn(false, 0);
    assertThat(turns.take("alice", null, Op.ACQUIRE, () -> {})).isTrue();
  }

  /** Alice asks so often, and each request that is served is under way until it is answered. */
  private static void ask(ClientTurns turns, int[] served, int times) {
    for (int i = 0; i < times; i++) {
      turns.take(
          "alice",
          null,
          Op.ACQUIRE,
          () -> {
            turns.began("alice", 1);
            served[0]++;
          });
    }
  }

  private static void answer(ClientTurns turns, int[] served) {
    while (served[0] > 0) {
      turns.ended("alice", 1);
      served[0]--;
    }
  }

  @Test
  void whatAClientAskedBeforeItWentAwayIsDone() {
    ServicePeer leader = cluster.settledLeader();
    ServiceCluster.Client greedy = cluster.client(leader);
    long alices = open(greedy, "alice");
    flood(greedy, alices);
    greedy.close();
    assertThat(
            cluster.world.runUntil(
                () -> leader.machine().sessions().find(alices).orElseThrow().holds() == FLOOD,
                60_000))
        .isTrue();
  }

  private static long open(ServiceCluster.Client client, String principal) {
    String nonce = principal + client.peer().id();
    Reply reply =
        client.await(client.sendAs(principal, new Request.OpenSession(nonce, 60_000, "test")));
    return ((Reply.SessionOpened) reply).session();
  }

  private static void flood(ServiceCluster.Client client, long session) {
    List<RequestMessage> requests = new ArrayList<>();
    for (int i = 1; i <= FLOOD; i++) {
      Request request = ServiceCluster.acquire(session, i, "a/" + session + "/" + i, 0);
      requests.add(new RequestMessage(1_000 + i, request));
    }
    assertThat(client.peer().service().submit(client, "alice", requests)).isTrue();
  }
}
