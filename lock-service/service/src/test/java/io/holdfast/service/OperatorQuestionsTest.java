package io.holdfast.service;

import static io.holdfast.service.ServiceCluster.acquire;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.CandidateWaiter;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.JobOptions;
import io.holdfast.api.LockOrder;
import io.holdfast.api.LockRow;
import io.holdfast.api.PeriodRequest;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.service.metrics.PeerGauge;
import io.holdfast.service.settings.PeriodSettings;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Who holds, who waits, and is he alive? */
class OperatorQuestionsTest {
  private final ServiceCluster cluster =
      new ServiceCluster(
          1,
          UnaryOperator.identity(),
          settings ->
              settings.withPeriods(
                  new PeriodSettings(() -> PeriodRequest.MILLIS_MIN, 1_000, (lock, skip) -> {})));
  private final ServiceCluster.Client client = cluster.client(cluster.follower());

  @Test
  void aListNamesTheFirstHolderAndTheFirstWaiter() {
    long holder = client.openSession("a", 60_000);
    long waiter = client.openSession("b", 60_000);
    client.call(Reply.Granted.class, acquire(holder, 1, "free soon", 0));
    client.call(Reply.Granted.class, acquire(holder, 2, "stuck", 0));
    client.call(Reply.Queued.class, acquire(waiter, 1, "stuck", -1));
    Reply.LockPage page =
        client.call(
            Reply.LockPage.class, new Request.ListLocks("", LockOrder.WAITING, "", 10, false));
    assertThat(page.more()).isFalse();
    assertThat(page.locks()).hasSize(1);
    LockRow row = page.locks().get(0);
    assertThat(row.lock()).isEqualTo("stuck");
    assertThat(row.holder()).isNotNull().extracting("session").isEqualTo(holder);
    assertThat(row.waiter()).isNotNull().extracting("session").isEqualTo(waiter);
  }

  @Test
  void aSessionTellsWhatItHoldsAndWaitsForAndForHowLongItIsSilent() {
    long holder = client.openSession("a", 60_000);
    long asked = client.openSession("b", 60_000);
    client.call(Reply.Granted.class, acquire(holder, 1, "x", 0));
    client.call(Reply.Granted.class, acquire(asked, 1, "y", 0));
    client.call(Reply.Queued.class, acquire(asked, 2, "x", -1));
    cluster.world.runMillis(5_000);
    Reply.SessionState state =
        client.call(Reply.SessionState.class, new Request.GetSession(asked, false));
    assertThat(state.held()).extracting(Reply.HeldLock::lock).containsExactly("y");
    assertThat(state.awaited()).extracting(Reply.AwaitedLock::lock).containsExactly("x");
    assertThat(state.awaited().get(0).waiter().waitedMillis()).isBetween(4_000L, 5_100L);
    assertThat(state.session().silentMillis()).isBetween(4_000L, 5_100L);

    client.call(Reply.KeptAlive.class, new Request.KeepAlive(asked));
    assertThat(
            client
                .call(Reply.SessionPage.class, new Request.ListSessions(holder, 10, false))
                .sessions()
                .get(0)
                .silentMillis())
        .isLessThan(1_000);
    assertThat(
            client
                .call(Reply.SessionState.class, new Request.GetSession(asked, true))
                .session()
                .silentMillis())
        .as("a follower does not know")
        .isEqualTo(-1);
  }

  @Test
  void aSessionSaysWhetherTheLeaderHasSeenAKeepAlive() {
    long session = client.openSession("a", 60_000);
    Request ask = new Request.GetSession(session, false);
    assertThat(client.call(Reply.SessionState.class, ask).session().noKeepAliveSeen()).isTrue();
    client.call(Reply.KeptAlive.class, new Request.KeepAlive(session));
    assertThat(client.call(Reply.SessionState.class, ask).session().noKeepAliveSeen()).isFalse();
  }

