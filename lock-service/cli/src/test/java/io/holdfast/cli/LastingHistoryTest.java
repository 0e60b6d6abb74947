package io.holdfast.cli;

import static io.holdfast.fixtures.Waits.TIMEOUT;
import static io.holdfast.fixtures.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.api.Limits;
import io.holdfast.cli.cluster.ClusterPlan;
import io.holdfast.cli.cluster.LocalCluster;
import io.holdfast.cli.http.AdminClient;
import io.holdfast.cli.http.HttpApi;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The history of three real peers, through floods, snapshots, kills and damage. */
@Tag("slow")
@Tag("nightly")
class LastingHistoryTest {
  private static final String LOCK = "deploy/prod";
  private static final String FILE = "history-v2.log";
  private static final long DEFAULT_MAX_BYTES = 128L << 20;
  private static final Duration HOUR = Duration.ofHours(1);
  private static final List<String> CAUSES =
      List.of("released", "session-expired", "session-closed", "max-hold", "forced");

  @TempDir private Path data;
  private LocalCluster cluster;
  private HttpApi http;
  private AdminClient admin;

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void aHundredDeploymentsOutlastFloodsOfOrdersASnapshotAndAKill() throws Exception {
    // The heap is too small for a history that grows with the number of holds or names.
    start("-Xmx256m", "limit.locks = 20000");
    Map<Long, String> causes = deployments(100);
    long deployed = admin.lock(LOCK).reply().index();

    quickHolds(1_000_000);
    String firstStored = storedHolds(2 * DEFAULT_MAX_BYTES);
    for (int peer = 1; peer <= 3; peer++) {
      assertThat(snapshotIndex(peer)).isGreaterThan(deployed);
      assertThat(Files.size(fileOf(peer))).isBetween(DEFAULT_MAX_BYTES / 4, DEFAULT_MAX_BYTES);
    }
    cluster.killAll();
    cluster.startAll();
    cluster.awaitReady(TIMEOUT);

    for (int peer = 1; peer <= 3; peer++) {
      JsonNode page = settledHistory(peer, LOCK);
      assertThat(page.path("holds")).hasSize(100);
      assertThat(causesIn(page)).isEqualTo(causes);
      assertThat(page.findValues("grantedAt")).hasSize(100);
      assertThat(page.findValuesAsText("reason")).doesNotContain("evicted");
      assertThat(history(peer, firstStored).findValuesAsText("reason")).contains("evicted");
      long began = System.nanoTime();
      history(peer, LOCK);
      System.out.printf(
          "peer %d read the 100 holds from %d MB in %.1f ms; missing: %s%n",
          peer,
          Files.size(fileOf(peer)) >> 20,
          (System.nanoTime() - began) / 1e6,
          page.get("missing"));
    }
  }

  @Test
  void aPeerSaysWhatASnapshotSkippedAndWhatDamageTook() throws Exception {
    start("-Xmx128m", "snapshot.log-entries = 100", "snapshot.entries-kept = 0");
    long spanning = acquire("backup", admin.openSession(HOUR, "spanning").session());
    Map<Long, String> before = deployments(5);
    await("the file").until(() -> causesIn(history(3, LOCK)), before::equals);
    cluster.peer(3).orElseThrow().kill();
    Map<Long, String> all = new TreeMap<>(before);
    all.putAll(deployments(5));
    quickHolds(20_000);

    cluster.start(3);
    cluster.awaitReady(TIMEOUT);
    admin.forceRelease("backup", spanning, true, null);

    JsonNode skipped = settledHistory(3, LOCK);
    assertThat(causesIn(skipped)).isEqualTo(before);
    assertThat(skipped.findValuesAsText("reason")).contains("not-recorded");
    assertThat(causesIn(settledHistory(1, LOCK))).isEqualTo(all);
    assertThat(settledHistory(1, LOCK).findValuesAsText("reason")).doesNotContain("not-recorded");
    await("the start of the hold that spans the snapshot")
        .until(() -> history(3, "backup").get("holds").equals(history(1, "backup").get("holds")));

    cluster.killAll();
    byte[] bytes = Files.readAllBytes(fileOf(1));
    Arrays.fill(bytes, 0, 600, (byte) 0);
    Files.write(fileOf(1), bytes);
    cluster.startAll();
    cluster.awaitReady(TIMEOUT);

    JsonNode damaged = settledHistory(1, LOCK);
    assertThat(damaged.findValuesAsText("reason")).contains("damaged");
    assertThat(all).containsAllEntriesOf(causesIn(damaged));
    assertThat(causesIn(damaged)).hasSizeBetween(5, 10);
  }

