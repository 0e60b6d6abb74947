package io.holdfast.chaos.judge;

import io.holdfast.chaos.clients.ExistingCluster;
import io.holdfast.chaos.hold.SceneEvidence;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.report.RunRecord.Fault;
import io.holdfast.checker.history.History;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Applies the rule that only a scene tests reads under a kind of fault that may have changed the
 * leader. A run of an earlier version had no scenes, and keeps its cells.
 */
final class SceneTrials {

  private static final long NANOS_PER_MILLI = 1_000_000;

  /** A brief fault may have ended before the first request of its scene is sent. */
  private static final long LATE_MILLIS_MAX = 250;

  private final RunRecord run;
  private final SceneEvidence answered;
  private final SceneEvidence unanswered;

  SceneTrials(History history, RunRecord run) {
    this.run = run;
    this.answered = new SceneEvidence(history);
    this.unanswered = SceneEvidence.ofUnanswered(history);
  }

  /** Whether reads under faults of this kind need a scene. An existing cluster gets no fault. */
  boolean isNeeded(String nemesis) {
    return run.setup().scenes()
        && !run.settings().on().equals(ExistingCluster.ON)
        && ofKind(nemesis).anyMatch(this::mayDepose);
  }

  private Stream<Fault> ofKind(String nemesis) {
    return run.faults().stream().filter(it -> it.nemesis().equals(nemesis));
  }

  /**
   * The locks that a scene has read at a change of leader under this fault. If a successor took
   * over during any fault of its kind, the old leader must have been asked during this one.
   */
  Optional<List<String>> readLocks(Fault fault) {
    return readLocks(answered, fault);
  }

  private Optional<List<String>> readLocks(SceneEvidence evidence, Fault fault) {
    long toNanos = (fault.stopMillis() + LATE_MILLIS_MAX) * NANOS_PER_MILLI;
    boolean hasSuccessors =
        ofKind(fault.nemesis()).anyMatch(it -> hasElection(it.startMillis(), it.stopMillis()));
    return evidence
        .readLocks(
            fault.startMillis() * NANOS_PER_MILLI,
            toNanos,
            hasSuccessors ? toNanos : Long.MAX_VALUE)
        .filter(locks -> mayDepose(fault));
  }

  /** Why there are no such locks. */
  String whyNot(String nemesis) {
    if (ofKind(nemesis).anyMatch(it -> readLocks(unanswered, it).isPresent())) {
      return "the old leader or another peer did not answer while the successor's first lock was held";
    }
    String why = run.setup().noScenesWhy();
    return "no scene was played during a change of leader" + (why == null ? "" : ": " + why);
  }

  /** Whether a leader was elected before the next fault, or the run knows no leaders. */
  private boolean mayDepose(Fault fault) {
    long until =
        run.faults().stream()
            .mapToLong(Fault::startMillis)
            .filter(start -> start >= fault.stopMillis() && start > fault.startMillis())
            .min()
            .orElse(Long.MAX_VALUE);
    return run.outcome().leaderChanges().isEmpty() || hasElection(fault.startMillis(), until);
  }

  private boolean hasElection(long fromMillis, long toMillis) {
    return run.outcome().leaderChanges().stream()
        .anyMatch(it -> fromMillis <= it.atMillis() && it.atMillis() <= toMillis);
  }
}
