package io.holdfast.bench.compare;

import static io.holdfast.bench.compare.ReportTable.decimal;
import static io.holdfast.bench.compare.ReportTable.ratio;
import static io.holdfast.bench.compare.ReportTable.whole;

import io.holdfast.bench.worker.Measured;
import io.holdfast.bench.worker.Workload;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalDouble;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The tables of the part {@code zones}. Every ratio is the median of the ratios of the rounds. */
record ZoneTables(Results results, ZonePlan plan) {
  List<ReportTable> all() {
    return Stream.of(summary(), details()).filter(table -> !table.isEmpty()).toList();
  }

  /** The time by which a load is judged. */
  private enum Time {
    ACQUIRE(1),
    PAIR(2),
    HANDOVER(1);

    private final int commits;

    Time(int commits) {
      this.commits = commits;
    }

    static Time of(Load load) {
      if (load instanceof Load.Pairs pairs) {
        return pairs.clients() >= 2 * pairs.locks() ? HANDOVER : PAIR;
      }
      return ACQUIRE;
    }

    static double millis(Load load, Measured round) {
      return load instanceof Load.Pairs pairs && of(load) == HANDOVER
          ? 1e3 * pairs.locks() / round.perSecond()
          : round.percentileMillis(50);
    }

    static String title(Load load) {
      return switch (of(load)) {
        case ACQUIRE ->
            "acquire at " + whole(((Workload.Arrivals) load.workload()).perSecond()) + "/s";
        case PAIR -> "pair, " + load;
        case HANDOVER -> "handover, " + load;
      };
    }
  }

  /** The rounds of one system under one load in one network. */
  private record Cell(Contender system, Load load, List<Measured> rounds, List<ZoneFloor> floors) {
    OptionalDouble median(IntToDoubleFunction ofRound) {
      return Results.median(
          IntStream.range(0, floors.size()).mapToDouble(ofRound).boxed().toList());
    }

    double millis(int round) {
      return Time.millis(load, rounds.get(round));
    }

    double floorMillis(int round) {
      return Time.of(load).commits * floors.get(round).commitMillis();
    }

    OptionalDouble timesFloor() {
      return median(round -> millis(round) / floorMillis(round));
    }

    OptionalDouble times(Cell other) {
      return Results.medianRatio(rounds, other.rounds, round -> Time.millis(load, round));
    }
  }

  /** One for each system, Holdfast's first. A cell that was not measured has no rounds. */
  private List<Cell> cells(int peers, Network network, Load load) {
    String column = network.apply(load).toString();
    return Contender.withoutBaseline(Contender.inZones(peers)).stream()
        .map(
            it ->
                new Cell(
                    it, load, results.rounds(it.id(), column), results.zoneFloors(it.id(), column)))
        .toList();
  }

  private ReportTable summary() {
    List<String> header = new ArrayList<>(List.of("peers", "delay each way"));
    plan.loads().forEach(load -> header.add(Time.title(load)));
    header.add("closest rival / Holdfast");
    ReportTable table =
        new ReportTable(
            "Peers in zones: Holdfast's time / floor", 2, header.toArray(String[]::new));
    for (int peers : plan.peers()) {
      for (Network network : plan.networks()) {
        List<List<Cell>> loads =
            plan.loads().stream().map(it -> cells(peers, network, it)).toList();
        if (loads.stream().anyMatch(cells -> !cells.get(0).floors().isEmpty())) {
          List<String> row = new ArrayList<>(List.of(String.valueOf(peers), network.title()));
          loads.forEach(cells -> row.add(ratio(cells.get(0).timesFloor())));
          row.add(closestRival(loads));
          table.row(row.toArray(String[]::new));
        }
      }
    }
    return table;
  }

  private static String closestRival(List<List<Cell>> loads) {
    record Rival(Cell cell, OptionalDouble times) {}
    return loads.stream()
        .flatMap(cells -> cells.stream().skip(1).map(it -> new Rival(it, it.times(cells.get(0)))))
        .filter(rival -> rival.times().isPresent())
        .min(Comparator.comparingDouble(rival -> rival.times().orElseThrow()))
        .map(
            it ->
                "%s (%s, %s)"
                    .formatted(ratio(it.times()), name(it.cell()), Time.title(it.cell().load())))
        .orElse("-");
  }

  private static String name(Cell cell) {
    return Contender.ALL.stream().filter(cell.system()::isOf).findFirst().orElseThrow().title();
  }

  private ReportTable details() {
    ReportTable table =
        new ReportTable(
            "Peers in zones: all systems",
            4,
            "peers",
            "delay each way",
            "time of",
            "system",
            "time ms",
            "time / floor",
            "time / Holdfast's",
            "floor ms",
            "achieved delay ms",
            "fsync ms",
            "achieved/s",
            "p99 ms",
            "longest ms",
            "background cores");
    for (int peers : plan.peers()) {
      for (Network network : plan.networks()) {
        for (Load load : plan.loads(network)) {
          List<Cell> cells = cells(peers, network, load);
          cells.stream()
              .filter(cell -> !cell.floors().isEmpty())
              .forEach(cell -> table.row(row(peers, network, cell, cells.get(0))));
        }
      }
    }
    return table;
  }

  private static String[] row(int peers, Network network, Cell cell, Cell ours) {
    Measured total = cell.rounds().stream().reduce(Measured.nothing(), Measured::plus);
    return new String[] {
      String.valueOf(peers),
      network.title(),
      Time.title(cell.load()),
      name(cell),
      decimal(cell.median(cell::millis).orElseThrow()),
      ratio(cell.timesFloor()),
      ratio(cell.times(ours)),
      decimal(cell.median(cell::floorMillis).orElseThrow()),
      decimal(
          cell.median(it -> (double) cell.floors().get(it).delay().p50Micros()).orElseThrow()
              / 1e3),
      decimal(cell.median(it -> cell.floors().get(it).fsyncMicros()).orElseThrow() / 1e3),
      whole(total.perSecond()),
      decimal(total.percentileMillis(99)),
      decimal(total.percentileMillis(100)),
      decimal(total.otherCores())
    };
  }
}