  private void start(String heap, String... settings) throws Exception {
    ClusterPlan plan = ClusterPlan.onFreePorts("test", data, 3).with(List.of(settings));
    cluster = new LocalCluster(plan, List.of("-XX:TieredStopAtLevel=1", heap));
    cluster.startAll();
    cluster.awaitReady(TIMEOUT);
    List<URI> endpoints =
        plan.clientAddresses().stream().map(it -> URI.create("http://" + it)).toList();
    http = new HttpApi(endpoints, TIMEOUT, null, Optional.empty());
    admin = new AdminClient(http);
    await("the newest feature level")
        .until(() -> admin.cluster().reply().enabledLevel() == Limits.FEATURE_LEVEL);
  }

  /** Shared holds, so that they last together until the first sessions expire, after seconds. */
  private Map<Long, String> deployments(int count) throws Exception {
    Map<Long, String> causes = new TreeMap<>();
    Map<Long, Long> sessions = new TreeMap<>();
    for (int i = 0; i < count; i++) {
      String cause = CAUSES.get(i % CAUSES.size());
      Duration ttl = cause.equals("session-expired") ? Duration.ofSeconds(5) : HOUR;
      long session = admin.openSession(ttl, "deployer").session();
      long token = acquire(LOCK, session);
      causes.put(token, cause);
      sessions.put(token, session);
    }
    long clock = admin.openSession(Duration.ofSeconds(5), "clock").session();
    acquire("clock", clock);
    await("the expiries")
        .until(
            () ->
                admin.lock("clock").reply().holders().isEmpty()
                    && admin.lock(LOCK).reply().holders().size() == count / 5 * 4);
    for (long token : causes.keySet()) {
      long session = sessions.get(token);
      ObjectNode release = HttpApi.object().put("session", session).put("token", token);
      switch (causes.get(token)) {
        case "released" -> post(HttpApi.lockPath(LOCK) + "/release", release);
        case "max-hold" -> post(HttpApi.lockPath(LOCK) + "/release", release.put("maxHold", true));
        case "session-closed" -> admin.closeSession(session);
        case "forced" -> admin.forceRelease(LOCK, token, true, null);
        default -> {}
      }
    }
    return causes;
  }

  private void quickHolds(int count) {
    int callers = 250;
    try (HoldfastClient client =
        HoldfastClient.connect(String.join(",", cluster.plan().clientAddresses()))) {
      for (int first = 0; first < count; first += callers) {
        CompletableFuture.allOf(
                IntStream.range(first, first + callers)
                    .mapToObj(it -> client.lock("orders/" + it).acquireAsync())
                    .map(it -> it.thenCompose(Lease::releaseAsync))
                    .toArray(CompletableFuture<?>[]::new))
            .join();
      }
    }
  }

  /** Holds with long names that end with their sessions. Returns the first name. */
  private String storedHolds(long bytes) throws Exception {
    String prefix = "orders/" + "x".repeat(480) + "/";
    String owner = "o".repeat(250);
    for (long name = 0; name * (prefix.length() + owner.length()) < bytes; ) {
      long session = admin.openSession(HOUR, "shop").session();
      for (int request = 0; request < 16; request++) {
        ObjectNode body = HttpApi.object().put("session", session).put("owner", owner);
        for (int i = 0; i < 64; i++) {
          body.withArray("locks").add(prefix + name++);
        }
        assertThat(post("/v1/acquire-all", body).path("result").asText()).startsWith("granted");
      }
      admin.closeSession(session);
    }
    return prefix + 0;
  }

  private long acquire(String lock, long session) throws Exception {
    ObjectNode body = HttpApi.object().put("session", session).put("mode", "shared");
    return post(HttpApi.lockPath(lock) + "/acquire", body).required("token").asLong();
  }

  private JsonNode post(String path, JsonNode body) throws Exception {
    return http.call("POST", path, body, TIMEOUT);
  }

  private JsonNode history(int peer, String lock) throws Exception {
    return http.callOne(http.endpoints().get(peer - 1), "GET", "/v1/history/" + lock, null);
  }

  /** Once the peer has read its file and replayed its log. */
  private JsonNode settledHistory(int peer, String lock) {
    return await("the history of peer " + peer)
        .until(
            () -> history(peer, lock),
            it ->
                it.findValuesAsText("reason").stream()
                    .noneMatch(List.of("unreadable", "behind")::contains));
  }

  private static Map<Long, String> causesIn(JsonNode page) {
    Map<Long, String> causes = new TreeMap<>();
    page.path("holds")
        .forEach(it -> causes.put(it.path("token").asLong(), it.path("cause").asText()));
    return causes;
  }

  private Path fileOf(int peer) {
    return cluster.plan().peer(peer).dataDirectory().resolve(FILE);
  }

  private long snapshotIndex(int peer) throws IOException {
    try (Stream<Path> files = Files.list(cluster.plan().peer(peer).dataDirectory())) {
      return files
          .map(it -> it.getFileName().toString())
          .filter(it -> it.matches("snap-\\d+-\\d+\\.db"))
          .mapToLong(it -> Long.parseLong(it.substring(5, it.lastIndexOf('-'))))
          .max()
          .orElse(0);
    }
  }
}
