package io.holdfast.chaos.judge;

import io.holdfast.chaos.report.RunFact;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.report.RunRecord.Judged;
import io.holdfast.chaos.report.TwoHolders;
import io.holdfast.checker.verdict.Conclusion;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Combines single verdicts into one. */
final class Verdicts {
  private Verdicts() {}

  /**
   * The record with its conclusion. Violations are the first reasons, since the others may follow
   * from them, and those with two holders come first.
   *
   * @param lacks why the run proves too little to be valid
   * @param doubt why its violations prove nothing
   */
  static RunRecord concluded(
      RunRecord draft, List<Judged> judged, List<String> lacks, Optional<String> doubt) {
    Conclusion conclusion = draft.problems().isEmpty() ? Conclusion.VALID : Conclusion.INVALID;
    List<String> reasons = new ArrayList<>();
    // What a run lacks after an early stop follows from that stop.
    Optional<String> stopped = RunFact.STOPPED.in(draft);
    for (Judged verdict :
        judged.stream().sorted(Comparator.comparing(it -> !TwoHolders.areIn(it))).toList()) {
      conclusion = conclusion.and(verdict.verdict());
      if (stopped.isEmpty() || verdict.verdict() == Conclusion.INVALID) {
        reason(verdict).ifPresent(reasons::add);
      }
    }
    reasons.addAll(draft.problems());
    reasons.addAll(stopped.map(List::of).orElse(lacks));
    conclusion =
        lacks.isEmpty() && stopped.isEmpty() ? conclusion : conclusion.and(Conclusion.UNKNOWN);
    if (conclusion == Conclusion.INVALID && doubt.isPresent()) {
      conclusion = Conclusion.UNKNOWN;
      reasons.add(0, doubt.get());
    }
    return draft.concluded(conclusion.word(), reasons, judged);
  }

  /** Why this verdict makes the run not valid; empty if it does not. */
  private static Optional<String> reason(Judged verdict) {
    if (verdict.verdict() == Conclusion.VALID) {
      return Optional.empty();
    }
    String first = verdict.sentences().isEmpty() ? "" : ": " + verdict.sentences().get(0);
    String known =
        verdict.mustHold() || verdict.verdict() != Conclusion.INVALID
            ? ""
            : " This is expected: the workload does not check the fencing token.";
    return Optional.of(
        "%s is %s (%s)%s%s"
            .formatted(verdict.workload(), verdict.conclusion(), verdict.rule(), first, known));
  }
}
