package io.holdfast.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.cli.cluster.ClusterPlan.PeerPlan;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The data directories of three peers, with a lock that has a holder and a waiter. */
final class StoredCluster {
  static final String ARCHIVE = "stored-cluster.zip";
  private static final String CLUSTER = "three";

  private StoredCluster() {}

  /** The peers end by SIGKILL. */
  static void write(Path stored, Path scratch, String classPath) throws Exception {
    List<PeerPlan> plans = Peer.configure(CLUSTER, scratch, 3);
    try (Peer first = new Peer(plans.get(0), classPath);
        Peer second = new Peer(plans.get(1), classPath);
        Peer third = new Peer(plans.get(2), classPath)) {
      for (Peer peer : List.of(first, second, third)) {
        peer.awaitReady();
      }
      assertThat(first.on("a", "acquire", first.openSession(), "").status()).isEqualTo(200);
      String waits = "'waitMillis':-1,'requestId':'next'";
      assertThat(first.on("a", "acquire", first.openSession(), waits).status()).isEqualTo(202);
    }
    for (PeerPlan plan : plans) {
      Files.move(plan.dataDirectory(), stored.resolve("peer-" + plan.id()));
    }
  }

  /** Starts two of the peers, on other ports. */
  static void assertServesWithOnePeerDown(Path stored, Path scratch) throws Exception {
    List<PeerPlan> plans = Peer.configure(CLUSTER, scratch, 3, "cluster.override-addresses = true");
    for (PeerPlan plan : plans) {
      Files.move(stored.resolve("peer-" + plan.id()), plan.dataDirectory());
    }
    try (Peer second = new Peer(plans.get(1), Peer.OWN_CLASS_PATH);
        Peer third = new Peer(plans.get(2), Peer.OWN_CLASS_PATH)) {
      second.awaitReady();
      third.awaitReady();
      JsonNode lock = second.get("/v1/locks/a").json();
      assertThat(second.get("/v1/cluster").json().required("enabledLevel").asInt())
          .as("the level, once a request is served")
          .isGreaterThanOrEqualTo(10);
      long holder = lock.requiredAt("/holders/0/session").asLong();
      long token = lock.required("token").asLong();
      assertThat(third.on("a", "release", holder, "'token':" + token).status()).isEqualTo(200);

      JsonNode next = third.get("/v1/locks/a").json().requiredAt("/holders/0");
      assertThat(next.required("session")).isEqualTo(lock.requiredAt("/waiters/0/session"));
      assertThat(next.required("token").asLong()).isEqualTo(token + 1);
    }
  }
}
