package io.holdfast.service.leader;

import static io.holdfast.service.ServiceCluster.acquire;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Limits;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.locks.command.Limit;
import io.holdfast.locks.command.LockName;
import io.holdfast.service.HoldsOfClientsTest;
import io.holdfast.service.RecallTest;
import io.holdfast.service.ServiceCluster;
import io.holdfast.service.ServicePeer;
import io.holdfast.service.settings.Authority;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Each client may have three locks. */
class StateSharesTest {
  private static final long LOCKS = 100;
  private static final int SHARE = 3;

  private final ServiceCluster cluster =
      new ServiceCluster(
          41,
          UnaryOperator.identity(),
          settings ->
              settings
                  .withLimits(Map.of(Limit.LOCKS, LOCKS, Limit.WAITERS_PER_LOCK, LOCKS))
                  .withAuthority(Authority.ANYBODY, SHARE));
  private final ServicePeer leader = cluster.settledLeader();
  private final ServiceCluster.Client client = cluster.client(leader);
  private final long session = session();

  private long session() {
    cluster.world.runUntil(
        () -> leader.machine().capacity().limits().get(Limit.LOCKS) == LOCKS, 10_000);
    return ((Reply.SessionOpened) ask(new Request.OpenSession("a", 60_000, "test"))).session();
  }

  private Reply ask(Request request) {
    return client.await(client.sendAs("alice", request));
  }

  private Reply all(long sequence, long waitMillis, String... locks) {
    return ask(
        new Request.AcquireAll(
            session, RequestId.of(sequence), 0, List.of(locks), "main", waitMillis, 0, null, null));
  }

  private static void assertRefused(Reply reply, String client) {
    assertThat(reply)
        .isInstanceOfSatisfying(
            Reply.Failed.class,
            refused -> {
              assertThat(refused.error()).isEqualTo(ErrorCode.LIMIT_EXCEEDED);
              assertThat(refused.message())
                  .startsWith(client + " would have more than the 3 locks");
            });
  }

  @Test
  void anAcquireThatTookEffectIsNotRefusedWhenItIsAskedAgain() {
    assertThat(all(1, 0, "v", "w")).isInstanceOf(Reply.GrantedAll.class);
    assertThat(ask(acquire(session, 2, "x", 0))).isInstanceOf(Reply.Granted.class);

    assertThat(ask(acquire(session, 2, "x", 0))).isInstanceOf(Reply.Granted.class);
    assertRefused(ask(acquire(session, 3, "y", 0)), "alice");
  }

  @Test
  void aLateOpeningOfAnEndedSessionStaysOutOfTheLog() {
    assertThat(ask(new Request.CloseSession(session))).isInstanceOf(Reply.SessionClosed.class);
    long proposals = leader.core().lastEntry().index();

    Reply late = ask(new Request.OpenSession("a", 60_000, "test"));

    assertThat(((Reply.Failed) late).error()).isEqualTo(ErrorCode.SESSION_EXPIRED);
    assertThat(leader.core().lastEntry().index()).isEqualTo(proposals);
  }

  @Test
  void aRequestForSeveralLocksCountsEachThatIsNew() {
    assertRefused(all(1, 0, "a", "b", "c", "d"), "alice");
    assertThat(all(2, 0, "a", "b")).isInstanceOf(Reply.GrantedAll.class);
    assertRefused(all(3, 0, "c", "d"), "alice");
    assertThat(all(4, 0, "a", "b", "c")).as("one is new").isInstanceOf(Reply.Busy.class);
  }

  @Test
  void triesThatAwaitARecallCountAsWaiters() {
    HoldsOfClientsTest.activate(cluster);
    client.call(Reply.Granted.class, RecallTest.cached(open(client, "other"), 1, "x"));
    for (int i = 1; i <= SHARE + 2; i++) {
      client.sendAs(
          "alice",
          new Request.Acquire(
              session,
              0,
              RequestId.of(i),
              0,
              "x",
              "main",
              AcquireMode.shared(),
              0,
              0,
              "t" + i,
              null,
              false,
              List.of(),
              null));
    }
    cluster.world.runMillis(Limits.RECALL_WAIT_MILLIS / 2);

    assertThat(leader.machine().capacity().usage("alice", LockName.of("x")).places())
        .isEqualTo(SHARE);
  }

  @Test
  void locksThatAreAwaitedCountLikeThoseHeld() {
    long other = open(client, "other");
    for (int i = 0; i < SHARE; i++) {
      assertThat(client.await(client.send(acquire(other, 1 + i, "other-" + i, 0))))
          .isInstanceOf(Reply.Granted.class);
      client.sendAs("alice", acquire(session, 1 + i, "other-" + i, -1));
    }
    cluster.world.runUntil(
        () -> leader.machine().capacity().usage("alice").locks() == SHARE, 1_000);

    assertRefused(ask(acquire(session, 9, "y", 0)), "alice");
  }

  @Test
  void aBurstGetsNoMoreThanTheSameRequestsOneByOne() {
    List<Long> calls = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      calls.add(client.sendAs("alice", acquire(session, 1 + i, "burst-" + i, 0)));
    }

    List<Reply> replies = calls.stream().map(client::await).toList();

    assertThat(replies).filteredOn(Reply.Granted.class::isInstance).hasSize(SHARE);
    assertThat(replies)
        .filteredOn(Reply.Failed.class::isInstance)
        .allSatisfy(refused -> assertRefused(refused, "alice"));
  }

  @Test
  void aBurstThatFitsIsNotRefusedForWhatIsUnderWay() {
    List<Long> calls = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      calls.add(client.sendAs("alice", acquire(session, 1 + i, "x", 0)));
    }

    assertThat(calls.stream().map(client::await))
        .filteredOn(Reply.Busy.class::isInstance)
        .hasSize(9);
  }

  /** The second request comes by another peer and from another address than its session. */
  @Test
  void withoutCredentialsTheAddressThatOpenedASessionAnswersForIt() {
    ServiceCluster.Client greedy = cluster.client(cluster.follower());
    greedy.address = "10.0.0.7";
    long greedySession = open(greedy, "b");
    for (int i = 1; i <= SHARE; i++) {
      assertThat(greedy.await(greedy.send(acquire(greedySession, i, "x-" + i, 0))))
          .isInstanceOf(Reply.Granted.class);
    }
    client.address = "10.0.0.8";

    assertRefused(client.await(client.send(acquire(greedySession, 9, "y", 0))), "10.0.0.7");
    assertThat(client.await(client.send(acquire(open(client, "c"), 1, "y", 0))))
        .isInstanceOf(Reply.Granted.class);
  }

  private static long open(ServiceCluster.Client client, String nonce) {
    Request opening = new Request.OpenSession(nonce, 60_000, "test");
    return ((Reply.SessionOpened) client.await(client.send(opening))).session();
  }

  @Test
  void anAcquireIsNotRefusedWhileItsFirstAttemptIsBeingCommitted() {
    assertThat(all(1, 0, "v", "w")).isInstanceOf(Reply.GrantedAll.class);
    long before = leader.node().core().lastEntry().index();
    long first = client.sendAs("alice", acquire(session, 2, "y", 0));
    cluster.world.runUntil(() -> leader.node().core().lastEntry().index() > before, 1_000);
    assertThat(leader.machine().sessions().answer(session, RequestId.of(2)))
        .as("not applied")
        .isEmpty();

    Reply again = ask(acquire(session, 2, "y", 0));

    assertThat(client.await(first)).isInstanceOf(Reply.Granted.class);
    assertThat(again).isInstanceOf(Reply.Granted.class);
  }
}