  @Test
  void onlyAHoldWithWaitersAndNoPublishedValueCountsAsContended() {
    long holder = client.openSession("a", 60_000);
    long waiter = client.openSession("b", 60_000);
    long token = client.call(Reply.Granted.class, acquire(holder, 1, "x", 0)).token();
    assertThat(contendedMillisAfter(5_000)).isZero();
    client.call(Reply.Queued.class, acquire(waiter, 1, "x", -1));
    assertThat(contendedMillisAfter(5_000)).isBetween(8_500L, 10_500L);
    client.call(
        Reply.Published.class,
        new Request.Publish(holder, RequestId.of(2), 0, "x", "main", token, "leader"));
    assertThat(contendedMillisAfter(2_000)).isZero();
  }

  @Test
  void aLeaderOrAPeriodIsNotContendedButTheNextPlainHoldOfItsLockIs() {
    PeriodRequest period =
        new PeriodRequest(PeriodRequest.MILLIS_MIN, null, 0, 0, null, JobOptions.NONE);
    for (String lock : List.of("election", "job")) {
      long holder = client.openSession(lock + 1, 60_000);
      long next = client.openSession(lock + 2, 60_000);
      boolean isJob = lock.equals("job");
      client.call(
          Reply.Granted.class,
          new Request.Acquire(
              holder,
              0,
              RequestId.of(1),
              0,
              lock,
              "main",
              AcquireMode.exclusive(),
              0,
              0,
              isJob ? null : CandidateWaiter.of("main"),
              null,
              false,
              List.of(),
              isJob ? period : null));
      client.call(Reply.Queued.class, acquire(next, 1, lock, -1));
      client.call(Reply.Queued.class, acquire(client.openSession(lock + 3, 60_000), 1, lock, -1));
      assertThat(contendedMillisAfter(5_000)).as(lock).isZero();
      client.call(Reply.SessionClosed.class, new Request.CloseSession(holder));
      assertThat(contendedMillisAfter(5_000)).as(lock).isPositive();
      client.call(Reply.SessionClosed.class, new Request.CloseSession(next));
    }
  }

  @Test
  void theLeaderNamesAVoterWhileItIsSilent() {
    ServicePeer leader = cluster.settledLeader();
    ServicePeer missing = cluster.follower();
    cluster.world.isolate(missing.id(), cluster.ids());
    cluster.world.runMillis(10_000);
    assertThat(leader.service().metrics().silentVoters()).isEmpty();
    cluster.world.runMillis(10_000);
    assertThat(leader.service().metrics().silentVoters()).containsExactly(missing.id());
    assertThat(missing.service().metrics().silentVoters()).isEmpty();
    cluster.world.heal();
    cluster.world.runMillis(10_000);
    assertThat(leader.service().metrics().silentVoters()).isEmpty();
  }

  private long contendedMillisAfter(long millis) {
    cluster.world.runMillis(millis);
    return cluster.leader().service().metrics().gauge(PeerGauge.CONTENDED_HOLD_MILLIS);
  }

  @Test
  void aSessionThatEndedSaysHow() {
    long session = client.openSession("a", 60_000);
    client.call(Reply.SessionClosed.class, new Request.CloseSession(session));
    Reply.Failed gone = client.call(Reply.Failed.class, new Request.GetSession(session, false));
    assertThat(gone.error()).isEqualTo(ErrorCode.SESSION_EXPIRED);
    assertThat(gone.message()).isEqualTo("session " + session + " ended (closed)");
  }

  @Test
  void aPageOfLongNamesEndsEarlyAndSaysSo() {
    long session = client.openSession("a", 60_000);
    for (int i = 0; i < 300; i++) {
      String owner = "o".repeat(250) + i;
      client.call(
          Reply.Granted.class,
          new Request.Acquire(
              session,
              0,
              RequestId.of(i + 1),
              "x".repeat(500) + i,
              owner,
              AcquireMode.exclusive(),
              0));
    }
    Reply.LockPage page =
        client.call(Reply.LockPage.class, new Request.ListLocks("", "", 1_000, false));
    assertThat(page.locks()).hasSizeBetween(250, 275);
    assertThat(page.more()).isTrue();
  }
}
