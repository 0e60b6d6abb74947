package io.holdfast.bench.compare;

import static io.holdfast.bench.compare.ReportTable.decimal;
import static io.holdfast.bench.compare.ReportTable.ratio;
import static io.holdfast.bench.compare.ReportTable.whole;

import io.holdfast.bench.worker.Burst;
import io.holdfast.bench.worker.Measured;
import io.holdfast.bench.worker.RollingRestart;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.function.Function;
import java.util.stream.Stream;

/** Judges this build against the one that {@code --baseline} names. */
record Baseline(Results results, Plan plan) {
  static final String TITLE = "Regression check against another build";

  /** Latencies and outages may be this multiple of the baseline's. */
  private static final double MARGIN = 1.1;

  private static final String OURS = Contender.HOLDFAST.id();
  private static final String THEIRS = Contender.BASELINE.id();

  enum Verdict {
    NO_LOSS,
    WORSE,
    TOO_FEW_SAMPLES;

    static Verdict of(boolean worse, int samples, int samplesMin) {
      if (samples < samplesMin) {
        return TOO_FEW_SAMPLES;
      }
      return worse ? WORSE : NO_LOSS;
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
  }

  /** One measure of both builds, with a sample for each round, start or trial. */
  record Check(
      String measure,
      String unit,
      List<Double> ours,
      List<Double> theirs,
      OptionalDouble ratio,
      Verdict verdict) {
    int samples() {
      return Math.min(ours.size(), theirs.size());
    }
  }

  /** Says what the baseline is, and by which rules it is compared. */
  String introduction() {
    return """
        The baseline, %s, is another build of Holdfast and no rival: it is measured only to find regressions.
        Figures are medians of the samples. A rate is worse if it is more than 5%% lower in seven eighths
        of at least %d rounds. Anything else is worse if it exceeds the baseline's plus 10%%, as a whole or in
        its highest samples, by a rank test with p < 0.005; that takes %d samples of each build.
        """
        .formatted(
            Contender.withVariants().stream()
                .filter(it -> it.isOf(Contender.BASELINE))
                .flatMap(it -> results.version(it.id()).stream())
                .findFirst()
                .orElse("which did not start"),
            Results.TELLING_ROUNDS_MIN,
            Statistics.SAMPLES_MIN);
  }

  /** Every measure that both builds have. */
  List<Check> checks() {
    List<Check> checks = new ArrayList<>();
    Stream.concat(
            plan.loadsWithCold().stream(),
            plan.clients().stream().map(count -> new Load.Pairs(count, count)))
        .distinct()
        .forEach(load -> checks.add(rate(load.title(), OURS, THEIRS, load)));
    for (Load load : plan.pairs()) {
      String delayed = Contender.DELAYED.get(0).id();
      checks.add(rate(load.title() + ", delayed", delayed, Contender.DELAYED_BASELINE.id(), load));
    }
    for (Load load : plan.allArrivals()) {
      checks.add(latency(load, 50));
      checks.add(latency(load, 99));
    }
    for (int peers : plan.zones().peers()) {
      for (Network network : plan.zones().networks()) {
        plan.zones().loads(network).forEach(load -> checks.add(inZones(peers, network, load)));
      }
    }
    for (Signal signal : Signal.values()) {
      checks.add(cost("failover after SIG" + signal, "ms", id -> results.outages(id, signal)));
    }
    checks.add(restart("longest acquire", "ms", RollingRestart::longestMillis));
    checks.add(restart("failed acquires", "count", it -> (double) it.failedAcquires()));
    for (BurstPlan.Fleet fleet : plan.bursts().fleets()) {
      Bursts.COSTS.forEach(cost -> checks.add(burst(fleet, cost)));
    }
    return checks.stream().filter(check -> check.samples() > 0).toList();
  }

  private Check rate(String measure, String ours, String theirs, Load load) {
    String column = load.toString();
    List<Double> ourRates = ofRounds(ours, load, Measured::perSecond);
    List<Double> theirRates = ofRounds(theirs, load, Measured::perSecond);
    Verdict verdict =
        Verdict.of(
            results.isSlower(ours, theirs, column),
            Math.min(ourRates.size(), theirRates.size()),
            Results.TELLING_ROUNDS_MIN);
    OptionalDouble ratio = results.medianRatio(ours, theirs, column);
    return new Check(measure, "pairs/s", ourRates, theirRates, ratio, verdict);
  }

  private Check latency(Load load, int percent) {
    return cost(
        load.title() + ", p" + percent,
        "ms",
        id -> ofRounds(id, load, round -> round.percentileMillis(percent)));
  }

  private Check inZones(int peers, Network network, Load load) {
    Load delayed = network.apply(load);
    String measure = peers + " zones, " + delayed.title();
    String ours = Contender.HOLDFAST.spreadOver(peers).id();
    String theirs = Contender.BASELINE.spreadOver(peers).id();
    return load instanceof Load.Pairs
        ? rate(measure, ours, theirs, delayed)
        : cost(
            measure + ", p50",
            "ms",
            id ->
                ofRounds(id.equals(OURS) ? ours : theirs, delayed, it -> it.percentileMillis(50)));
  }

  private Check restart(String measure, String unit, Function<RollingRestart, Double> figure) {
    return cost(
        "rolling restart, " + measure,
        unit,
        id -> results.restarts(id).stream().map(figure).toList());
  }

  private Check burst(BurstPlan.Fleet fleet, Bursts.Cost cost) {
    return cost(
        "burst of " + fleet.title() + ", " + cost.name(),
        cost.unit(),
        id -> {
          Contender build = id.equals(OURS) ? Contender.HOLDFAST : Contender.BASELINE;
          List<Burst> bursts = results.bursts(build.forBursts(fleet.tls()).id());
          return bursts.stream().map(cost.figure()::applyAsDouble).toList();
        });
  }

  private List<Double> ofRounds(String system, Load load, Function<Measured, Double> figure) {
    return results.rounds(system, load.toString()).stream().map(figure).toList();
  }

  /** A measure of which less is better. */
  private static Check cost(String measure, String unit, Function<String, List<Double>> samples) {
    List<Double> ours = samples.apply(OURS);
    List<Double> theirs = samples.apply(THEIRS);
    Verdict verdict =
        Verdict.of(
            Statistics.isHigher(ours, theirs.stream().map(it -> it * MARGIN).toList()),
            Math.min(ours.size(), theirs.size()),
            Statistics.SAMPLES_MIN);
    return new Check(
        measure, unit, ours, theirs, OptionalDouble.of(median(ours) / median(theirs)), verdict);
  }

  private static double median(List<Double> values) {
    return Results.median(values).orElse(Double.NaN);
  }

  ReportTable table() {
    ReportTable table =
        new ReportTable(
            "Verdicts",
            3,
            "measure",
            "unit",
            "verdict",
            "samples",
            "this build",
            "baseline",
            "this / baseline");
    for (Check check : checks()) {
      table.row(
          check.measure(),
          check.unit(),
          check.verdict().toString(),
          String.valueOf(check.samples()),
          figure(check, check.ours()),
          figure(check, check.theirs()),
          ratio(check.ratio()));
    }
    return table;
  }

  private static String figure(Check check, List<Double> samples) {
    return check.unit().equals("ms") ? decimal(median(samples)) : whole(median(samples));
  }
}
