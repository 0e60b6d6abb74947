package io.holdfast.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Event;
import io.holdfast.api.Holder;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.api.RunOutcome;
import io.holdfast.locks.command.Limit;
import io.holdfast.locks.command.LockName;
import io.holdfast.service.settings.Authority;
import io.holdfast.service.settings.PeerServiceSettings;
import io.holdfast.service.settings.PeriodSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What the leader allows, whatever the peer before it let through. */
class AuthorityTest {
  private static final long NOW = 1_780_362_000_000L;

  private final List<String> taken = new ArrayList<>();
  private final ServiceCluster cluster =
      new ServiceCluster(
          7,
          UnaryOperator.identity(),
          settings ->
              ServiceCluster.bounded(
                      settings, new PeerServiceSettings.Bounds(100, 100, 100, 4, 100, 4, 4))
                  .withLimits(
                      Map.of(Limit.SESSIONS, 6L, Limit.WAITERS_PER_LOCK, 4L, Limit.LOCKS, 6L))
                  .withPeriods(PeriodSettings.byClock(() -> NOW))
                  .withAuthority(new NamedAdministrator(), 50));

  private final List<Long> takenAt = new ArrayList<>();

  /** "ops" may do everything; a client without a name may do nothing. */
  private final class NamedAdministrator implements Authority {
    @Override
    public Reply.@Nullable Failed refusal(String principal, Request request) {
      boolean isForced = request instanceof Request.ForceRelease;
      boolean isHidden = request instanceof Request.GetLock read && read.lock().startsWith("b/");
      return principal.isEmpty() || ((isForced || isHidden) && !isAdministrator(principal))
          ? Reply.Failed.of(ErrorCode.FORBIDDEN, "not allowed")
          : null;
    }

    @Override
    public boolean isAdministrator(String principal) {
      return principal.equals("ops");
    }

    @Override
    public void lockTaken(
        LockName lock, Holder holder, String principal, long index, boolean replayed) {
      taken.add(lock + " from " + principal + (replayed ? ", replayed" : ""));
      takenAt.add(index);
    }
  }

  @Test
  void anAdministratorEndsASessionOfAnother() {
    ServiceCluster.Client client = cluster.client(cluster.follower());
    long alices = openAs(client, "alice", "a");
    assertThat(callAs(client, "bob", new Request.CloseSession(alices)))
        .isInstanceOf(Reply.Failed.class);
    assertThat(callAs(client, "ops", new Request.KeepAlive(alices)))
        .isInstanceOf(Reply.Failed.class);
    assertThat(callAs(client, "ops", new Request.CloseSession(alices)))
        .isEqualTo(new Reply.SessionClosed(alices, null));
    assertThat(client.awaitEvent(Event.SessionEnded.class).session()).isEqualTo(alices);
  }

  @Test
  void onlyItsOwnPrincipalEndsTheDelayOfAnEndedSession() {
    HoldsOfClientsTest.activate(cluster);
    ServiceCluster.Client client = cluster.client(cluster.follower());
    long alices = openAs(client, "alice", "a");
    long token =
        ((Reply.Granted) callAs(client, "alice", ServiceCluster.acquire(alices, 1, "x", 0)))
            .token();
    Request workEnded =
        new Request.Release(alices, null, 0, "x", "main", token, 0, null, null, true, false);
    Request read = new Request.GetLock("x", false);

    Reply closed = callAs(client, "ops", new Request.CloseSession(alices));
    assertThat(((Reply.SessionClosed) closed).delayMillis()).isPositive();
    callAs(client, "bob", workEnded);
    callAs(client, "bob", new Request.CloseSession(alices, false, true));
    callAs(client, "alice", new Request.CloseSession(alices));
    assertThat(((Reply.LockState) callAs(client, "ops", read)).holders())
        .singleElement()
        .matches(Holder::revoked);

    callAs(client, "alice", workEnded);
    assertThat(((Reply.LockState) callAs(client, "ops", read)).holders()).isEmpty();
  }

  @Test
  void aSkipNamesTheRunOnlyToThoseWhoMayReadTheJob() {
    HoldsOfClientsTest.activate(cluster);
    ServiceCluster.Client client = cluster.client(cluster.settledLeader());
    Reply.Granted run = (Reply.Granted) callAs(client, "bob", hiddenJob(1));
    callAs(
        client,
        "bob",
        new Request.Release(
            run.session(),
            RequestId.of(1),
            0,
            run.lock(),
            "main",
            run.token(),
            0,
            RunOutcome.SUCCEEDED));

    assertThat(callAs(client, "ops", hiddenJob(2)))
        .extracting("skip.run.owner", "skip.run.token")
        .containsExactly("main", run.token());
    assertThat(callAs(client, "alice", hiddenJob(3)))
        .extracting("skip.run.owner", "skip.run.token")
        .containsExactly("", 0L);
  }

