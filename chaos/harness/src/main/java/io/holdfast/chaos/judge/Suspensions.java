package io.holdfast.chaos.judge;

import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.history.Suspension;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.report.RunRecord.Finding;
import io.holdfast.chaos.report.RunRecord.Judged;
import io.holdfast.chaos.report.RunRecord.Violation;
import io.holdfast.checker.history.History;
import io.holdfast.checker.verdict.Conclusion;
import io.holdfast.pages.Html;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides which violations a {@link Suspension} of the harness's machine can explain.
 *
 * <p>Any suspension can make a service miss a deadline. One during which the run's clock stopped
 * also falsifies the history, in which a lease then seems to end early. None explains a wrong
 * token, two leaders of one term, or replicas that differ.
 */
public final class Suspensions {
  /** The mark in the history of a run whose replicas differed. */
  public static final String CONFLICT_MARK = "states-differ";

  /** The usual timeout for a recovery, which is the longest wait of a check. */
  private static final long AFTERMATH_MILLIS = 120_000;

  private final List<Suspension> all;
  private final Set<Capability> capabilities;
  private final boolean hasConflict;

  Suspensions(History history, Set<Capability> capabilities) {
    this.all = Suspension.in(history);
    this.capabilities = capabilities;
    this.hasConflict = history.marks().stream().anyMatch(it -> it.function().equals(CONFLICT_MARK));
  }

  boolean isAnyDuring(Span time) {
    return all.stream().anyMatch(it -> it.overlaps(time.fromMillis(), time.toMillis()));
  }

  /** Why the violations of an invalid run prove nothing; empty if any of them counts. */
  Optional<String> doubt(RunRecord run, List<Judged> verdicts) {
    var invalid = verdicts.stream().filter(it -> it.verdict() == Conclusion.INVALID).toList();
    if (all.isEmpty()
        || hasConflict
        || !run.findings().stream().allMatch(this::explains)
        || !invalid.stream().allMatch(this::explains)) {
      return Optional.empty();
    }
    return Optional.of(
        "the harness's machine was suspended at "
            + all.stream().map(it -> Html.time(it.fromMillis())).collect(Collectors.joining(", "))
            + ", which can cause the violations that followed; repeat the run");
  }

  boolean explains(Finding finding) {
    return all.stream().anyMatch(it -> precedes(it, finding));
  }

  private boolean explains(Judged verdict) {
    if (!verdict.violations().isEmpty()) {
      return verdict.violations().stream().allMatch(it -> explains(verdict.rule(), it));
    }
    return !verdict.workload().equals(TermLeaders.WORKLOAD)
        && !verdict.findings().isEmpty()
        && verdict.findings().stream().allMatch(this::explains);
  }

  private boolean explains(String model, Violation violation) {
    return !Promise.brokenBy(model, violation.title(), capabilities).contains(Promise.TOKENS)
        && all.stream().anyMatch(it -> it.stoppedClock() && precedes(it, violation.finding()));
  }

  private static boolean precedes(Suspension suspension, Finding finding) {
    return suspension.overlaps(finding.atMillis() - AFTERMATH_MILLIS, finding.atMillis());
  }
}
