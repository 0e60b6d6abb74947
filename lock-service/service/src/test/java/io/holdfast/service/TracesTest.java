package io.holdfast.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Request;
import io.holdfast.service.settings.TracedRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class TracesTest {
  private static final String TRACE = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";

  private final List<TracedRequest> told = new ArrayList<>();
  private final ServiceCluster cluster =
      new ServiceCluster(1, UnaryOperator.identity(), settings -> settings.withTraces(told::add));

  @Test
  void leaderTellsOfTheCommitAndTheFollowerOfTheWholeAcquire() {
    ServiceCluster.Client client = cluster.client(cluster.follower());
    long session = client.openSession("a", 10_000);
    client.call(ServiceCluster.acquire(session, 1, "untraced", 0));
    Request.Acquire acquire = (Request.Acquire) ServiceCluster.acquire(session, 2, "orders/1", 0);
    client.call(acquire.with(null, TRACE));

    assertThat(told)
        .allSatisfy(
            request -> {
              assertThat(request.traceparent()).isEqualTo(TRACE);
              assertThat(request.locks()).containsExactly("orders/1");
              assertThat(request.outcome()).isEqualTo("granted");
              assertThat(request.failed()).isFalse();
            });
    assertThat(told).hasSize(2);
    TracedRequest byLeader = told.get(0);
    TracedRequest byFollower = told.get(1);
    assertThat(byFollower.commit()).isNull();
    assertThat(byLeader.commit()).isNotNull();
    assertThat(byLeader.commit().index()).isEqualTo(cluster.leader().node().core().appliedIndex());
    assertThat(
            List.of(
                byFollower.beganNanos(),
                byLeader.beganNanos(),
                byLeader.commit().proposedNanos(),
                byLeader.commit().appliedNanos(),
                byLeader.answeredNanos(),
                byFollower.answeredNanos()))
        .isSorted();
    assertThat(byLeader.commit().appliedNanos()).isGreaterThan(byLeader.commit().proposedNanos());
  }

  @Test
  void refusedAcquireIsToldAsAFailure() {
    ServiceCluster.Client client = cluster.client(cluster.settledLeader());
    Request.Acquire acquire = (Request.Acquire) ServiceCluster.acquire(77, 1, "orders/1", 0);
    client.call(acquire.with(null, TRACE));
    assertThat(told)
        .singleElement()
        .satisfies(
            request -> {
              assertThat(request.failed()).isTrue();
              assertThat(request.outcome()).isEqualTo("session-expired");
              assertThat(request.commit()).isNull();
            });
  }
}