  private static Request hiddenJob(int request) {
    return PeriodServiceTest.inItsOwnSession(new UUID(0, request).toString(), "b/job", NOW);
  }

  @Test
  void onePrincipalLeavesSessionsToTheOthers() {
    ServiceCluster.Client client = cluster.client(cluster.settledLeader());
    for (int i = 0; i < 3; i++) {
      openAs(client, "alice", "a" + i);
    }
    Reply refused = callAs(client, "alice", new Request.OpenSession("a3", 10_000, "test"));
    assertIsTooMuch(refused);
    // A repeated opening is answered, and others find room.
    long again = openAs(client, "alice", "a2");
    openAs(client, "bob", "b");
    assertThat(callAs(client, "alice", new Request.CloseSession(again)))
        .isInstanceOf(Reply.SessionClosed.class);
    openAs(client, "alice", "a4");
  }

  @Test
  void onePrincipalLeavesPlacesInAQueueToTheOthers() {
    ServiceCluster.Client client = cluster.client(cluster.settledLeader());
    long alices = openAs(client, "alice", "a");
    long bobs = openAs(client, "bob", "b");
    callAs(client, "bob", ServiceCluster.acquire(bobs, 1, "x", 0));
    for (int i = 1; i <= 2; i++) {
      assertThat(callAs(client, "alice", ServiceCluster.acquire(alices, i, "x", 60_000)))
          .isInstanceOf(Reply.Queued.class);
    }

    assertIsTooMuch(callAs(client, "alice", ServiceCluster.acquire(alices, 3, "x", 60_000)));

    assertThat(callAs(client, "bob", ServiceCluster.acquire(bobs, 2, "x", 60_000)))
        .isInstanceOf(Reply.Queued.class);
    callAs(client, "alice", new Request.CancelWait(alices, RequestId.of(1)));
    assertThat(callAs(client, "alice", ServiceCluster.acquire(alices, 4, "x", 60_000)))
        .isInstanceOf(Reply.Queued.class);
  }

  @Test
  void onePrincipalLeavesLocksToTheOthersAlsoUnderANewLeader() {
    ServiceCluster.Client client = cluster.client(cluster.settledLeader());
    long alices = openAs(client, "alice", "a");
    for (int i = 1; i <= 3; i++) {
      assertThat(callAs(client, "alice", ServiceCluster.acquire(alices, i, "x" + i, 0)))
          .isInstanceOf(Reply.Granted.class);
    }
    assertIsTooMuch(callAs(client, "alice", ServiceCluster.acquire(alices, 4, "x4", 0)));

    cluster.settledLeader().crash();
    ServiceCluster.Client other = cluster.client(cluster.settledLeader());

    assertIsTooMuch(callAs(other, "alice", ServiceCluster.acquire(alices, 5, "x4", 0)));
    long bobs = openAs(other, "bob", "b");
    assertThat(callAs(other, "bob", ServiceCluster.acquire(bobs, 1, "x4", 0)))
        .isInstanceOf(Reply.Granted.class);
    callAs(other, "alice", new Request.CloseSession(alices));
    long next = openAs(other, "alice", "c");
    assertThat(callAs(other, "alice", ServiceCluster.acquire(next, 1, "x1", 0)))
        .isInstanceOf(Reply.Granted.class);
  }

  @Test
  void onePrincipalLeavesBytesToTheOthers() {
    ServiceCluster small =
        new ServiceCluster(
            8,
            UnaryOperator.identity(),
            settings ->
                settings
                    .withLimits(Map.of(Limit.STATE_BYTES, 1L << 20, Limit.VALUE_BYTES, 65_536L))
                    .withAuthority(new NamedAdministrator(), 10));
    ServiceCluster.Client client = small.client(small.settledLeader());
    long alices = openAs(client, "alice", "a");
    for (int i = 1; i <= 2; i++) {
      callAs(client, "alice", ServiceCluster.acquire(alices, 2 * i, "x" + i, 0));
      assertThat(
              callAs(
                  client,
                  "alice",
                  new Request.Publish(
                      alices, RequestId.of(2 * i + 1), 0, "x" + i, "main", 1, "v".repeat(60_000))))
          .isInstanceOf(Reply.Published.class);
    }
    assertIsTooMuch(callAs(client, "alice", ServiceCluster.acquire(alices, 9, "z", 0)));
    long bobs = openAs(client, "bob", "b");
    assertThat(callAs(client, "bob", ServiceCluster.acquire(bobs, 1, "z", 0)))
        .isInstanceOf(Reply.Granted.class);
  }

