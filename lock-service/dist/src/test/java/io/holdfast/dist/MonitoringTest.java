package io.holdfast.dist;

import static io.holdfast.fixtures.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.cli.cluster.ClusterPlan;
import io.holdfast.cli.cluster.LocalCluster;
import io.holdfast.cli.cluster.PeerProcess;
import io.holdfast.cli.http.HttpApi;
import io.holdfast.cli.http.Problem;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import io.holdfast.fixtures.Identity;
import io.holdfast.fixtures.Waits;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A real Prometheus watches a real cluster, to which the faults happen that the alerts are for. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("slow")
class MonitoringTest {
  private static final Path FILES = Path.of("chart", "files").toAbsolutePath();
  private static final String JOB = "holdfast-test";
  private static final int WATCHED = 3;
  private static final Path RULES = FILES.resolve("alerts.yaml");
  private static final List<String> JVM_OPTIONS = List.of("-XX:TieredStopAtLevel=1");
  private static final Duration POLL = Duration.ofMillis(50);

  @TempDir private Path folder;

  @Test
  @Tag("nightly")
  void everyAlertFiresForItsFaultAndClearsAndEveryPanelHasData() throws Exception {
    assumeTrue(canRun(), "root and Prometheus (apt install prometheus)");
    SmallDisk.run("promtool", "check", "rules", RULES.toString());
    List<Path> rules = List.of(RULES, QuickAlerts.write(RULES, folder));

    Set<String> seen = new TreeSet<>(alertsOfCertificates(rules));
    seen.addAll(alertsOfACluster(rules));

    assertThat(seen).hasSameElementsAs(QuickAlerts.namesIn(RULES));
  }

  @Test
  void theAlertForALateJobLastsThroughItsRetries() throws Exception {
    assumeTrue(canRun(), "root and Prometheus (apt install prometheus)");
    String test =
        """
        rule_files: [%s]
        tests:
          - interval: 1m
            input_series:
              - series: holdfast_peer_jobs_in_trouble{job="h", lock="a", state="late"}
                values: 1 1 stale 1 stale
              - series: holdfast_peer_jobs_in_trouble{job="h", lock="a", state="failing"}
                values: _ _ 1 stale
            promql_expr_test:
              - expr: sum(count_over_time(ALERTS{alertname="HoldfastJobLate", alertstate="firing"}[1h]))
                eval_time: 10m
                exp_samples: [{labels: "{}", value: 3}]
        """
            .formatted(RULES);
    SmallDisk.run(
        "promtool",
        "test",
        "rules",
        Files.writeString(folder.resolve("test.yaml"), test).toString());
  }

  @Test
  void everyTileTurnsRedWhenAllPeersAreDown() throws Exception {
    assumeTrue(canRun(), "root and Prometheus (apt install prometheus)");
    JsonNode dashboard = new ObjectMapper().readTree(FILES.resolve("dashboard.json").toFile());
    List<JsonNode> tiles =
        dashboard
            .path("panels")
            .valueStream()
            .filter(it -> it.path("type").asText().equals("stat"))
            .toList();
    assertThat(tiles).isNotEmpty();

    try (Prometheus prometheus = new Prometheus(folder, JOB, "http", List.of(), List.of())) {
      await("Prometheus answers").until(() -> hasNumber(prometheus.query("vector(1)")));
      for (JsonNode tile : tiles) {
        JsonNode target = tile.at("/targets/0");
        JsonNode value = prometheus.query(target.path("expr").asText()).at("/0/value/1");
        // Grafana shows "No data" in the colour of the first step.
        String colour = "";
        for (JsonNode step : tile.at("/fieldConfig/defaults/thresholds/steps")) {
          if (step.path("value").isNull()
              || value.asDouble(Double.NaN) >= step.path("value").asDouble()) {
            colour = step.path("color").asText();
          }
        }
        assertThat(colour).as("%s", tile.path("title")).isEqualTo("red");
        assertThat(target.path("instant").asBoolean()).as("a range keeps old values").isTrue();
      }
    }
  }

