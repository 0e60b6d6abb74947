package io.holdfast.bench.compare;

import static io.holdfast.bench.compare.Table.decimal;
import static io.holdfast.bench.compare.Table.ratio;
import static io.holdfast.bench.compare.Table.whole;

import io.holdfast.bench.worker.Measured;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;
import java.util.function.Function;
import java.util.stream.Stream;

/** The tables and curves of a report. Those without a measurement are left out. */
record Tables(Results results, List<Contender> contenders, Plan plan) {
  private static final String OURS = Contender.HOLDFAST.id();

  List<Table> all() {
    return Stream.of(
            rates(Contender.Work.PAIRS, "Acquire-release pairs", "pair"),
            warmUps(),
            floor(),
            cached(),
            handOver(),
            outages(),
            delay(),
            achievedDelay(),
            rates(Contender.Work.COMMANDS, "Commands to a replicated log", "command"))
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

  private Table rates(Contender.Work work, String title, String unit) {
    Table table =
        new Table(
            title,
            3,
            "load",
            "system",
            "durability",
            unit + "s/s",
            "Holdfast / system",
            "p50 ms",
            "p99 ms",
            "server CPU us/" + unit,
            "client CPU us/" + unit,
            "background cores");
    for (Load load : loads(work)) {
      for (Contender contender : contenders) {
        results
            .total(contender.id(), load.toString())
            .ifPresent(total -> table.row(cells(contender, load, total)));
      }
    }
    return table;
  }

  /** The loads of the plan, then those that were measured right after a start. */
  List<Load> loads(Contender.Work work) {
    Stream<Load> cold =
        Stream.concat(plan.loads(work).stream(), Stream.of(work.warmUpLoads().get(0)))
            .distinct()
            .map(Load::cold);
    return Stream.concat(plan.loads(work).stream(), cold).toList();
  }

  private Table warmUps() {
    Table table = new Table("Warm-up until the rate stopped rising", 1, "system", "seconds");
    for (Contender system : Contender.withVariants()) {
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
      ratio(results.medianRatio(contender.work().ours(), id, load.toString())),
      decimal(total.percentileMillis(50)),
      decimal(total.percentileMillis(99)),
      whole(total.serverCpuMicros()),
      // The load of a replicated log is made by its leader.
      contender.work() == Contender.Work.COMMANDS ? "-" : whole(total.driverCpuMicros()),
      decimal(total.otherCores())
    };
  }

  private Table floor() {
    Table table =
        new Table(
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

  private Table cached() {
    Table table =
        new Table(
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

  private void cachedRow(Table table, Contender system, Load load, Load ours) {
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

  private Table handOver() {
    Table table = new Table("Hand-over", 1, "kind", "count", "p50 ms", "p99 ms", "p50 ratio");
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

  private Table outages() {
    Table table =
        new Table(
            "Failover: leader failure to next grant",
            1,
            "system",
            "trials",
            "SIGKILL median ms",
            "worst ms",
            "SIGSTOP median ms",
            "worst ms");
    for (Contender contender : Contender.withVariants()) {
      int trials = results.outages(contender.id(), Signal.KILL).size();
      List<String> row = new ArrayList<>(List.of(name(contender), String.valueOf(trials)));
      for (Signal signal : Signal.values()) {
        List<Double> millis = results.outages(contender.id(), signal);
        row.add(whole(Results.median(millis)));
        row.add(whole(millis.stream().mapToDouble(it -> it).max()));
      }
      if (trials > 0) {
        table.row(row.toArray(String[]::new));
      }
    }
    return table;
  }

  private Table delay() {
    Table table =
        new Table(
            "Delay between peers", 2, "load", "system", "pairs/s", "ratio", "p50 ms", "p99 ms");
    String standard = Contender.DELAYED.get(0).id();
    for (Load load : plan.pairs()) {
      String column = load.toString();
      for (Contender system : Contender.DELAYED) {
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

  private Table achievedDelay() {
    Table table = new Table("One-way delay achieved", 1, "system", "p50 ms", "p99 ms");
    for (Contender system : Contender.DELAYED) {
      Results.Delay delay = results.peerDelays().get(system.id());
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
