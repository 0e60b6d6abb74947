package io.holdfast.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.bench.worker.Burst;
import java.util.List;
import org.junit.jupiter.api.Test;

class BurstsTest {
  private final Results results = new Results();
  private final Report report =
      new Report(
          results,
          new Machine("Some CPU", 2, "Linux", "Java 17", "ext4", 130),
          "holdfast compare",
          List.of(Contender.HOLDFAST, Contender.BASELINE, Contender.parse("etcd")),
          PlanTest.plan("--burst-hosts", "100", "--burst-tls-hosts", "100"));

  private void fiveBursts(String system, int jobsRun, double lastMillis) {
    String error = jobsRun == 100 ? "" : "no leader";
    for (int trial = 0; trial < 5; trial++) {
      results.addBurst(
          system,
          new Burst(
              100, jobsRun, 0, 100 - jobsRun, 500, lastMillis + trial, 250, 0, 0, 300, 700, error));
    }
  }

  private List<String> losses() {
    return report.losses().stream().map(Baseline.Check::measure).toList();
  }

  @Test
  void theTableHasTotalsMediansAndARatioOnlyIfAllJobsRan() {
    fiveBursts("holdfast-burst", 100, 998);
    fiveBursts("etcd-burst", 100, 1_998);
    fiveBursts("zookeeper-burst", 60, 698);
    fiveBursts("baseline-burst", 100, 7_775);

    assertThat(report.markdown().split(Baseline.TITLE, -1)[0])
        .contains(
            "| 100 hosts | etcd, burst | 5 | 500 of 500 | 0 | 0 | 500 | 2,000 | 2.00x | 2.50"
                + " | 0 of 100 | 0 | 3.00 | 7.00 |",
            "| 300 of 500 | 0 | 200 | 500 | 700 | - |",
            "ZooKeeper, burst, the first error: no leader")
        .doesNotContain("7,777");
  }

  @Test
  void jsonHasEveryBurstAndNoTimesIfNoJobRan() throws Exception {
    fiveBursts("holdfast-burst-tls", 100, 1_000);
    fiveBursts("baseline-burst-tls", 0, Double.NaN);

    JsonNode bursts = new ObjectMapper().readTree(report.json()).path("bursts");

    assertThat(bursts.path("holdfast-burst-tls")).hasSize(5);
    assertThat(bursts.at("/holdfast-burst-tls/4/lastStartMillis").asInt()).isEqualTo(1_004);
    assertThat(bursts.at("/baseline-burst-tls/0/failedHosts").asInt()).isEqualTo(100);
    assertThat(bursts.at("/baseline-burst-tls/0").has("lastStartMillis")).isFalse();
  }

  @Test
  void aLaterLastStartIsALossOfItsOwnFleet() {
    fiveBursts("holdfast-burst", 100, 1_050);
    fiveBursts("baseline-burst", 100, 1_000);
    fiveBursts("holdfast-burst-tls", 100, 1_200);
    fiveBursts("baseline-burst-tls", 100, 1_000);

    assertThat(losses()).containsExactly("burst of 100 hosts, TLS, last start");
  }

  @Test
  void noBuildIsFasterForDroppingJobs() {
    fiveBursts("holdfast-burst", 100, 9_000);
    fiveBursts("baseline-burst", 50, 1_000);
    fiveBursts("holdfast-burst-tls", 99, 1_000);
    fiveBursts("baseline-burst-tls", 100, 9_000);

    assertThat(losses())
        .containsExactly(
            "burst of 100 hosts, TLS, p50 start",
            "burst of 100 hosts, TLS, last start",
            "burst of 100 hosts, TLS, failed hosts");
  }
}
