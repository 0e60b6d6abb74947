package io.holdfast.bench.compare;

import io.holdfast.bench.worker.Setup;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What a comparison measures.
 *
 * @param clients the points of the curves over the number of clients
 * @param heldLocks the points of the curve over the number of held locks, ascending
 * @param arrivals the arrival rates for a warm cluster
 * @param coldArrivals the arrival rates for a new cluster
 * @param histories the folder whose files the part {@code commands} checks
 */
record Plan(
    Set<Part> parts,
    List<Load> pairs,
    List<Integer> clients,
    List<Integer> heldLocks,
    List<Load> arrivals,
    List<Load> coldArrivals,
    ZonePlan zones,
    BurstPlan bursts,
    Scale scale,
    List<Setup.LinkShape> links,
    Optional<Path> histories,
    Trials trials,
    Timing timing) {

  /** The sizes of the two states of the part {@code scale}; 0 leaves one out. */
  record Scale(int sessions, int locks) {}

  /**
   * How often each system is started or disturbed.
   *
   * @param starts for each load on a new cluster
   * @param kills of the leader with SIGKILL
   * @param stops of the leader with SIGSTOP
   * @param restarts graceful rolling restarts
   */
  record Trials(int starts, int kills, int stops, int restarts) {
    int of(Signal signal) {
      return switch (signal) {
        case KILL -> kills;
        case STOP -> stops;
      };
    }
  }

  /**
   * The same for every system.
   *
   * @param extraSeconds the most that a turn is extended by to replace disturbed seconds
   */
  record Timing(
      int rounds,
      int seconds,
      int extraSeconds,
      int warmUpSeconds,
      int firstWarmUpSeconds,
      int firstWarmUpSecondsMax) {}

  /** The loads of the plan, then those that are measured right after a start. */
  List<Load> loadsWithCold() {
    Stream<Load> cold =
        Stream.concat(pairs.stream(), Stream.of(Load.WARM_UP.get(0))).distinct().map(Load::cold);
    return Stream.concat(pairs.stream(), cold).toList();
  }

  List<Load> allArrivals() {
    return Stream.concat(coldArrivals.stream(), arrivals.stream()).toList();
  }
}
