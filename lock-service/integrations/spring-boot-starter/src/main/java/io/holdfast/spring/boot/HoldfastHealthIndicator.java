package io.holdfast.spring.boot;

import io.holdfast.client.ClusterInfo;
import io.holdfast.client.HoldfastClient;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;

/** Up if a peer answers that knows the leader, and an embedded peer is ready. */
final class HoldfastHealthIndicator extends AbstractHealthIndicator {
  private final HoldfastClient client;
  private final @Nullable LocalPeer peer;

  HoldfastHealthIndicator(HoldfastClient client, @Nullable LocalPeer peer) {
    super("Holdfast is not responding");
    this.client = client;
    this.peer = peer;
  }

  @Override
  protected void doHealthCheck(Health.Builder builder) throws InterruptedException {
    if (peer != null) {
      builder.withDetail("embeddedPeer", peer.status());
      if (!peer.isReady()) {
        builder.down();
        return;
      }
    }
    ClusterInfo cluster = client.reads().cluster();
    builder
        .status(cluster.leader().isPresent() ? "UP" : "DOWN")
        .withDetail("answeredBy", cluster.answeredBy())
        .withDetail("leader", cluster.leader().map(ClusterInfo.Peer::name).orElse("none"));
  }
}
