package io.holdfast.cli;

import static io.holdfast.fixtures.Waits.TIMEOUT;
import static io.holdfast.fixtures.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.api.Limits;
import io.holdfast.cli.cluster.ClusterPlan;
import io.holdfast.cli.cluster.LocalCluster;
import io.holdfast.cli.http.AdminClient;
import io.holdfast.cli.http.HttpApi;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import io.holdfast.client.LockChange;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What three real peers remember of holds, and record of those that were lost. */
@Tag("slow")
class HistoryTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final ObjectMapper JSON = new ObjectMapper();

  @TempDir private static Path data;
  private static LocalCluster cluster;
  private static HttpApi http;
  private static AdminClient admin;

  @BeforeAll
  static void startThreePeers() throws Exception {
    cluster =
        new LocalCluster(
            ClusterPlan.onFreePorts("test", data, 3), List.of("-XX:TieredStopAtLevel=1"));
    cluster.startAll();
    cluster.awaitReady(TIMEOUT);
    List<URI> endpoints =
        cluster.plan().clientAddresses().stream().map(it -> URI.create("http://" + it)).toList();
    http = new HttpApi(endpoints, TIMEOUT, null, Optional.empty());
    admin = new AdminClient(http);
    await("the newest feature level")
        .until(() -> admin.cluster().reply().enabledLevel() == Limits.FEATURE_LEVEL);
  }

  @AfterAll
  static void stopThem() {
    cluster.close();
  }

  @Test
  void everyEndHasItsClientAndCauseOnEveryPeerAlsoAfterARestart() throws Exception {
    String lock = "orders/42";
    Instant start = Instant.now().truncatedTo(ChronoUnit.MILLIS);
    admin.release(lock, hold(lock, "polite", HOUR, 0), "main", 1);
    hold(lock, "paused", Duration.ofSeconds(3), 0);
    admin.closeSession(hold(lock, "leaving", HOUR, 0));
    long slow = hold(lock, "slow", Duration.ofSeconds(5), 1);
    await("the maximum hold")
        .until(
            () ->
                admin.keepAlive(slow).reply() != null
                    && admin.lock(lock).reply().holders().isEmpty());
    hold(lock, "stuck", HOUR, 0);
    admin.forceRelease(lock, null, false, null);
    admin.forceRelease(lock, null, true, null);
    long keeper = hold(lock, "keeping", HOUR, 0);
    post(lock + "/release", "{'session':%d,'token':6,'keepMillis':1}".formatted(keeper));
    hold(lock, "working", HOUR, 0);

    JsonNode holds = awaitSameHoldsOnEveryPeer(lock, 7);

    assertThat(holds)
        .extracting(it -> it.path("client").asText() + " " + it.path("cause").asText("-"))
        .containsExactly(
            "polite released",
            "paused session-expired",
            "leaving session-closed",
            "slow max-hold",
            "stuck forced",
            "keeping released",
            "working -");
    assertThat(holds.findValuesAsText("endedAt"))
        .hasSize(6)
        .allSatisfy(it -> assertThat(Instant.parse(it)).isBetween(start, Instant.now()));
    assertThat(history(1, lock))
        .containsPattern("(?m)^4 +\\S+Z +\\S+Z +maximum hold +" + slow + " +main +slow$")
        .containsPattern("(?m)^7 +\\S+Z +- +still held ")
        .doesNotContain("missing");
    assertThat(holds.findValuesAsText("waitedMillis")).hasSize(7).startsWith("0", "0");
    assertThat(holds.get(2).path("waitedMillis").asLong()).as("until the expiry").isPositive();
    assertThat(tokensOf(history(2, lock, "--json", "--since", "1h", "--limit", "2")))
        .containsExactly("6", "7");
    String inThirdHold =
        Instant.parse(holds.get(1).path("endedAt").asText()).plusMillis(1).toString();
    assertThat(tokensOf(history(3, lock, "--json", "--since", inThirdHold))).startsWith("3");
    assertThat(history(1, lock, "--until", "1h"))
        .contains("No hold of orders/42 is on record for that time.");
    assertRecords("leaseLost", holds);
    await("the forced release")
        .until(
            () -> Files.readString(cluster.plan().peer(1).logFile()).contains("client=\"stuck\""));

    cluster.killAll();
    cluster.startAll();
    cluster.awaitReady(TIMEOUT);

    assertThat(awaitSameHoldsOnEveryPeer(lock, 7)).isEqualTo(holds);
    assertRecords("leaseLossReplayed", holds);
    assertThat(http.call("GET", "/v1/recent/" + lock, null, Duration.ZERO).findValues("agoMillis"))
        .last()
        .satisfies(it -> assertThat(it.asLong()).isGreaterThan(8_000));
  }

  @Test
  void aWatchHasTheSameDetailsAsTheHistory() throws Exception {
    List<LockChange> changes = new CopyOnWriteArrayList<>();
    try (HoldfastClient client =
        HoldfastClient.builder()
            .endpoints(cluster.plan().clientAddresses().get(0))
            .ownerName("busy")
            .build()) {
      client.watch("busy", admin.lock("busy").reply().index() + 1, changes::add);
      for (int i = 0; i < 250; i++) {
        client.lock("busy").acquire().close();
      }
      await("the changes").until(() -> changes.size() == 500);
    }

    JsonNode holds = awaitSameHoldsOnEveryPeer("busy", 250);

    assertThat(holds)
        .extracting(it -> it.path("token").asLong())
        .isEqualTo(LongStream.rangeClosed(1, 250).boxed().toList());
    LockChange first = changes.get(0);
    assertThat(first.time()).contains(Instant.parse(holds.get(0).path("grantedAt").asText()));
    assertThat(first.client()).contains("busy");
    assertThat(first)
        .isEqualTo(
            new LockChange(
                first.index(),
                LockChange.Type.GRANTED,
                "busy",
                first.session(),
                first.owner(),
                1,
                Optional.empty(),
                false,
                Optional.empty(),
                Optional.empty(),
                Optional.empty()));
  }

  @Test
  void theCommandPagesThroughALongHistory() throws Exception {
    try (HoldfastClient client = HoldfastClient.connect(cluster.plan().clientAddresses().get(0))) {
      for (int round = 0; round < 11; round++) {
        Stream.generate(() -> client.lock("paged").shared().acquireAsync())
            .limit(100)
            .map(it -> it.thenCompose(Lease::releaseAsync))
            .toList()
            .forEach(CompletableFuture::join);
      }
    }

    assertThat(awaitSameHoldsOnEveryPeer("paged", 1_100).findValuesAsText("cause")).hasSize(1_100);
    assertThat(history(1, "paged", "--limit", "1099")).contains("There are earlier holds");
  }

  @Test
  void aClientThatReleasesUnderItsWorkAtTheMaximumHoldTimeIsOnRecord() throws Exception {
    try (HoldfastClient client = HoldfastClient.connect(cluster.plan().clientAddresses().get(0))) {
      client.lock("overrun").maxHold(HOUR).acquire().close();
      Lease overdue = client.lock("overrun").maxHold(Duration.ofMillis(500)).acquire();
      client.lock("overrun").acquireAsync().join().close();
      assertThat(overdue.isValid()).isFalse();
    }

    assertThat(awaitSameHoldsOnEveryPeer("overrun", 3).findValuesAsText("cause"))
        .containsExactly("released", "max-hold", "released");
    await("its record")
        .until(
            () ->
                Files.readString(cluster.plan().peer(1).logFile())
                    .matches("(?s).*leaseLost cause=.max-hold[^\n]*overrun.*"));
  }

  private static long hold(String lock, String client, Duration ttl, long holdMillis)
      throws Exception {
    long session = admin.openSession(ttl, client).session();
    String limit = holdMillis == 0 ? "" : ",'holdMillis':" + holdMillis;
    JsonNode grant =
        post(lock + "/acquire", "{'session':%d,'waitMillis':25000%s}".formatted(session, limit));
    assertThat(grant.path("result").asText()).isEqualTo("granted");
    return session;
  }

  private static JsonNode post(String path, String body) throws Exception {
    return http.call("POST", "/v1/locks/" + path, JSON.readTree(body.replace('\'', '"')), TIMEOUT);
  }

  private static String history(int peer, String... arguments) throws Exception {
    List<String> line =
        new ArrayList<>(List.of("history", "-e", cluster.plan().peer(peer).clientAddress()));
    line.addAll(List.of(arguments));
    RunningCommand command = new RunningCommand(line);
    assertThat(command.awaitExit()).as(command.output()).isZero();
    return command.output();
  }

  private static List<String> tokensOf(String output) throws Exception {
    return JSON.readTree(output).findValuesAsText("token");
  }

  private static JsonNode holdsAt(int peer, String lock) throws Exception {
    return JSON.readTree(history(peer, lock, "--json")).path("holds");
  }

  private static JsonNode awaitSameHoldsOnEveryPeer(String lock, int count) throws Exception {
    await("the same holds on every peer")
        .until(
            () ->
                holdsAt(1, lock).size() == count
                    && holdsAt(1, lock).equals(holdsAt(2, lock))
                    && holdsAt(1, lock).equals(holdsAt(3, lock)));
    return holdsAt(1, lock);
  }

  /** Only the expired session and the maximum hold have one. */
  private static void assertRecords(String name, JsonNode holds) {
    for (ClusterPlan.PeerPlan peer : cluster.plan().peers()) {
      List<String> records =
          await("the records")
              .until(
                  () ->
                      Files.readAllLines(peer.logFile()).stream()
                          .filter(
                              it ->
                                  it.contains("audit - " + name + " ") && it.contains("orders/42"))
                          .toList(),
                  it -> it.size() >= 2);
      assertThat(records).hasSize(2);
      for (int i = 0; i < 2; i++) {
        JsonNode hold = holds.get(1 + 2 * i);
        assertThat(records.get(i))
            .contains(
                "cause=" + hold.get("cause"),
                "client=" + hold.get("client"),
                "loggedAt=" + hold.get("endedAt"),
                "from=\"127.0.0.1\"",
                "index=\"" + hold.get("endedIndex") + "\"",
                "\\\"lock\\\":\\\"orders/42\\\",\\\"token\\\":" + hold.get("token"));
      }
    }
  }
}
