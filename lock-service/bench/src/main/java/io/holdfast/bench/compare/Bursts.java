package io.holdfast.bench.compare;

import static io.holdfast.bench.compare.ReportTable.decimal;
import static io.holdfast.bench.compare.ReportTable.ratio;
import static io.holdfast.bench.compare.ReportTable.whole;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.bench.worker.Burst;
import io.holdfast.cli.http.HttpApi;
import java.util.List;
import java.util.OptionalDouble;
import java.util.function.ToDoubleFunction;

/** The results of the part {@code burst}, as a table and as JSON. */
record Bursts(Results results, BurstPlan plan) {
  /** A figure by which a build is judged; less is better. */
  record Cost(String name, String unit, ToDoubleFunction<Burst> figure) {}

  static final List<Cost> COSTS =
      List.of(
          new Cost("p50 start", "ms", it -> ifAllRan(it, it.p50Millis())),
          new Cost("last start", "ms", it -> ifAllRan(it, it.lastMillis())),
          new Cost("failed hosts", "count", Burst::failedHosts),
          new Cost("repeats", "count", Burst::repeats),
          new Cost("connections", "count", it -> (double) it.connections()),
          new Cost("lost leases", "count", Burst::lostLeases),
          new Cost("elections", "count", it -> (double) it.elections()));

  /** A system that drops jobs must not seem faster for it. */
  private static double ifAllRan(Burst burst, double millis) {
    return burst.jobsRun() == burst.hosts() ? millis : Double.POSITIVE_INFINITY;
  }

  /** Without the baseline. */
  ReportTable table() {
    ReportTable table =
        new ReportTable(
            "Burst: new clients that start at one instant",
            2,
            "load",
            "system",
            "bursts",
            "jobs run",
            "repeats",
            "failed hosts",
            "p50 start ms",
            "last start ms",
            "last / Holdfast's",
            "connections/host",
            "lost leases",
            "elections",
            "server CPU ms/host",
            "client CPU ms/host");
    for (BurstPlan.Fleet fleet : plan.fleets()) {
      List<Burst> ours = results.bursts(Contender.HOLDFAST.forBursts(fleet.tls()).id());
      for (Contender system : Contender.withoutBaseline(Contender.inBursts(fleet.tls()))) {
        if (!results.bursts(system.id()).isEmpty()) {
          table.row(cells(fleet, system, ours));
        }
      }
    }
    return table;
  }

  /** Counts are totals of the bursts, and the other figures their medians. */
  private String[] cells(BurstPlan.Fleet fleet, Contender system, List<Burst> ours) {
    List<Burst> bursts = results.bursts(system.id());
    double lastToOurs = lastStart(bursts) / lastStart(ours);
    return new String[] {
      fleet.title(),
      results.version(system.id()).orElse(system.title()),
      String.valueOf(bursts.size()),
      total(bursts, Burst::jobsRun) + " of " + total(bursts, Burst::hosts),
      total(bursts, Burst::repeats),
      total(bursts, Burst::failedHosts),
      whole(median(bursts, Burst::p50Millis)),
      whole(median(bursts, Burst::lastMillis)),
      ratio(lastToOurs > 0 ? OptionalDouble.of(lastToOurs) : OptionalDouble.empty()),
      decimal(median(bursts, it -> (double) it.connections()) / fleet.hosts()),
      total(bursts, Burst::lostLeases) + " of " + whole(Burst.BYSTANDERS * bursts.size()),
      total(bursts, it -> (double) it.elections()),
      decimal(median(bursts, Burst::serverCpuMillis) / fleet.hosts()),
      decimal(median(bursts, Burst::clientCpuMillis) / fleet.hosts())
    };
  }

  private static double lastStart(List<Burst> bursts) {
    return median(bursts, it -> ifAllRan(it, it.lastMillis()));
  }

  private static String total(List<Burst> bursts, ToDoubleFunction<Burst> figure) {
    return whole(bursts.stream().mapToDouble(figure).sum());
  }

  private static double median(List<Burst> bursts, ToDoubleFunction<Burst> figure) {
    return Results.median(bursts.stream().map(figure::applyAsDouble).toList()).orElse(Double.NaN);
  }

  /** Every burst, by system. One in which no job ran has no times. */
  ObjectNode json() {
    ObjectNode json = HttpApi.object();
    for (Contender system : Contender.withVariants()) {
      for (Burst burst : results.bursts(system.id())) {
        ObjectNode fields =
            json.withArrayProperty(system.id())
                .addObject()
                .put("hosts", burst.hosts())
                .put("jobsRun", burst.jobsRun())
                .put("repeats", burst.repeats())
                .put("failedHosts", burst.failedHosts())
                .put("connections", burst.connections())
                .put("lostLeases", burst.lostLeases())
                .put("elections", burst.elections())
                .put("serverCpuMillis", Math.round(burst.serverCpuMillis()))
                .put("clientCpuMillis", Math.round(burst.clientCpuMillis()));
        if (burst.jobsRun() > 0) {
          fields.put("p50StartMillis", Math.round(burst.p50Millis()));
          fields.put("lastStartMillis", Math.round(burst.lastMillis()));
        }
      }
    }
    return json;
  }
}