  @Test
  void onePrincipalLeavesWatchesToTheOthers() {
    ServicePeer peer = cluster.follower();
    ServiceCluster.Client one = cluster.client(peer);
    ServiceCluster.Client two = cluster.client(peer);
    Request watch = new Request.Watch("x", null, 0);
    for (ServiceCluster.Client client : List.of(one, two)) {
      assertThat(callAs(client, "alice", watch)).isInstanceOf(Reply.Watching.class);
    }
    assertIsTooMuch(callAs(two, "alice", watch));
    assertThat(callAs(cluster.client(peer), "bob", watch)).isInstanceOf(Reply.Watching.class);
    one.close();
    cluster.world.runMillis(50);
    assertThat(callAs(two, "alice", watch)).isInstanceOf(Reply.Watching.class);
  }

  @Test
  void onePrincipalLeavesWaitsToTheOthers() {
    ServicePeer peer = cluster.follower();
    ServiceCluster.Client attached = cluster.client(peer);
    long carols = openAs(attached, "carol", "c");
    long alices = openAs(attached, "alice", "a");
    long bobs = openAs(attached, "bob", "b");
    callAs(attached, "carol", ServiceCluster.acquire(carols, 1, "x", 0));
    callAs(attached, "carol", ServiceCluster.acquire(carols, 2, "y", 0));
    ServiceCluster.Client one = cluster.client(peer);
    ServiceCluster.Client two = cluster.client(peer);
    for (ServiceCluster.Client client : List.of(one, two, one)) {
      assertWaits(client, "alice", ServiceCluster.acquire(alices, 1, "x", -1));
    }
    assertWaits(one, "alice", ServiceCluster.acquire(alices, 2, "y", -1));

    assertIsTooMuch(callAs(one, "alice", ServiceCluster.acquire(alices, 3, "y", -1)));

    assertWaits(one, "bob", ServiceCluster.acquire(bobs, 1, "x", -1));
    one.close();
    cluster.world.runMillis(50);
    assertWaits(two, "alice", ServiceCluster.acquire(alices, 4, "y", -1));
    assertIsTooMuch(callAs(two, "alice", ServiceCluster.acquire(alices, 5, "x", -1)));
    callAs(attached, "carol", ServiceCluster.release(carols, 3, "x", 1));
    assertThat(two.awaitEvent(Event.Granted.class).lock()).isEqualTo("x");
    callAs(attached, "alice", new Request.CancelWait(alices, RequestId.of(2)));
    assertWaits(two, "alice", ServiceCluster.acquire(alices, 6, "y", -1));
  }

  private static void assertWaits(ServiceCluster.Client client, String principal, Request request) {
    assertThat(callAs(client, principal, request)).isInstanceOf(Reply.Queued.class);
  }

  private static void assertIsTooMuch(Reply reply) {
    assertThat(reply)
        .isInstanceOfSatisfying(
            Reply.Failed.class,
            failed -> assertThat(failed.error()).isEqualTo(ErrorCode.LIMIT_EXCEEDED));
    assertThat(((Reply.Failed) reply).message()).contains("limit.share-percent");
  }

  @Test
  void theLeaderJudgesAgainWhatAnotherPeerSendsOn() {
    ServiceCluster.Client client = cluster.client(cluster.follower());
    long session = openAs(client, "alice", "a");
    callAs(client, "alice", ServiceCluster.acquire(session, 1, "x", 0));
    Request force = new Request.ForceRelease("x", RequestId.of("force"), 0, false);
    for (String principal : List.of("", "alice")) {
      assertThat(callAs(client, principal, force)).isInstanceOf(Reply.Failed.class);
    }
    assertThat(callAs(client, "ops", force))
        .isEqualTo(new Reply.ForceReleased("x", 1, false, 60_000L));
    assertThat(cluster.world.runUntil(() -> taken.size() == 3, 10_000)).isTrue();
    assertThat(taken).containsOnly("x from alice");
  }

  @Test
  void aRevocationIsNewOnceOnEachPeerThatWasRunning() {
    ServiceCluster.Client client = cluster.client(cluster.settledLeader());
    callAs(client, "alice", ServiceCluster.acquire(openAs(client, "alice", "a"), 1, "x", 0));
    callAs(client, "ops", new Request.ForceRelease("x", RequestId.of("force"), 0, true));
    assertTaken(3, "x from alice");

    ServicePeer wiped = cluster.follower();
    wiped.crash();
    wiped.loseStore();
    wiped.start();
    assertTaken(1, "x from alice, replayed");

    cluster.world.runMillis(2_000);
    cluster.peers().forEach(ServicePeer::crash);
    cluster.peers().forEach(ServicePeer::start);
    assertTaken(3, "x from alice, replayed");
    assertThat(takenAt).containsOnly(takenAt.get(0)).doesNotContain(0L);

    client = cluster.client(cluster.settledLeader());
    callAs(client, "bob", ServiceCluster.acquire(openAs(client, "bob", "b"), 1, "x", 0));
    callAs(client, "ops", new Request.ForceRelease("x", RequestId.of("again"), 0, false));
    assertTaken(3, "x from bob");
  }

