package io.holdfast.service;

import static io.holdfast.service.ServiceCluster.acquire;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.locks.MultiLockStall;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The holder of a asks for b, while a multi-lock waits for both. */
class StallReportTest {
  private final ServiceCluster cluster = new ServiceCluster(1);

  private boolean isReportedBy(ServicePeer peer) {
    return peer.service().metrics().stall().isPresent();
  }

  @Test
  void theLeaderReportsAStallFromItsThirdSecondUntilItEnds() {
    HoldsOfClientsTest.activate(cluster);
    ServicePeer leader = cluster.settledLeader();
    ServiceCluster.Client client = cluster.client(cluster.follower());
    long holder = client.openSession("holder", 60_000);
    long other = client.openSession("other", 60_000);
    client.call(Reply.Granted.class, acquire(holder, 1, "a", 0));
    client.call(
        Reply.Queued.class,
        new Request.AcquireAll(
            other, RequestId.of(1), 0, List.of("a", "b"), "main", -1, 0, null, null));
    client.call(Reply.Queued.class, acquire(holder, 2, "b", -1));

    assertThat(cluster.world.runUntil(() -> isReportedBy(leader), 1_900)).isFalse();
    assertThat(cluster.world.runUntil(() -> isReportedBy(leader), 1_500)).isTrue();
    MultiLockStall stall = leader.service().metrics().stall().orElseThrow();
    assertThat(stall.session()).isEqualTo(holder);
    assertThat(stall.wanted()).hasToString("b");
    assertThat(stall.held()).hasToString("a");

    assertThat(cluster.world.runUntil(() -> isReportedBy(cluster.follower()), 5_000)).isFalse();
    assertThat(isReportedBy(leader)).isTrue();
    assertThat(cluster.world.runUntil(() -> !isReportedBy(leader), 20_000))
        .as("the request has overtaken")
        .isTrue();
  }
}
