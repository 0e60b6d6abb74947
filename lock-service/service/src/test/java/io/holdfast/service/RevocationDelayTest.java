package io.holdfast.service;

import static io.holdfast.service.ServiceCluster.acquire;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Feature;
import io.holdfast.api.Holder;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** The delay after a revocation, across leaders, sessions and feature levels. */
class RevocationDelayTest {
  private static final long TTL_MILLIS = 20_000;

  private ServiceCluster cluster =
      new ServiceCluster(3, UnaryOperator.identity(), UnaryOperator.identity());

  private ServiceCluster.Client client() {
    return cluster.client(cluster.settledLeader());
  }

  private long holdingSession() {
    long session = client().openSession("holder", TTL_MILLIS);
    client().call(Reply.Granted.class, acquire(session, 1, "x", 0));
    return session;
  }

  private List<Holder> holders() {
    return client().call(Reply.LockState.class, new Request.GetLock("x", false)).holders();
  }

  @Test
  void itOutlastsTheLeaderAndTheExpiryOfTheSession() {
    HoldsOfClientsTest.activate(cluster);
    long session = holdingSession();
    cluster.settledLeader().crash();
    cluster.world.runMillis(TTL_MILLIS / 2);
    client().call(Reply.ForceReleased.class, new Request.ForceRelease("x", null, 0, false));

    cluster.world.runMillis(TTL_MILLIS - 1_000);
    assertThat(client().call(new Request.KeepAlive(session))).isInstanceOf(Reply.Failed.class);
    assertThat(holders()).singleElement().matches(Holder::revoked);
    cluster.world.runMillis(2_000);
    assertThat(holders()).isEmpty();
  }

  @Test
  void aNewLeaderContinuesIt() {
    HoldsOfClientsTest.activate(cluster);
    holdingSession();
    client().call(Reply.ForceReleased.class, new Request.ForceRelease("x", null, 0, false));
    cluster.world.runMillis(1_000);
    cluster.settledLeader().crash();

    cluster.world.runMillis(TTL_MILLIS - 2_000);
    assertThat(holders()).singleElement().matches(Holder::revoked);
    cluster.world.runMillis(2_000);
    assertThat(holders()).isEmpty();
  }

  @Test
  void aRetryOfTheEndOfASessionReportsItAndNowEndsIt() {
    HoldsOfClientsTest.activate(cluster);
    long session = holdingSession();
    for (int attempt = 0; attempt < 2; attempt++) {
      assertThat(client().call(new Request.CloseSession(session, true, false)))
          .isEqualTo(new Reply.SessionClosed(session, TTL_MILLIS));
    }

    assertThat(client().call(new Request.CloseSession(session, false, true)))
        .isEqualTo(new Reply.SessionClosed(session, 0L));
    assertThat(holders()).isEmpty();
  }

  @Test
  void nowSucceedsForAnExpiredSessionOnlyIfItEndsADelay() {
    HoldsOfClientsTest.activate(cluster);
    long session = holdingSession();
    cluster.world.runMillis(TTL_MILLIS / 2);
    client().call(Reply.ForceReleased.class, new Request.ForceRelease("x", null, 0, false));
    cluster.world.runMillis(TTL_MILLIS - 1_000);
    assertThat(
            client()
                .call(Reply.Failed.class, new Request.CloseSession(session, true, false))
                .error())
        .isEqualTo(ErrorCode.SESSION_EXPIRED);
    assertThat(holders()).singleElement().matches(Holder::revoked);

    Request now = new Request.CloseSession(session, false, true);
    assertThat(client().call(now)).isEqualTo(new Reply.SessionClosed(session, 0L));
    assertThat(holders()).isEmpty();
    assertThat(client().call(Reply.Failed.class, now).error()).isEqualTo(ErrorCode.SESSION_EXPIRED);
  }

  @Test
  void theEndOfASessionThatIsNotOpenAdvisesNoNewOne() {
    long expired = holdingSession();
    cluster.world.runMillis(2 * TTL_MILLIS);

    for (long session : List.of(expired, expired + 1_000)) {
      assertThat(
              client()
                  .call(Reply.Failed.class, new Request.CloseSession(session, true, false))
                  .message())
          .startsWith("session " + session)
          .doesNotContain("new one");
    }
  }

  @Test
  void belowItsLevelTheLockIsFreeAtOnceAndATokenIsRefused() {
    int level = Feature.REVOCATION_DELAY.level() - 1;
    cluster = new ServiceCluster(3, node -> node.withFeatureLevel(level), UnaryOperator.identity());
    cluster.world.runMillis(5_000);
    assertThat(cluster.settledLeader().machine().level()).isEqualTo(level);
    long session = holdingSession();

    assertThat(
            client()
                .call(Reply.Failed.class, new Request.ForceRelease("x", null, 1, false))
                .field())
        .isEqualTo("token");
    assertThat(client().call(new Request.ForceRelease("x", null, 0, false)))
        .isEqualTo(new Reply.ForceReleased("x", 1, false, null));
    client().call(Reply.Granted.class, acquire(session, 2, "x", 0));
    client()
        .call(
            Reply.Released.class,
            new Request.Release(
                session, RequestId.of(3), 0, "x", "main", 2, 0, null, null, true, true));
    client().call(Reply.Granted.class, acquire(session, 4, "x", 0));
    assertThat(client().call(new Request.CloseSession(session, true, false)))
        .isEqualTo(new Reply.SessionClosed(session, null));
    assertThat(holders()).isEmpty();
  }
}
