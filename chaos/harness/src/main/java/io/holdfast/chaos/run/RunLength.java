package io.holdfast.chaos.run;

import io.holdfast.chaos.plan.Draft;
import io.holdfast.chaos.plan.FaultPlan.Planned;
import java.util.HashMap;
import java.util.Map;

/**
 * The longest duration of a run, which it states before its first fault and then enforces. Each
 * wait has a timeout of its own, but they add up to hours. So this allows for the usual wait before
 * each fault, for one slow recovery, and for a slow end.
 *
 * @param minutes on the run's clock
 */
record RunLength(long minutes) {
  private static final long MINUTE_MILLIS = 60_000;

  /** A run stops this much earlier, to heal its fault and to collect the peers' files. */
  private static final long STOP_MILLIS = 30_000;

  /**
   * @param limitMillis when the time limit ends. The round that has begun by then is completed
   * @param waitMillis for each fault of that round
   * @param outlastingMillis how long a scene may wait for a successor, if the system states that
   * @param endingMillis for the recovery and the final reads
   */
  static RunLength of(
      Draft draft, long limitMillis, long waitMillis, long outlastingMillis, long endingMillis) {
    Map<Long, Long> rounds = new HashMap<>();
    long millis = limitMillis + endingMillis + STOP_MILLIS;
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

  /** When a run that has not ended is stopped. */
  long stopMillis() {
    return minutes * MINUTE_MILLIS - STOP_MILLIS;
  }

  String notice() {
    return "the run takes at most %d min, and its history is then checked".formatted(minutes);
  }

  String stoppedWhy() {
    return ("the run did not end within its longest duration of %d min; raise --time-limit if its"
            + " faults or recoveries are slow")
        .formatted(minutes);
  }
}
