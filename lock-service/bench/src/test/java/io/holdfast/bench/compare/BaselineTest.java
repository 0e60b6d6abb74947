package io.holdfast.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.bench.compare.Baseline.Check;
import io.holdfast.bench.compare.Baseline.Verdict;
import io.holdfast.bench.worker.Measured;
import io.holdfast.bench.worker.RollingRestart;
import java.util.List;
import java.util.Random;
import java.util.function.IntToDoubleFunction;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

/** Plants regressions in noisy samples. */
class BaselineTest {
  private static final Plan PLAN = PlanTest.plan("--baseline", "other");

  private final Random random = new Random(1);
  private final Results results = new Results();

  @Test
  void noiseAloneIsNoLoss() {
    int losses = 0;
    for (int run = 0; run < 200; run++) {
      Results same = new Results();
      for (int kill = 0; kill < 30; kill++) {
        same.addOutage("holdfast", Signal.KILL, noisy(100, 0.5));
        same.addOutage("baseline", Signal.KILL, noisy(100, 0.5));
      }
      losses += worse(same).size();
    }

    assertThat(losses).isLessThanOrEqualTo(1);
  }

  @Test
  void aSlowerFailoverIsALossDespiteAnOutlierOfTheBaseline() {
    kills("holdfast", kill -> noisy(160, 0.25));
    kills("baseline", kill -> kill == 0 ? 5_000 : noisy(100, 0.25));

    assertThat(worse(results)).containsExactly("failover after SIGKILL");
  }

  @Test
  void aSlowerTailIsALossEvenIfTheMedianIsBetter() {
    kills("holdfast", kill -> kill < 8 ? 600 : noisy(50, 0.2));
    kills("baseline", kill -> noisy(100, 0.2));

    assertThat(worse(results)).containsExactly("failover after SIGKILL");
  }

  @Test
  void aFewOutliersAndASteadyLossWithinTheMarginAreNoLoss() {
    kills("holdfast", kill -> kill < 3 ? 600 : 109);
    kills("baseline", kill -> 100);

    assertThat(checks(results)).extracting(Check::verdict).containsExactly(Verdict.NO_LOSS);
  }

  @Test
  void eachPercentileOfEachArrivalRateIsJudged() {
    for (int round = 0; round < 5; round++) {
      results.add("holdfast", "arrivals-20-cold", latencies(6, 20));
      results.add("baseline", "arrivals-20-cold", latencies(4, 20));
      results.add("holdfast", "arrivals-100", latencies(1, 3));
      results.add("baseline", "arrivals-100", latencies(2, 5));
      results.add("holdfast", "arrivals-1000", latencies(2, 30));
      results.add("baseline", "arrivals-1000", latencies(2, 10));
    }

    assertThat(worse(results))
        .containsExactly("20 acquires/s, new cluster, p50", "1,000 acquires/s, warm, p99");
  }

  @Test
  void ratesAndLatenciesBetweenZonesAreJudged() {
    results.version("baseline-zones-3", "Holdfast 0.0.7");
    for (int round = 0; round < 5; round++) {
      results.add("holdfast-zones-3", "10ms/arrivals-100", latencies(42, 50));
      results.add("baseline-zones-3", "10ms/arrivals-100", latencies(22, 50));
      results.add("holdfast-zones-3", "1ms/arrivals-100", latencies(3, 5));
      results.add("baseline-zones-3", "1ms/arrivals-100", latencies(3, 5));
      results.add("holdfast-zones-5", "1ms/1x1", ReportTest.measured(100, ""));
      results.add("baseline-zones-5", "1ms/1x1", ReportTest.measured(170, ""));
    }

    assertThat(worse(results))
        .containsExactly(
            "3 zones, 10 ms, 100 acquires/s, warm, p50", "5 zones, 1 ms, 1 client, 1 lock");
    assertThat(new Baseline(results, PLAN).introduction()).contains("Holdfast 0.0.7");
  }

  @Test
  void rollingRestartsAreJudgedFromTheFifthOn() {
    for (int trial = 1; trial <= 5; trial++) {
      assertThat(checks(results)).allMatch(check -> check.verdict() == Verdict.TOO_FEW_SAMPLES);
      results.addRestart("holdfast", new RollingRestart(noisy(400, 0.1), 700, 1, 0, "refused"));
      results.addRestart("baseline", new RollingRestart(noisy(100, 0.1), 700, 0, 0, ""));
    }

    assertThat(worse(results))
        .containsExactly("rolling restart, longest acquire", "rolling restart, failed acquires");
  }

  @Test
  void equalRollingRestartsWithoutFailuresAreNoLoss() {
    for (int trial = 1; trial <= 5; trial++) {
      results.addRestart("holdfast", new RollingRestart(100, 700, 0, 0, ""));
      results.addRestart("baseline", new RollingRestart(100, 700, 0, 0, ""));
    }

    assertThat(checks(results)).hasSize(2).allMatch(check -> check.verdict() == Verdict.NO_LOSS);
    assertThat(new Baseline(results, PLAN).table().text()).doesNotContain("NaN");
  }

  private void kills(String system, IntToDoubleFunction millis) {
    for (int kill = 0; kill < 30; kill++) {
      results.addOutage(system, Signal.KILL, millis.applyAsDouble(kill));
    }
  }

  private double noisy(double median, double spread) {
    return median * Math.exp(spread * random.nextGaussian());
  }

  private Measured latencies(double p50Millis, double p99Millis) {
    Histogram micros = new Histogram(3);
    micros.recordValueWithCount(Math.round(noisy(1_000 * p50Millis, 0.05)), 90);
    micros.recordValueWithCount(Math.round(noisy(1_000 * p99Millis, 0.05)), 10);
    return new Measured(1, 100, micros, 0, 0, 0, 0, "", 0);
  }

  private static List<Check> checks(Results measured) {
    return new Baseline(measured, PLAN).checks();
  }

  private static List<String> worse(Results measured) {
    return checks(measured).stream()
        .filter(check -> check.verdict() == Verdict.WORSE)
        .map(Check::measure)
        .toList();
  }
}