  private Set<String> alertsOfACluster(List<Path> rules) throws Exception {
    ClusterPlan plan =
        ClusterPlan.onFreePorts("watched", folder, 3)
            .with(
                List.of(
                    "limit.requests-in-flight = 40",
                    "limit.locks = " + JobAlerts.LOCKS_MAX,
                    "raft.election-timeout-min-millis = 1000",
                    "raft.election-timeout-max-millis = 1500",
                    "data.heal = true"));
    try (SmallDisk disk = new SmallDisk(folder.resolve("disk"), plan.peer(WATCHED).directory());
        LocalCluster cluster = new LocalCluster(plan, JVM_OPTIONS)) {
      Set<String> seen = new TreeSet<>(alertsOfABootstrap(cluster, rules));
      seen.addAll(alertsOfFaults(cluster, disk, rules));
      return seen;
    }
  }

  /** No feature level is in force while an initial member is missing. */
  private Set<String> alertsOfABootstrap(LocalCluster cluster, List<Path> rules) throws Exception {
    try (Prometheus prometheus =
        new Prometheus(folder, JOB, "http", cluster.plan().clientAddresses(), rules)) {
      QuickAlerts alerts = new QuickAlerts(prometheus);
      cluster.start(1);
      cluster.start(2);
      alerts.fires("FeatureLevelHeldBack");
      cluster.start(WATCHED);
      cluster.awaitReady(Waits.TIMEOUT);
      alerts.clears("FeatureLevelHeldBack");
      runACopy(cluster.plan(), alerts);
      return alerts.seen();
    }
  }

  private void runACopy(ClusterPlan plan, QuickAlerts alerts) throws Exception {
    ClusterPlan.PeerPlan copy = ClusterPlan.onFreePorts("copy", folder.resolve("copy"), 1).peer(1);
    Files.createDirectories(copy.directory());
    SmallDisk.run("cp", "-R", plan.peer(1).dataDirectory().toString(), copy.directory().toString());
    List<ClusterPlan.PeerPlan> peers = List.of(copy, plan.peer(2), plan.peer(WATCHED));
    try (LocalCluster copied =
        new LocalCluster(
            new ClusterPlan(plan.clusterId(), folder, peers, plan.settings(), Optional.empty()),
            JVM_OPTIONS)) {
      copied.start(1);
      alerts.fires("PeerDuplicated", "to='peer-1'", "other_address='127.0.0.1'");
    }
    alerts.clears("PeerDuplicated");
  }

  private Set<String> alertsOfFaults(LocalCluster cluster, SmallDisk disk, List<Path> rules)
      throws Exception {
    ClusterPlan plan = cluster.plan();
    AtomicBoolean over = new AtomicBoolean();
    try (Prometheus prometheus =
        new Prometheus(folder, JOB, "http", plan.clientAddresses(), rules)) {
      QuickAlerts alerts = new QuickAlerts(prometheus);
      alerts.awaitSilence("NoLeader");
      assertThat(ofMinutes(prometheus)).as("nothing is wrong").isEmpty();
      try (HoldfastClient client = connect(plan)) {
        new JobAlerts(cluster, client, prometheus, alerts).fireAndClear();
      }
      fillAShare(plan, alerts);
      faultsOfClients(plan, alerts);
      alerts.firesOnlyDuring("CommitsSlow", () -> commitWithLateFollowers(cluster));
      List<Thread> clients =
          Stream.generate(() -> new Thread(() -> load(plan, over), "client")).limit(2).toList();
      clients.forEach(Thread::start);
      try {
        panelsHaveData(prometheus);
        faultsOfADisk(cluster, disk, alerts);
      } finally {
        over.set(true);
        for (Thread client : clients) {
          client.interrupt();
          client.join();
        }
      }
      damageWithoutAQuorum(cluster, alerts);
      return alerts.seen();
    }
  }

  private static void fillAShare(ClusterPlan plan, QuickAlerts alerts) throws Exception {
    alerts.awaitSilence("LimitNearlyReached");
    try (HoldfastClient client = connect(plan)) {
      for (int held = 0; held < JobAlerts.LOCKS_MAX / 2; held++) {
        assertThat(client.lock("share/" + held).tryAcquire(Waits.TIMEOUT)).isPresent();
      }
      alerts.fires("LimitNearlyReached");
      alerts.firesOnlyDuring(
          "LimitExceeded",
          () -> call(plan, "/v1/locks/one-more/acquire", HttpApi.object().put("ttlMillis", 1_000)));
    }
    alerts.clears("LimitNearlyReached");
    assertThat(Files.readString(plan.peer(1).logFile()))
        .contains("of its share of the limit on locks", "refused with limit-exceeded (locks)");
  }

