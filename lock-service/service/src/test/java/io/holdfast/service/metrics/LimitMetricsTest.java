package io.holdfast.service.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.locks.command.Limit;
import io.holdfast.service.HoldsOfClientsTest;
import io.holdfast.service.ServiceCluster;
import io.holdfast.service.settings.Authority;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A limit shows in the metrics before it refuses, and each refusal is counted once. */
class LimitMetricsTest {
  /** One client of a follower. */
  private static final class Application {
    final ServiceCluster cluster;
    final ServiceCluster.Client client;
    final long session;
    long requests;

    Application(Limit limit, int sharePercent) {
      Map<Limit, Long> limits = Map.of(limit, Math.max(20, limit.min()));
      cluster =
          new ServiceCluster(
              1,
              UnaryOperator.identity(),
              it -> it.withLimits(limits).withAuthority(Authority.ANYBODY, sharePercent));
      HoldsOfClientsTest.activate(cluster);
      client = cluster.client(cluster.follower());
      client.address = "10.0.0.7";
      session = client.openSession("first", 600_000);
    }

    Reply takeMoreOf(Limit limit) {
      long id = ++requests;
      return client.call(
          switch (limit) {
            case SESSIONS, STATE_BYTES ->
                new Request.OpenSession("n" + id, 600_000, "x".repeat(1_000));
            case WAITERS_PER_LOCK, WAITS_PER_SESSION ->
                ServiceCluster.acquire(session, id, "one", -1);
            case HOLDERS_PER_LOCK ->
                new Request.Acquire(
                    session, 0, RequestId.of(id), "one", "main", AcquireMode.shared(), 0);
            default -> ServiceCluster.acquire(session, id, "orders/" + id, 0);
          });
    }

    PeerMetrics metricsAfterRefusal(Limit limit) {
      while (!(takeMoreOf(limit) instanceof Reply.Failed)) {
        assertThat(requests).isLessThan(1_000);
      }
      assertThat(metrics().limitRefusals())
          .singleElement()
          .returns(limit.field(), LimitRefusals::limit)
          .returns("10.0.0.7", LimitRefusals::client);
      assertThat(cluster.peers())
          .map(it -> it.service().metrics().count(PeerCounter.LIMIT_REFUSALS))
          .containsExactlyInAnyOrder(1L, 0L, 0L);
      return metrics();
    }

    PeerMetrics metrics() {
      cluster.world.runMillis(500);
      return client.peer().service().metrics();
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"SESSIONS", "LOCKS", "STATE_BYTES", "WAITERS_PER_LOCK", "HOLDERS_PER_LOCK"})
  void aShareRefusesAtAHundredPercent(Limit limit) {
    PeerMetrics metrics = new Application(limit, 50).metricsAfterRefusal(limit);

    assertThat(metrics.gauge(PeerGauge.SHARE_USED_PERCENT)).isEqualTo(100);
    assertThat(metrics.gauge(PeerGauge.LIMIT_USED_PERCENT)).isEqualTo(50);
    assertThat(metrics.fullestShare().user()).isEqualTo("client 10.0.0.7");
  }

  @ParameterizedTest
  @EnumSource(names = {"HOLDS_PER_SESSION", "WAITS_PER_SESSION", "WAITERS_PER_LOCK"})
  void theGaugeOfALimitFallsWithItsUse(Limit limit) {
    Application app = new Application(limit, 100);
    assertThat(app.metricsAfterRefusal(limit).gauge(PeerGauge.LIMIT_USED_PERCENT)).isEqualTo(100);

    app.client.call(new Request.CloseSession(app.session));

    assertThat(app.metrics().gauge(PeerGauge.LIMIT_USED_PERCENT)).isZero();
  }

  @Test
  void freeLocksAndUnacknowledgedResponsesUseNoShareAndNoLimit() {
    Application app = new Application(Limit.STATE_BYTES, 5);
    for (int left = 300; left > 0; left--) {
      Reply.Granted grant = (Reply.Granted) app.takeMoreOf(Limit.LOCKS);
      app.client.call(
          ServiceCluster.release(app.session, ++app.requests, grant.lock(), grant.token()));
    }

    assertThat(app.metrics().gauge(PeerGauge.LIMIT_USED_PERCENT)).isZero();
    assertThat(app.metrics().gauge(PeerGauge.SHARE_USED_PERCENT)).isLessThan(2);
  }
}
