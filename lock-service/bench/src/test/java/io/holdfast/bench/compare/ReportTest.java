package io.holdfast.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.bench.worker.Figure;
import io.holdfast.bench.worker.Measured;
import io.holdfast.bench.worker.RollingRestart;
import io.holdfast.bench.worker.Setup;
import io.holdfast.bench.worker.Zones;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.regex.Pattern;
import javax.xml.parsers.DocumentBuilderFactory;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.w3c.dom.NodeList;

class ReportTest {
  private final Results results = new Results();
  private final Report report =
      new Report(
          results,
          new Machine("Some CPU", 2, "Linux", "Java 17", "ext4", 130),
          "holdfast compare --rounds 2",
          List.of(Contender.HOLDFAST, Contender.BASELINE, Contender.parse("etcd")),
          new Plan(
              EnumSet.allOf(Part.class),
              List.of(new Load.Pairs(64, 64)),
              List.of(1, 64),
              List.of(1_000),
              List.of(Load.arrivals("1000")),
              List.of(Load.coldArrivals("20")),
              PlanTest.plan().zones(),
              PlanTest.plan().bursts(),
              PlanTest.plan().scale(),
              PlanTest.plan().links(),
              PlanTest.plan().histories(),
              new Plan.Trials(1, 1, 1, 1),
              new Plan.Timing(2, 1, 0, 1, 1, 60)));

  ReportTest() {
    results.version("holdfast", "Holdfast 0.1.0");
    results.version("etcd", "etcd 3.4.23");
    for (long rate : new long[] {9_000, 10_000}) {
      results.add("holdfast", "64x64", measured(rate, ""));
      results.add("etcd", "64x64", measured(rate / 4, "deadline"));
    }
    results.addOutage("etcd", Signal.KILL, 1_234.4);
    results.addOutage("etcd", Signal.STOP, 1_500);
    results.failed("Hazelcast", "not measured: its libraries are not here");
  }

  @Test
  void textHasFiguresRatiosAndWhatIsMissing() {
    assertThat(report.text())
        .contains("2 x Some CPU", "holdfast compare --rounds 2")
        .contains("Holdfast 0.1.0", "9,500", "1.00x")
        .contains("etcd 3.4.23", "2,375", "4.00x")
        .contains("1,234")
        .contains("Hazelcast: not measured: its libraries are not here")
        .contains("etcd, 64 clients, 64 locks: 2 errors, the first: deadline");
  }

  @Test
  void markdownHasTheSame() {
    assertThat(report.markdown())
        .contains("| 64 clients, 64 locks | etcd 3.4.23 | majority, fsync | 2,375 | 4.00x |");
  }

  @Test
  void jsonHasEveryRound() throws Exception {
    JsonNode json = new ObjectMapper().readTree(report.json());

    assertThat(json.path("rounds")).hasSize(4);
    assertThat(json.path("rounds").get(1).path("perSecond").asLong()).isEqualTo(10_000);
    assertThat(json.path("failOverMillis").path("etcd").get(0).asLong()).isEqualTo(1_234);
    assertThat(json.path("versions").path("etcd").asText()).isEqualTo("etcd 3.4.23");
  }

  @Test
  void bothKindsOfFailoverAreReported() throws Exception {
    assertThat(report.markdown())
        .contains("| etcd 3.4.23 | 1 | 1,234 | 1,234 | 1,234 | 1 | 1,500 | 1,500 |");
    assertThat(
            new ObjectMapper().readTree(report.json()).at("/silentFailOverMillis/etcd/0").asInt())
        .isEqualTo(1_500);
  }

  @Test
  void thirtyKillsHaveAMedianAndAP95() {
    for (int kill = 30; kill >= 1; kill--) {
      results.addOutage("holdfast", Signal.KILL, 10.0 * kill);
    }

    assertThat(report.markdown()).contains("| Holdfast 0.1.0 | 30 | 155 | 290 | 300 | 0 | - | - |");
  }

  @Test
  void arrivalsAreReportedAsLatencies() {
    results.add("holdfast", "arrivals-20-cold", measured(20, ""));

    assertThat(report.markdown())
        .contains(
            "| 20 acquires/s, new cluster | Holdfast 0.1.0 | 20 | 20 | 2.00 | 2.00 | 1.00x |");
  }

  @Test
  void rollingRestartsHaveTheirLongestAcquireAndTheirFailures() throws Exception {
    results.addRestart("etcd", new RollingRestart(100, 700, 0, 0, ""));
    results.addRestart("etcd", new RollingRestart(7_000, 800, 2, 1, "timed out"));

    assertThat(report.markdown())
        .contains("| etcd 3.4.23 | 2 | 3,550 | 7,000 | 1,500 | 2 | 1 |")
        .contains("etcd, rolling restart, the first error: timed out");
    JsonNode json = new ObjectMapper().readTree(report.json());
    assertThat(json.at("/rollingRestarts/etcd/1/failedAcquires").asInt()).isEqualTo(2);
  }