  private static void faultsOfClients(ClusterPlan plan, QuickAlerts alerts) {
    alerts.firesOnlyDuring(
        "LeaderChanges", () -> call(plan, "/v1/cluster/transfer", HttpApi.object()));
    alerts.firesOnlyDuring(
        "SessionsExpire",
        () -> call(plan, "/v1/sessions", HttpApi.object().put("ttlMillis", 1_000)));
    alerts.firesOnlyDuring("LockHeldLong", () -> contend(plan));
    alerts.firesOnlyDuring("RequestsRefused", () -> crowd(plan));
  }

  private static void commitWithLateFollowers(LocalCluster cluster) throws Exception {
    call(cluster.plan(), "/v1/cluster/transfer", HttpApi.object().put("peer", "peer-1"));
    String followers =
        cluster.peer(2).orElseThrow().pid() + " " + cluster.peer(3).orElseThrow().pid();
    SmallDisk.run("sh", "-c", "kill -STOP " + followers);
    Process resume = new ProcessBuilder("sh", "-c", "sleep 0.4; kill -CONT " + followers).start();
    call(cluster.plan(), "/v1/sessions", HttpApi.object().put("ttlMillis", 600_000));
    assertThat(resume.waitFor()).isZero();
  }

  private static void faultsOfADisk(LocalCluster cluster, SmallDisk disk, QuickAlerts alerts)
      throws Exception {
    alerts.firesOnlyDuring("DiskSlow", () -> disk.stall(150));
    disk.fill();
    alerts.fires("DiskFull");
    disk.empty();
    alerts.clears("DiskFull");
    limitFiles(cluster, "--fsize=1");
    alerts.fires("PeerDegraded");
    cluster.peer(WATCHED).orElseThrow().kill();
    cluster.start(WATCHED).awaitReady(Waits.TIMEOUT);
    alerts.clears("PeerDegraded");
  }

  private static void damageWithoutAQuorum(LocalCluster cluster, QuickAlerts alerts)
      throws Exception {
    cluster.peer(1).orElseThrow().kill();
    cluster.peer(WATCHED).orElseThrow().kill();
    alerts.fires("NoLeader");
    alerts.fires("PeerNotReady");
    zeroFirstRecords(cluster.plan().peer(WATCHED).dataDirectory());
    cluster.start(WATCHED);
    alerts.fires("DataDamaged");
    cluster.start(1);
    alerts.fires("DataRepaired");
    alerts.clears("NoLeader", "PeerNotReady", "DataDamaged", "DataRepaired");
  }

