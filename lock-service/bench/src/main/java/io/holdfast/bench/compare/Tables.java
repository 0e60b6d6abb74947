package io.holdfast.bench.compare;

import static io.holdfast.bench.compare.ReportTable.decimal;
import static io.holdfast.bench.compare.ReportTable.ratio;
import static io.holdfast.bench.compare.ReportTable.whole;

import io.holdfast.bench.worker.Measured;
import io.holdfast.bench.worker.RollingRestart;
import io.holdfast.bench.worker.Zones;
import java.util.List;
import java.util.OptionalDouble;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The tables and curves that compare Holdfast with its rivals. They omit the baseline, and those
 * without a measurement are left out.
 */
record Tables(Results results, List<Contender> contenders, Plan plan) {
  private static final String OURS = Contender.HOLDFAST.id();
  private static final List<Contender> SHOWN = Contender.withoutBaseline(Contender.withVariants());
  private static final List<Contender> DELAYED = Contender.withoutBaseline(Contender.DELAYED);

  Tables {
    contenders = Contender.withoutBaseline(contenders);
  }

  List<ReportTable> all() {
    Stream<ReportTable> tables =
        Stream.of(
            rates(),
            arrivals(),
            warmUps(),
            floor(),
            cached(),
            handOver(),
            outages(),
            restarts(),
            new Bursts(results, plan.bursts()).table(),
            delay(),
            achievedDelay());
    return Stream.of(
            tables,
            new ZoneTables(results, plan.zones()).all().stream(),
            new FigureTables(results).all().stream(),
            results.samples().tables().stream())
        .flatMap(Function.identity())
        .filter(table -> !table.isEmpty())
        .toList();
  }

  List<Curves> curves() {
    Function<Integer, Load> ownLocks = count -> new Load.Pairs(count, count);
    Curves clients =
        new Curves("clients", "Pairs per second by clients", "clients", plan.clients());
    if (plan.parts().contains(Part.CLIENTS)) {
      contenders.forEach(system -> clients.add(system.title(), results, system, ownLocks));
    }
    Curves peers =
        new Curves("peers", "Pairs per second with 3 and 5 peers", "clients", plan.clients());
    if (results.version(Contender.FIVE_PEERS.id()).isPresent()) {
      peers.add("3 peers", results, Contender.HOLDFAST, ownLocks);
      peers.add("5 peers", results, Contender.FIVE_PEERS, ownLocks);
    }
    Curves held =
        new Curves("held-locks", "Pairs per second by held locks", "held locks", plan.heldLocks());
    held.add("Holdfast, 64 clients", results, Contender.LARGE, Load::amongHeld);
    return Stream.of(clients, peers, held).filter(curves -> !curves.isEmpty()).toList();
  }

  private ReportTable rates() {
    ReportTable table =
        new ReportTable(
            "Acquire-release pairs",
            3,
            "load",
            "system",
            "durability",
            "pairs/s",
            "Holdfast / system",
            "p50 ms",
            "p99 ms",
            "server CPU us/pair",
            "client CPU us/pair",
            "background cores");
    for (Load load : plan.loadsWithCold()) {
      for (Contender contender : contenders) {
        results
            .total(contender.id(), load.toString())
            .ifPresent(total -> table.row(cells(contender, load, total)));
      }
    }
    return table;
  }

  private ReportTable arrivals() {
    ReportTable table =
        new ReportTable(
            "Acquire latency from the due time",
            2,
            "load",
            "system",
            "acquires",
            "achieved/s",
            "p50 ms",
            "p99 ms",
            "p50 / Holdfast's",
            "background cores");
    for (Load load : plan.allArrivals()) {
      List<Measured> ours = results.rounds(OURS, load.toString());
      for (Contender system : contenders) {
        List<Measured> rounds = results.rounds(system.id(), load.toString());
        results
            .total(system.id(), load.toString())
            .ifPresent(
                total ->
                    table.row(
                        load.title(),
                        name(system),
                        whole((double) total.operations()),
                        whole(total.perSecond()),
                        decimal(total.percentileMillis(50)),
                        decimal(total.percentileMillis(99)),
                        ratio(Results.medianRatio(rounds, ours, it -> it.percentileMillis(50))),
                        decimal(total.otherCores())));
      }
    }
    return table;
  }

  private ReportTable warmUps() {
    ReportTable table =
        new ReportTable("Warm-up until the rate stopped rising", 1, "system", "seconds");
    for (Contender system : SHOWN) {
      WarmUp warmUp = results.warmUps().get(system.id());
      if (warmUp != null) {
        table.row(system.title(), warmUp.toString());
      }
    }
    return table;
  }

  private String[] cells(Contender contender, Load load, Measured total) {
    String id = contender.id();
    return new String[] {
      load.title(),
      name(contender),
      contender.durability(),
      whole(results.medianRate(id, load.toString())),
      ratio(results.medianRatio(OURS, id, load.toString())),
      decimal(total.percentileMillis(50)),
      decimal(total.percentileMillis(99)),
      whole(total.serverCpuMicros()),
      whole(total.driverCpuMicros()),
      decimal(total.otherCores())
    };
  }

