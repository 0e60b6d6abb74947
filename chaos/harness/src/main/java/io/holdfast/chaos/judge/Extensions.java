package io.holdfast.chaos.judge;

import io.holdfast.chaos.plan.Outlasting;
import io.holdfast.chaos.report.RunRecord.Detection;
import io.holdfast.chaos.report.RunRecord.Fault;
import io.holdfast.chaos.report.RunRecord.LeaderChange;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether one more fault would let a kind count that has tested nothing so far. The
 * schedule is random, so its faults may all be brief, or all hit followers.
 */
public final class Extensions {
  /** The longest such fault. A supervisor's watchdog may end a server that is paused for longer. */
  public static final long LASTS_MILLIS_MAX = 15_000;

  /** The shortest, and the margin above the time that a fault must outlast. */
  private static final long MARGIN_MILLIS = 2_000;

  private Extensions() {}

  /**
   * How long that fault must last; empty if the kind needs none, or if none would help.
   *
   * @param faults all that the run has made so far
   * @param needsHold whether a fault counts only with a contended hold
   */
  public static Optional<Long> lastsMillis(
      String kind,
      List<Fault> faults,
      List<LeaderChange> leaders,
      Detection detection,
      boolean needsHold) {
    List<Fault> made = faults.stream().filter(it -> it.nemesis().equals(kind)).toList();
    if (made.stream().anyMatch(it -> it.error() != null) || Counting.hadNothingToHit(made)) {
      return Optional.empty();
    }
    List<Fault> counting =
        made.stream().filter(it -> !it.harmless() && (!needsHold || hasHold(it))).toList();
    if (detection.independent() || !Outlasting.KINDS.contains(kind)) {
      return Optional.of(MARGIN_MILLIS).filter(any -> counting.isEmpty());
    }
    Reactions reactions = new Reactions(List.of(), faults, leaders, detection);
    Long statedMillis = detection.failsOverAfterMillis();
    if (statedMillis != null) {
      return Optional.of(Outlasting.leastMillis(statedMillis) + MARGIN_MILLIS)
          .filter(it -> it <= LASTS_MILLIS_MAX)
          .filter(any -> counting.stream().allMatch(it -> reactions.unnoticedWhy(it).isPresent()));
    }
    // Having outlasted the failovers so far is not enough, because a later one may be slower.
    return Optional.of(LASTS_MILLIS_MAX)
        .filter(
            any -> !leaders.isEmpty() && counting.stream().noneMatch(reactions::causedFailover));
  }

  private static boolean hasHold(Fault fault) {
    return fault.exposure() != null && fault.exposure().hold() != null;
  }
}