  private static void zeroFirstRecords(Path data) throws IOException {
    try (DirectoryStream<Path> segments = Files.newDirectoryStream(data, "seg-*.db")) {
      for (Path segment : segments) {
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
          file.seek(1 << 20);
          file.write(new byte[64]);
        }
      }
    }
  }

  private Set<String> alertsOfCertificates(List<Path> rules) throws Exception {
    Path secure = Files.createDirectory(folder.resolve("secure"));
    Identity expiring = Identity.create(secure, "peer", 13);
    Path keyStore = secure.resolve("peer.p12");
    Path trustStore = secure.resolve("trust.p12");
    expiring.writeTrustStore(trustStore);
    Path obstacle = Files.createFile(secure.resolve("trail"));
    ClusterPlan plan =
        ClusterPlan.onFreePorts("secure", secure, 1)
            .with(
                List.of(
                    "audit.file = " + obstacle.resolve("audit.jsonl"),
                    "tls.enabled = true",
                    "tls.certificate-file = " + expiring.certificateFile(),
                    "tls.key-file = " + expiring.keyFile(),
                    "peer-tls.enabled = true",
                    "peer-tls.key-store-file = " + keyStore,
                    "peer-tls.trust-store-file = " + trustStore,
                    "peer-tls.store-password = " + Identity.PASSWORD));
    try (LocalCluster cluster = new LocalCluster(plan, JVM_OPTIONS);
        Prometheus prometheus =
            new Prometheus(secure, JOB, "https", plan.clientAddresses(), rules)) {
      QuickAlerts alerts = new QuickAlerts(prometheus);
      cluster.startAll();
      alerts.fires("CertificateExpiring", "port='client'");
      alerts.fires("CertificateExpiring", "port='peer'");
      alerts.fires("AuditFailing");
      Files.delete(obstacle);
      Files.delete(keyStore);
      alerts.fires("SecretsFailing", "keys='peer-tls'");
      Identity.create(secure, "peer", 15).writeTrustStore(trustStore);
      alerts.clears("SecretsFailing", "AuditFailing", "CertificateExpiring");
      failTheLog(cluster.peer(1).orElseThrow(), trustStore, alerts);
      return alerts.seen();
    }
  }

  /** Makes the log longer than the peer may write, and has the peer log a reload. */
  private static void failTheLog(PeerProcess peer, Path secret, QuickAlerts alerts)
      throws Exception {
    SmallDisk.run("prlimit", "--pid", Long.toString(peer.pid()), "--fsize=" + (1 << 29));
    try (RandomAccessFile log = new RandomAccessFile(peer.plan().logFile().toFile(), "rw")) {
      long length = log.length();
      log.setLength(1 << 30);
      alerts.firesOnlyDuring(
          "LogDropped", () -> Files.setLastModifiedTime(secret, FileTime.from(Instant.now())));
      log.setLength(length);
    }
  }

  private static HoldfastClient connect(ClusterPlan plan) {
    return HoldfastClient.connect(String.join(",", plan.clientAddresses()));
  }

  private static boolean canRun() {
    return Files.isExecutable(Path.of("/usr/bin/prometheus"))
        && System.getProperty("user.name").equals("root");
  }

  private static SortedSet<String> ofMinutes(Prometheus prometheus) throws InterruptedException {
    SortedSet<String> firing = new TreeSet<>(prometheus.firing());
    firing.removeIf(name -> name.startsWith(QuickAlerts.PREFIX));
    return firing;
  }

  private static void panelsHaveData(Prometheus prometheus) throws Exception {
    JsonNode dashboard = new ObjectMapper().readTree(FILES.resolve("dashboard.json").toFile());
    int queries = 0;
    for (JsonNode panel : dashboard.path("panels")) {
      for (JsonNode target : panel.path("targets")) {
        String query =
            target.path("expr").asText().replace("$job", JOB).replace("$__rate_interval", "5s");
        await(panel.path("title") + ": " + query)
            .pollInterval(POLL)
            .until(() -> hasNumber(prometheus.query(query)));
        queries++;
      }
    }
    assertThat(queries).isGreaterThan(20);
  }

  private static boolean hasNumber(JsonNode series) {
    return series.findValues("value").stream()
        .anyMatch(value -> value.path(1).asText().matches("[\\d.e+-]+"));
  }

  /** One of the clients that want the same lock, so that some wait. */
  private static void load(ClusterPlan plan, AtomicBoolean over) {
    try (HoldfastClient client = connect(plan)) {
      while (!over.get()) {
        try {
          client.lock("busy").tryAcquire(Duration.ofSeconds(5)).ifPresent(Lease::release);
        } catch (RuntimeException fault) {
          // The test makes faults; the load goes on when they are over.
        }
      }
    } catch (InterruptedException ended) {
      // The test is over.
    }
  }

  static JsonNode call(ClusterPlan plan, String path, ObjectNode body) throws InterruptedException {
    HttpApi http =
        new HttpApi(
            plan.clientAddresses().stream().map(peer -> URI.create("http://" + peer)).toList(),
            Duration.ofSeconds(5),
            null,
            Optional.empty());
    try {
      return http.call("POST", path, body, Duration.ZERO);
    } catch (Problem refused) {
      return HttpApi.object();
    }
  }

  /** Holds a lock, or waits for a second if an earlier call holds it. */
  private static void contend(ClusterPlan plan) throws InterruptedException {
    call(
        plan,
        "/v1/locks/stuck/acquire",
        HttpApi.object().put("ttlMillis", 60_000).put("waitMillis", 1_000));
  }

  /** More requests at once than one client may have. */
  private static void crowd(ClusterPlan plan) throws Exception {
    HttpClient http = HttpClient.newHttpClient();
    HttpRequest request =
        HttpRequest.newBuilder(
                URI.create("http://" + plan.clientAddresses().get(0) + "/v1/locks/crowd/acquire"))
            .header("content-type", "application/json")
            .POST(BodyPublishers.ofString("{\"ttlMillis\":2000,\"waitMillis\":1000}"))
            .build();
    Stream.generate(() -> http.sendAsync(request, BodyHandlers.discarding()))
        .limit(60)
        .toList()
        .forEach(answer -> answer.handle((response, error) -> true).join());
  }

  /** Makes every later write of the process fail, as a broken disk does. */
  private static void limitFiles(LocalCluster cluster, String limit) throws Exception {
    long pid = cluster.peer(WATCHED).orElseThrow().pid();
    SmallDisk.run("prlimit", "--pid=" + pid, limit);
  }
}