  @Test
  void theEndOfAnothersSessionIsRecordedOnceForEachHold() {
    HoldsOfClientsTest.activate(cluster);
    ServiceCluster.Client client = cluster.client(cluster.settledLeader());
    long own = openAs(client, "alice", "own");
    long delayed = openAs(client, "alice", "delayed");
    long atOnce = openAs(client, "bob", "now");
    callAs(client, "alice", ServiceCluster.acquire(own, 1, "w", 0));
    callAs(client, "alice", ServiceCluster.acquire(delayed, 1, "x", 0));
    callAs(client, "bob", ServiceCluster.acquire(atOnce, 1, "y", 0));

    callAs(client, "alice", new Request.CloseSession(own));
    callAs(client, "ops", new Request.CloseSession(delayed));
    assertTaken(3, "x from alice");
    callAs(client, "ops", new Request.CloseSession(delayed, false, true));
    callAs(client, "ops", new Request.CloseSession(atOnce, false, true));
    assertTaken(3, "y from bob");
  }

  private void assertTaken(int peers, String record) {
    assertThat(cluster.world.runUntil(() -> taken.size() == peers, 10_000)).isTrue();
    assertThat(taken).containsOnly(record);
    taken.clear();
  }

  @Test
  void aRefusalNamesNobodyWhomThePrincipalMayNotSee() {
    ServiceCluster.Client client = cluster.client(cluster.follower());
    long bobs = openAs(client, "bob", "b");
    long alices = openAs(client, "alice", "a");
    callAs(client, "bob", ServiceCluster.acquire(bobs, 1, "b/hidden", 0));
    callAs(client, "bob", ServiceCluster.acquire(bobs, 2, "open", 0));
    Reply hidden = callAs(client, "alice", ServiceCluster.acquire(alices, 1, "b/hidden", 0));
    assertThat(((Reply.Busy) hidden).holders()).isEmpty();
    Reply open = callAs(client, "alice", ServiceCluster.acquire(alices, 2, "open", 0));
    assertThat(((Reply.Busy) open).holders()).hasSize(1);
    Reply not = callAs(client, "alice", ServiceCluster.release(alices, 3, "b/hidden", 1));
    assertThat(((Reply.Failed) not).message()).doesNotContain(Long.toString(bobs));
  }

  @Test
  void aLeaderThatRunsShortServesWhatGivesBack() {
    ServicePeer leader = cluster.settledLeader();
    ServiceCluster.Client client = cluster.client(leader);
    ServiceCluster.Client remote = cluster.client(cluster.follower());
    long session = openAs(client, "alice", "a");
    Reply granted = callAs(client, "alice", ServiceCluster.acquire(session, 1, "x", 0));
    leader.service().refuseGrowth(Optional.of("the heap is nearly full"));
    for (ServiceCluster.Client asking : List.of(client, remote)) {
      assertThat(callAs(asking, "alice", ServiceCluster.acquire(session, 2, "y", 0)))
          .isInstanceOfSatisfying(
              Reply.Failed.class,
              failed -> assertThat(failed.error()).isEqualTo(ErrorCode.OVERLOADED));
    }
    assertThat(callAs(client, "alice", new Request.KeepAlive(session)))
        .isInstanceOf(Reply.KeptAlive.class);
    long token = ((Reply.Granted) granted).token();
    assertThat(callAs(client, "alice", ServiceCluster.release(session, 3, "x", token)))
        .isInstanceOf(Reply.Released.class);
    leader.service().refuseGrowth(Optional.empty());
    assertThat(callAs(client, "alice", ServiceCluster.acquire(session, 4, "y", 0)))
        .isInstanceOf(Reply.Granted.class);
  }

  private static long openAs(ServiceCluster.Client client, String principal, String nonce) {
    Reply reply = callAs(client, principal, new Request.OpenSession(nonce, 60_000, "test"));
    assertThat(reply).isInstanceOf(Reply.SessionOpened.class);
    return ((Reply.SessionOpened) reply).session();
  }

  private static Reply callAs(ServiceCluster.Client client, String principal, Request request) {
    return client.await(client.sendAs(principal, request));
  }
}
