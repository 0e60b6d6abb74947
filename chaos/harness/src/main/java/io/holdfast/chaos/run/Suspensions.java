package io.holdfast.chaos.run;

import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.report.RunRecord.Finding;
import io.holdfast.chaos.report.RunRecord.Judged;
import io.holdfast.chaos.run.HealthyLog.Span;
import io.holdfast.checker.history.History;
import io.holdfast.pages.Html;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The times at which the harness's machine was suspended, and the violations that they can explain.
 *
 * <p>Any suspension can make a service miss a deadline. One during which the run's clock stopped
 * also falsifies the history, in which a lease then seems to end early.
 */
final class Suspensions {
  /** The marks at the end of a suspension. Their value is its beginning, in ms of the run. */
  static final String CLOCK_STOPPED = "machine-suspended";

  static final String CLOCK_RAN = "machine-paused";

  /** The usual timeout for a recovery, which is the longest wait of a check. */
  private static final long AFTERMATH_MILLIS = 120_000;

  private record Suspension(Span time, boolean stoppedClock) {
    boolean precedes(Finding finding) {
      return time.fromMillis() <= finding.atMillis()
          && finding.atMillis() <= time.toMillis() + AFTERMATH_MILLIS;
    }
  }

  private final List<Suspension> all;

  Suspensions(History history) {
    this.all =
        history.marks().stream()
            .filter(it -> List.of(CLOCK_STOPPED, CLOCK_RAN).contains(it.function()))
            .map(
                it ->
                    new Suspension(
                        new Span(Long.parseLong(it.detail()), it.timeNanos() / 1_000_000),
                        it.function().equals(CLOCK_STOPPED)))
            .toList();
  }

  boolean isAnyDuring(Span time) {
    return all.stream().anyMatch(it -> it.time().overlaps(time));
  }

  /** Why the violations of an invalid run prove nothing; empty if any of them counts. */
  Optional<String> doubt(RunRecord run, List<Judged> invalid) {
    if (all.isEmpty()
        || !run.findings().stream().allMatch(this::explains)
        || !invalid.stream().allMatch(this::explains)) {
      return Optional.empty();
    }
    return Optional.of(
        "the harness's machine was suspended at "
            + all.stream()
                .map(it -> Html.time(it.time().fromMillis()))
                .collect(Collectors.joining(", "))
            + ", which can cause the violations that followed; repeat the run");
  }

  private boolean explains(Finding finding) {
    return all.stream().anyMatch(it -> it.precedes(finding));
  }

  private boolean explains(Judged verdict) {
    if (verdict.violations().isEmpty()) {
      return !verdict.findings().isEmpty() && verdict.findings().stream().allMatch(this::explains);
    }
    return verdict.violations().stream()
        .map(RunRecord.Violation::finding)
        .allMatch(found -> all.stream().anyMatch(it -> it.stoppedClock() && it.precedes(found)));
  }
}
