package io.holdfast.dist;

import static io.holdfast.fixtures.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.cli.cluster.ClusterPlan;
import io.holdfast.cli.cluster.LocalCluster;
import io.holdfast.cli.http.HttpApi;
import io.holdfast.cli.http.Problem;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import io.holdfast.fixtures.Waits;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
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
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("slow")
class MonitoringTest {
  private static final Path FILES = Path.of("chart", "files").toAbsolutePath();
  private static final String JOB = "holdfast-test";
  private static final int WATCHED = 3;

  /** Before the names of the rules that do not wait for minutes. */
  private static final String QUICK = "Quick";

  private static final Duration POLL = Duration.ofMillis(50);

  @TempDir private Path folder;

  private interface Fault {
    void happen() throws Exception;
  }

  @Test
  @Tag("nightly")
  void everyAlertFiresForItsFaultAndEveryPanelHasData() throws Exception {
    assumeTrue(canRun(), "root and Prometheus (apt install prometheus)");
    Path rules = FILES.resolve("alerts.yaml");
    SmallDisk.run("promtool", "check", "rules", rules.toString());
    ClusterPlan plan =
        ClusterPlan.onFreePorts("watched", folder, 3)
            .with(List.of("limit.requests-in-flight = 40"));
    AtomicBoolean over = new AtomicBoolean();
    try (SmallDisk disk = new SmallDisk(folder.resolve("disk"), plan.peer(WATCHED).directory());
        LocalCluster cluster = new LocalCluster(plan, List.of("-XX:TieredStopAtLevel=1"))) {
      cluster.startAll();
      cluster.awaitReady(Waits.TIMEOUT);
      List<Thread> clients =
          Stream.generate(() -> new Thread(() -> load(plan, over), "client")).limit(2).toList();
      clients.forEach(Thread::start);
      try (Prometheus prometheus =
          new Prometheus(folder, JOB, plan.clientAddresses(), List.of(rules, quick(rules)))) {
        panelsHaveData(prometheus);
        assertThat(ofMinutes(prometheus)).as("nothing is wrong").isEmpty();

        fires(
            prometheus,
            "LeaderChanges",
            () -> call(plan, "/v1/cluster/transfer", HttpApi.object()));
        fires(
            prometheus,
            "SessionsExpire",
            () -> call(plan, "/v1/sessions", HttpApi.object().put("ttlMillis", 1_000)));
        fires(prometheus, "LockHeldLong", () -> contend(plan));
        call(
            plan,
            "/v1/locks/missed/acquire",
            HttpApi.object()
                .put("ttlMillis", 1_000)
                .put("period", "2020-01-01T00:00:00Z")
                .put("next", "2020-01-02T00:00:00Z"));
        fires(prometheus, "JobOverdue", () -> {});
        fires(prometheus, "RequestsRefused", () -> crowd(plan));
        fires(prometheus, "DiskSlow", () -> disk.stall(150));
        disk.fill();
        fires(prometheus, "DiskFull", () -> {});
        disk.empty();
        limitFiles(cluster, "--fsize=1");
        fires(prometheus, "PeerDegraded", () -> {});
        cluster.peer(WATCHED).orElseThrow().kill();
        cluster.start(WATCHED).awaitReady(Waits.TIMEOUT);
        cluster.peer(1).orElseThrow().kill();
        fires(prometheus, "PeerDown", () -> {});
        cluster.peer(2).orElseThrow().kill();
        fires(prometheus, "NoLeader", () -> {});
        fires(prometheus, "PeerNotReady", () -> {});
      } finally {
        over.set(true);
        for (Thread client : clients) {
          client.interrupt();
          client.join();
        }
      }
    }
  }

  private static boolean canRun() {
    return Files.isExecutable(Path.of("/usr/bin/prometheus"))
        && System.getProperty("user.name").equals("root");
  }

  /** The same rules, but minutes are seconds. */
  private Path quick(Path rules) throws Exception {
    return Files.writeString(
        folder.resolve("quick.yaml"),
        Files.readString(rules)
            .replace("name: holdfast", "name: quick")
            .replace("alert: Holdfast", "alert: " + QUICK)
            .replace("> 15 * 60", "> 1")
            .replaceAll("for: \\w+", "for: 1s")
            .replaceAll("\\[(\\d+)m]", "[$1s]"));
  }

  private static SortedSet<String> ofMinutes(Prometheus prometheus) throws InterruptedException {
    SortedSet<String> firing = new TreeSet<>(prometheus.firing());
    firing.removeIf(name -> name.startsWith(QUICK));
    return firing;
  }

  /** The alert is silent before its fault, and fires while the fault goes on. */
  private static void fires(Prometheus prometheus, String alert, Fault fault) throws Exception {
    await(alert + " fires")
        .pollInterval(POLL)
        .untilAsserted(
            () -> {
              SortedSet<String> firing = prometheus.firing();
              if (!firing.contains(QUICK + alert)) {
                fault.happen();
              }
              assertThat(firing).contains(QUICK + alert);
            });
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
    try (HoldfastClient client = HoldfastClient.connect(String.join(",", plan.clientAddresses()))) {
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

  private static JsonNode call(ClusterPlan plan, String path, ObjectNode body)
      throws InterruptedException {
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