  @Test
  void theBaselineAppearsOnlyInItsOwnSection(@TempDir Path folder) throws Exception {
    results.version("baseline", "Holdfast of last year");
    for (String column : List.of("1x1", "64x64", "64x64-cold", "arrivals-1000")) {
      results.add("baseline", column, measured(7_777, "refused"));
    }
    results.add(Contender.DELAYED_BASELINE.id(), "64x64", measured(7_777, ""));
    results.peerDelay(Contender.DELAYED_BASELINE.id(), new Zones.Delay(1, 1));
    results.warmUp("baseline", new WarmUp());
    results.addOutage("baseline", Signal.KILL, 7_777);
    results.addRestart("baseline", new RollingRestart(7_777, 1, 1, 0, "refused"));
    results.failed(Contender.BASELINE.title(), "ended");

    report.writeTo(folder);

    for (String page : List.of(report.text(), Files.readString(folder.resolve("performance.md")))) {
      int section = page.indexOf(Baseline.TITLE);
      assertThat(page.substring(0, section))
          .doesNotContain("Baseline", "baseline", "last year", "7,777", "refused");
      assertThat(page.substring(section))
          .contains("The baseline, Holdfast of last year, is another build of Holdfast")
          .contains("7,777", "refused", "Baseline: ended");
    }
    assertThat(folder.resolve("performance-clients.svg")).content().doesNotContain("Baseline");
    assertThat(report.json()).contains("\"system\":\"baseline\"");
  }

  @Test
  void theFloorIsTwoCommits() {
    results.addFloor(new Floor(50, 200));
    results.add("holdfast", "1x1", measured(500, ""));

    assertThat(report.markdown()).contains("| 50 | 200 | 0.50 | 2,000 | 0.25x |");
  }

  @Test
  void inZonesEachLoadIsSetAgainstTheFloorOfItsOwnRound() throws Exception {
    addInZones("holdfast", "10ms/arrivals-100", 100, 400);
    addInZones("holdfast", "10ms/1x1", 500, 150);
    addInZones("holdfast", "10ms/16x1", 40, 9_900);
    addInZones("etcd", "10ms/1x1", 500, 150);
    addInZones("etcd", "10ms/16x1", 50, 4_900);

    assertThat(report.markdown())
        .contains(
            "| 5 | 10 ms | 2.00x | - | 2.00x | - | - | 1.25x | 0.80x (etcd, handover, 16x1) |")
        .contains(
            "| 5 | 10 ms | handover, 16x1 | etcd | 20.00 | 2.00x | 0.80x | 10.00 | 4.90 | 0.20 |")
        .doesNotContain("| 3 | 10 ms |");
    assertThat(new ObjectMapper().readTree(report.json()).findValuesAsText("commitFloorMillis"))
        .containsExactly("1.0", "0.5", "20.0", "0.5", "10.0");
  }

  private void addInZones(String system, String column, long rate, long delayMicros) {
    results.add(system + "-zones-5", column, measured(rate, ""));
    results.addZoneFloor(
        system + "-zones-5", column, new ZoneFloor(new Zones.Delay(delayMicros, 99_000), 200));
  }

  @Test
  void cachedLocksAreComparedWithTheRedisTurnBesideThem() {
    results.add("redis-memory", "64x64", measured(1, ""));
    results.add("holdfast", Load.CACHED.toString(), measured(600_000, ""));
    results.add("redis-memory", Load.BESIDE_CACHED.toString(), measured(10_000, ""));

    assertThat(report.markdown()).contains("| Redis in memory | 10,000 | 60.00x |");
  }

  @Test
  void theFirstSecondsAreARowOfTheirOwn() {
    results.add("holdfast", "64x64-cold", measured(3_000, ""));
    results.add("etcd", "64x64-cold", measured(2_000, ""));

    assertThat(report.markdown())
        .contains(
            "| 64 clients, 64 locks, first 10 s | etcd 3.4.23 | majority, fsync | 2,000 | 1.50x |");
  }

  @Test
  void aWarmUpThatWasCutShortIsReported() {
    WarmUp warmUp = new WarmUp();
    warmUp.add(new Load.Pairs(64, 64), 1_000);
    results.warmUp("etcd", warmUp);

    assertThat(report.markdown()).contains("| etcd | 3, still rising |");
  }

  @Test
  void aLossAgainstTheBaselineIsReportedUnlessItIsWithinTheNoise() {
    for (long rate : new long[] {900, 700, 940}) {
      results.add("holdfast", "64x64-cold", measured(rate, ""));
      assertThat(report.losses()).isEmpty();
      results.add("baseline", "64x64-cold", measured(1_000, ""));
    }
    assertThat(report.text())
        .contains("slower than the baseline: 64 clients, 64 locks, first 10 s");

    results.add("holdfast", "64x64-cold", measured(990, ""));
    results.add("baseline", "64x64-cold", measured(1_000, ""));
    for (int round = 5; round <= 8; round++) {
      assertThat(report.losses()).isEmpty();
      results.add("holdfast", "64x64-cold", measured(900, ""));
      results.add("baseline", "64x64-cold", measured(1_000, ""));
    }
    assertThat(report.losses()).as("seven rounds of eight").hasSize(1);
  }

