package io.holdfast.spring.boot;

import io.holdfast.client.ClusterInfo;
import io.holdfast.client.HoldfastClient;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;

/** Up if a peer answers that knows the leader. */
final class HoldfastHealthIndicator extends AbstractHealthIndicator {
  private final HoldfastClient client;

  HoldfastHealthIndicator(HoldfastClient client) {
    super("Holdfast is not responding");
    this.client = client;
  }

  @Override
  protected void doHealthCheck(Health.Builder builder) throws InterruptedException {
    ClusterInfo cluster = client.reads().cluster();
    builder
        .status(cluster.leader().isPresent() ? "UP" : "DOWN")
        .withDetail("answeredBy", cluster.answeredBy())
        .withDetail("leader", cluster.leader().map(ClusterInfo.Peer::name).orElse("none"));
  }
}
