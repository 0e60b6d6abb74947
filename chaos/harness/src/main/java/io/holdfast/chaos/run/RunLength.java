package io.holdfast.chaos.run;

import io.holdfast.chaos.plan.Draft;
import io.holdfast.chaos.plan.FaultPlan.Planned;
import java.util.HashMap;
import java.util.Map;

/**
 * The longest duration of a run, which it states before its first fault. Each wait has a timeout of
 * its own, but they add up to hours. So this allows for the usual wait before each fault, for one
 * slow recovery, and for a slow end. A run that takes longer still, as with a user's fault that
 * needs minutes to heal, warns and keeps its verdict.
 *
 * @param minutes on the run's clock
 */
record RunLength(long minutes) {
  private static final long MINUTE_MILLIS = 60_000;

  /** For collecting the peers' files. */
  private static final long COLLECT_MILLIS = 30_000;

  /**
   * @param limitMillis when the time limit ends. The round that has begun by then is completed
   * @param waitMillis for each fault of that round
   * @param outlastingMillis how long a scene may wait for a successor, if the system states that
   * @param endingMillis for the recovery and the final reads
   */
  static RunLength of(
      Draft draft, long limitMillis, long waitMillis, long outlastingMillis, long endingMillis) {
    Map<Long, Long> rounds = new HashMap<>();
    long millis = limitMillis + endingMillis + COLLECT_MILLIS;
    for (Planned fault : draft.plan().faults()) {
      if (fault.scenes()) {
        millis += SceneDirector.TRIES_MAX * outlastingMillis;
      } else if (fault.outlasts()) {
        millis += fault.lastsMillis() + waitMillis + Rejoining.WAIT_MILLIS_MAX;
      } else {
        long own = fault.lastsMillis() + (fault.follows() ? 0 : waitMillis);
        rounds.merge(draft.roundOf(fault), own, Long::sum);
      }
    }
    millis += rounds.values().stream().mapToLong(it -> it).max().orElse(0);
    return new RunLength((millis + MINUTE_MILLIS - 1) / MINUTE_MILLIS);
  }

  long millis() {
    return minutes * MINUTE_MILLIS;
  }

  String notice() {
    return "the run should take at most %d min, and its history is then checked".formatted(minutes);
  }

  String warning() {
    return "warning: the run takes longer than %d min, because its faults or recoveries are slow"
        .formatted(minutes);
  }
}
