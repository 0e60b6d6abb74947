package io.holdfast.chaos.run;

import io.holdfast.chaos.hold.SceneEvidence;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.report.RunRecord.Fault;
import io.holdfast.chaos.report.RunRecord.LeaderChange;
import io.holdfast.checker.history.History;
import java.util.List;
import java.util.Optional;

/**
 * Applies the rule that only a scene tests reads under a kind of fault that may have changed the
 * leader. A run of an earlier version had no scenes, and keeps its cells.
 */
final class SceneTrials {
  static final String NOT_PINNED = "the driver cannot stay at one peer";

  private static final long NANOS_PER_MILLI = 1_000_000;

  /** A brief fault may have ended before the first request of its scene is sent. */
  private static final long LATE_MILLIS_MAX = 250;

  private final RunRecord run;
  private final SceneEvidence evidence;

  SceneTrials(History history, RunRecord run) {
    this.run = run;
    this.evidence = new SceneEvidence(history);
  }

  /** Whether reads under faults of this kind need a scene. */
  boolean isNeeded(String nemesis) {
    return run.fact(RunRecord.SCENES).isPresent()
        && run.faults().stream().anyMatch(it -> it.nemesis().equals(nemesis) && mayDepose(it));
  }

  /** The locks that a scene has read at a change of leader under this fault. */
  Optional<List<String>> readLocks(Fault fault) {
    return evidence
        .readLocks(
            fault.startMillis() * NANOS_PER_MILLI,
            (fault.stopMillis() + LATE_MILLIS_MAX) * NANOS_PER_MILLI)
        .filter(locks -> mayDepose(fault));
  }

  /** Why there are no such locks. */
  String whyNot() {
    return "no reads were aimed at a change of leader"
        + run.fact(RunRecord.SCENES)
            .filter(it -> it.endsWith(NOT_PINNED))
            .map(it -> ": " + NOT_PINNED)
            .orElse("");
  }

  /** Whether a leader was elected before the next fault, or the run knows no leaders. */
  private boolean mayDepose(Fault fault) {
    long until =
        run.faults().stream()
            .mapToLong(Fault::startMillis)
            .filter(start -> start >= fault.stopMillis() && start > fault.startMillis())
            .min()
            .orElse(Long.MAX_VALUE);
    List<LeaderChange> changes = run.outcome().leaderChanges();
    return changes.isEmpty()
        || changes.stream()
            .anyMatch(it -> it.atMillis() >= fault.startMillis() && it.atMillis() <= until);
  }
}
