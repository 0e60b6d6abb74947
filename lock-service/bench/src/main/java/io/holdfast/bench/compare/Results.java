package io.holdfast.bench.compare;

import io.holdfast.bench.worker.Burst;
import io.holdfast.bench.worker.Figure;
import io.holdfast.bench.worker.Measured;
import io.holdfast.bench.worker.RollingRestart;
import io.holdfast.bench.worker.Zones.Delay;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.function.ToDoubleFunction;

/** The measurements by system, column and round. For one thread. */
final class Results {
  static final int TELLING_ROUNDS_MIN = 3;

  private final Map<String, Map<String, List<Measured>>> rounds = new LinkedHashMap<>();
  private final Map<Outage, List<Double>> outages = new LinkedHashMap<>();
  private final Map<String, List<RollingRestart>> restarts = new LinkedHashMap<>();
  private final Map<String, List<Burst>> bursts = new LinkedHashMap<>();
  private final Map<String, Delay> peerDelays = new LinkedHashMap<>();
  private final Map<String, WarmUp> warmUps = new LinkedHashMap<>();
  private final List<Floor> floors = new ArrayList<>();
  private final Map<Cell, List<ZoneFloor>> zoneFloors = new LinkedHashMap<>();
  private final Map<String, String> versions = new LinkedHashMap<>();
  private final Map<String, String> failures = new LinkedHashMap<>();
  private final Map<String, Map<Contender, List<Figure>>> figures = new LinkedHashMap<>();

  private final Samples samples = new Samples();

  private record Cell(String system, String column) {}

  private record Outage(String system, Signal signal) {}

  void version(String system, String version) {
    versions.put(system, version);
  }

  void add(String system, String column, Measured measured) {
    rounds
        .computeIfAbsent(system, name -> new LinkedHashMap<>())
        .computeIfAbsent(column, name -> new ArrayList<>())
        .add(measured);
  }

  void warmUp(String system, WarmUp warmUp) {
    warmUps.put(system, warmUp);
  }

  Map<String, WarmUp> warmUps() {
    return warmUps;
  }

  void addOutage(String system, Signal signal, double millis) {
    outages.computeIfAbsent(new Outage(system, signal), key -> new ArrayList<>()).add(millis);
  }

  void addRestart(String system, RollingRestart restart) {
    restarts.computeIfAbsent(system, name -> new ArrayList<>()).add(restart);
  }

  List<RollingRestart> restarts(String system) {
    return restarts.getOrDefault(system, List.of());
  }

  void addBurst(String system, Burst burst) {
    bursts.computeIfAbsent(system, name -> new ArrayList<>()).add(burst);
  }

  List<Burst> bursts(String system) {
    return bursts.getOrDefault(system, List.of());
  }

  void peerDelay(String system, Delay delay) {
    peerDelays.put(system, delay);
  }

  Map<String, Delay> peerDelays() {
    return peerDelays;
  }

  /** Belongs to the round that was added last. */
  void addZoneFloor(String system, String column, ZoneFloor floor) {
    zoneFloors.computeIfAbsent(new Cell(system, column), key -> new ArrayList<>()).add(floor);
  }

  /** One for each round with a delay between the members. */
  List<ZoneFloor> zoneFloors(String system, String column) {
    return zoneFloors.getOrDefault(new Cell(system, column), List.of());
  }

  void addFigures(String table, Contender system, List<Figure> more) {
    figures
        .computeIfAbsent(table, key -> new LinkedHashMap<>())
        .computeIfAbsent(system, key -> new ArrayList<>())
        .addAll(more);
  }

  /** By the title of their table, and by system. */
  Map<String, Map<Contender, List<Figure>>> figures() {
    return figures;
  }

  Samples samples() {
    return samples;
  }

  void addFloor(Floor floor) {
    floors.add(floor);
  }

  /** The medians of the rounds. */
  Optional<Floor> floor() {
    return floors.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Floor(
                median(floors.stream().map(Floor::roundTripMicros).toList()).orElseThrow(),
                median(floors.stream().map(Floor::fsyncMicros).toList()).orElseThrow()));
  }

  /** Why a system, or a part of its run, is missing. */
  void failed(String system, String why) {
    failures.putIfAbsent(system, why);
  }

  Map<String, String> failures() {
    return failures;
  }

  Optional<String> version(String system) {
    return Optional.ofNullable(versions.get(system));
  }

  List<Measured> rounds(String system, String column) {
    return rounds.getOrDefault(system, Map.of()).getOrDefault(column, List.of());
  }

  Set<String> columns(String system) {
    return rounds.getOrDefault(system, Map.of()).keySet();
  }

  List<Double> outages(String system, Signal signal) {
    return outages.getOrDefault(new Outage(system, signal), List.of());
  }

  /** All rounds of a cell as one. */
  Optional<Measured> total(String system, String column) {
    List<Measured> all = rounds(system, column);
    return all.isEmpty()
        ? Optional.empty()
        : Optional.of(all.stream().reduce(Measured.nothing(), Measured::plus));
  }

  /** The median over the rounds of operations a second. */
  OptionalDouble medianRate(String system, String column) {
    return median(rounds(system, column).stream().map(Measured::perSecond).toList());
  }

  /**
   * How much faster the first system is: the median over the rounds of the ratios within a round,
   * because a disturbance of the machine hits both systems of a round alike.
   */
  OptionalDouble medianRatio(String first, String second, String column) {
    return medianRatio(rounds(first, column), rounds(second, column), Measured::perSecond);
  }

  /**
   * Whether the first system is slower beyond the noise: by more than 5 % in at least seven eighths
   * of the rounds. Too few rounds show nothing.
   */
  boolean isSlower(String first, String second, String column) {
    List<Double> ratios =
        ratios(rounds(first, column), rounds(second, column), Measured::perSecond);
    long slower = ratios.stream().filter(ratio -> ratio < 0.95).count();
    return ratios.size() >= TELLING_ROUNDS_MIN && 8 * slower >= 7L * ratios.size();
  }

  static <T> OptionalDouble medianRatio(List<T> ours, List<T> theirs, ToDoubleFunction<T> figure) {
    return median(ratios(ours, theirs, figure));
  }

  private static <T> List<Double> ratios(List<T> ours, List<T> theirs, ToDoubleFunction<T> figure) {
    List<Double> ratios = new ArrayList<>();
    for (int i = 0; i < Math.min(ours.size(), theirs.size()); i++) {
      ratios.add(figure.applyAsDouble(ours.get(i)) / figure.applyAsDouble(theirs.get(i)));
    }
    return ratios;
  }

  static OptionalDouble median(List<Double> values) {
    if (values.isEmpty()) {
      return OptionalDouble.empty();
    }
    List<Double> sorted = values.stream().sorted().toList();
    int middle = sorted.size() / 2;
    return OptionalDouble.of(
        sorted.size() % 2 == 1
            ? sorted.get(middle)
            : (sorted.get(middle - 1) + sorted.get(middle)) / 2);
  }
}