  @Test
  void anOverlapInAnyPartIsNoted() {
    Measured overlapping = new Measured(1, 1, new Histogram(3), 0, 0, 0, 0, "", 2);
    results.add(Contender.FIVE_PEERS.id(), "4x4", overlapping);

    assertThat(report.text()).contains("Holdfast, 5 peers, 4x4: held twice 2 times");
  }

  @Test
  void aTurnWithoutAnyOperationIsNoted() {
    results.add(Contender.DELAYED.get(0).id(), "64x64", measured(0, ""));

    assertThat(report.text()).contains("no operation completed").doesNotContain("NaN");
  }

  @Test
  void theFolderHasAChartForEachMeasuredCurve(@TempDir Path folder) throws Exception {
    results.add("holdfast", "1x1", measured(1_000, ""));

    report.writeTo(folder);

    assertThat(folder.toFile().list())
        .containsExactlyInAnyOrder("performance.md", "performance.json", "performance-clients.svg");
    assertThat(Files.readString(folder.resolve("performance.md")))
        .contains(
            "| Holdfast | 1,000 | 9,500 |", "| etcd | - | 2,375 |", "(performance-clients.svg)");
    NodeList lines =
        DocumentBuilderFactory.newInstance()
            .newDocumentBuilder()
            .parse(folder.resolve("performance-clients.svg").toFile())
            .getElementsByTagName("polyline");
    assertThat(lines.getLength()).isEqualTo(2);
    // The vertical axis spans 1,000 to 10,000, from pixel 310 up to pixel 40.
    assertThat(lines.item(0).getAttributes().getNamedItem("points").getNodeValue())
        .isEqualTo("70.0,310.0 560.0,46.0");
  }

  @Test
  void postgresIsReportedWithWhatItGuarantees() {
    List<Contender> systems =
        List.of(Contender.parse("postgres-leases"), Contender.parse("postgres-advisory"));
    systems.forEach(it -> results.add(it.id(), "64x64", measured(1_000, "")));

    assertThat(new Report(results, report.machine(), "", systems, report.plan()).markdown())
        .contains("| PostgreSQL leases | primary and standby, fsync | 1,000 |")
        .contains("| PostgreSQL advisory | one server, memory | 1,000 |");
  }

  @Test
  void eachLockServiceHasItsOwnColourInAChart() {
    List<Contender> systems = Contender.ALL;
    Curves curves = new Curves("clients", "Pairs", "clients", List.of(1));
    for (Contender system : systems) {
      results.add(system.id(), "1x1", measured(1_000, ""));
      curves.add(system.title(), results, system, count -> new Load.Pairs(count, count));
    }

    assertThat(Pattern.compile("<polyline[^>]* stroke=\"(#\\w+)").matcher(curves.svg()).results())
        .map(it -> it.group(1))
        .hasSameSizeAs(systems)
        .doesNotHaveDuplicates();
  }

  @ParameterizedTest
  @CsvSource({"800, 0", "798, 1"})
  void anAgedClusterMustKeepNineTenthsOfTheRateOverAllRounds(long slowRound, int misses) {
    for (long rate : new long[] {1_000, slowRound}) {
      results.add(Contender.AGED.id(), Ageing.LOAD.toString(), measured(rate, ""));
      results.add(Contender.UNAGED.id(), Ageing.LOAD.toString(), measured(1_000, ""));
    }
    Ageing.addRates(results);

    assertThat(report.markdown()).contains("| pairs/s / the new cluster's | 0.90 | 1 |");
    assertThat(report.misses()).hasSize(misses);
  }

  @Test
  void onlyHoldfastIsHeldToTheTargetsOfAPart() throws Exception {
    Setup.LinkShape link = new Setup.LinkShape(1_000, 50);
    for (Contender system : List.of(Contender.SECURED, Contender.parse("etcd"))) {
      results.addFigures("Links", system.over(link), List.of(Figure.of("bytes", 1.5).atMost(1.3)));
    }

    String miss =
        "Holdfast, secured, 1,000 kbit/s, 50 ms misses a target: bytes is 1.50, above 1.30";
    assertThat(report.misses()).containsExactly(miss);
    assertThat(report.markdown()).contains("| bytes | 1.50 | 1.50 |", miss);
    assertThat(
            new ObjectMapper()
                .readTree(report.json())
                .at("/figures/etcd-link-1000-50/bytes")
                .asDouble())
        .isEqualTo(1.5);
  }

  static Measured measured(long operations, String error) {
    Histogram latency = new Histogram(3);
    latency.recordValue(2_000);
    return new Measured(1, operations, latency, 0.5, 0.25, 0, error.isEmpty() ? 0 : 1, error, 0);
  }
}
