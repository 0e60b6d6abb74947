package io.holdfast.bench.compare;

import java.util.List;
import java.util.Set;

/**
 * What a comparison measures.
 *
 * @param clients the points of the curves over the number of clients
 * @param heldLocks the points of the curve over the number of held locks, ascending
 * @param starts of each build for each load in the part {@code cold}
 * @param failOvers trials for each system and signal
 */
record Plan(
    Set<Part> parts,
    List<Load> pairs,
    List<Load> commands,
    List<Integer> clients,
    List<Integer> heldLocks,
    int starts,
    int failOvers,
    Timing timing) {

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

  List<Load> loads(Contender.Work work) {
    return switch (work) {
      case PAIRS -> pairs;
      case COMMANDS -> commands;
    };
  }
}