  private ReportTable floor() {
    ReportTable table =
        new ReportTable(
            "Floor for one client",
            0,
            "round trip us",
            "fsync us",
            "pair ms",
            "pairs/s",
            "Holdfast / floor");
    OptionalDouble ours = results.medianRate(OURS, new Load.Pairs(1, 1).toString());
    results
        .floor()
        .ifPresent(
            floor -> {
              double rate = 1e3 / floor.pairMillis();
              table.row(
                  whole(floor.roundTripMicros()),
                  whole(floor.fsyncMicros()),
                  decimal(floor.pairMillis()),
                  whole(rate),
                  ratio(ours.stream().map(it -> it / rate).findFirst()));
            });
    return table;
  }

  private ReportTable cached() {
    ReportTable table =
        new ReportTable(
            "Cached locks",
            2,
            "load",
            "system",
            "pairs/s",
            "Holdfast / system",
            "client CPU us/pair");
    cachedRow(table, Contender.HOLDFAST, Load.CACHED, Load.CACHED);
    cachedRow(table, Contender.REDIS_MEMORY, Load.BESIDE_CACHED, Load.CACHED);
    cachedRow(table, Contender.HOLDFAST, Load.CACHED_CONTENDED, Load.CACHED_CONTENDED);
    return table;
  }

  private void cachedRow(ReportTable table, Contender system, Load load, Load ours) {
    List<Measured> rounds = results.rounds(system.id(), load.toString());
    results
        .total(system.id(), load.toString())
        .ifPresent(
            total ->
                table.row(
                    load.title(),
                    name(system),
                    whole(results.medianRate(system.id(), load.toString())),
                    ratio(
                        Results.medianRatio(
                            results.rounds(OURS, ours.toString()), rounds, Measured::perSecond)),
                    decimal(total.driverCpuMicros())));
  }

  private ReportTable handOver() {
    ReportTable table =
        new ReportTable("Hand-over", 1, "kind", "count", "p50 ms", "p99 ms", "p50 ratio");
    List<Measured> plain = results.rounds(OURS, Load.HAND_OVER.toString());
    for (Load load : List.of(Load.HAND_OVER, Load.RECALL)) {
      List<Measured> rounds = results.rounds(OURS, load.toString());
      results
          .total(OURS, load.toString())
          .ifPresent(
              total ->
                  table.row(
                      load.title(),
                      whole((double) total.operations()),
                      decimal(total.percentileMillis(50)),
                      decimal(total.percentileMillis(99)),
                      ratio(Results.medianRatio(rounds, plain, it -> it.percentileMillis(50)))));
    }
    return table;
  }

  private ReportTable outages() {
    ReportTable table =
        new ReportTable(
            "Failover: leader failure to next grant",
            1,
            "system",
            "SIGKILL trials",
            "p50 ms",
            "p95 ms",
            "worst ms",
            "SIGSTOP trials",
            "p50 ms",
            "worst ms");
    for (Contender system : SHOWN) {
      List<Double> kills = results.outages(system.id(), Signal.KILL);
      List<Double> stops = results.outages(system.id(), Signal.STOP);
      if (!kills.isEmpty() || !stops.isEmpty()) {
        table.row(
            name(system),
            String.valueOf(kills.size()),
            whole(Results.median(kills)),
            whole(Statistics.percentile(kills, 95)),
            whole(Statistics.percentile(kills, 100)),
            String.valueOf(stops.size()),
            whole(Results.median(stops)),
            whole(Statistics.percentile(stops, 100)));
      }
    }
    return table;
  }

  private ReportTable restarts() {
    ReportTable table =
        new ReportTable(
            "Graceful rolling restart at " + RollingRestart.PER_SECOND + " acquires/s",
            1,
            "system",
            "trials",
            "longest acquire, median ms",
            "worst ms",
            "acquires",
            "failed acquires",
            "failed releases");
    for (Contender system : contenders) {
      List<RollingRestart> trials = results.restarts(system.id());
      List<Double> longest = trials.stream().map(RollingRestart::longestMillis).toList();
      if (!trials.isEmpty()) {
        table.row(
            name(system),
            String.valueOf(trials.size()),
            whole(Results.median(longest)),
            whole(Statistics.percentile(longest, 100)),
            whole(trials.stream().mapToDouble(it -> (double) it.acquires()).sum()),
            whole(trials.stream().mapToDouble(it -> (double) it.failedAcquires()).sum()),
            whole(trials.stream().mapToDouble(it -> (double) it.failedReleases()).sum()));
      }
    }
    return table;
  }

  private ReportTable delay() {
    ReportTable table =
        new ReportTable(
            "Delay between peers", 2, "load", "system", "pairs/s", "ratio", "p50 ms", "p99 ms");
    String standard = DELAYED.get(0).id();
    for (Load load : plan.pairs()) {
      String column = load.toString();
      for (Contender system : DELAYED) {
        results
            .total(system.id(), column)
            .ifPresent(
                total ->
                    table.row(
                        load.title(),
                        system.title(),
                        whole(results.medianRate(system.id(), column)),
                        ratio(results.medianRatio(system.id(), standard, column)),
                        decimal(total.percentileMillis(50)),
                        decimal(total.percentileMillis(99))));
      }
    }
    return table;
  }

  private ReportTable achievedDelay() {
    ReportTable table = new ReportTable("One-way delay achieved", 1, "system", "p50 ms", "p99 ms");
    for (Contender system : DELAYED) {
      Zones.Delay delay = results.peerDelays().get(system.id());
      if (delay != null) {
        table.row(
            system.title(), decimal(delay.p50Micros() / 1e3), decimal(delay.p99Micros() / 1e3));
      }
    }
    return table;
  }

  private String name(Contender contender) {
    return results.version(contender.id()).orElse(contender.title());
  }
}
