package io.holdfast.chaos.judge;

import io.holdfast.chaos.report.RunRecord.Judged;
import io.holdfast.checker.verdict.Conclusion;
import java.nio.file.Files;
import java.util.List;
import java.util.function.Predicate;

/**
 * Compares a stored run with its record. Evidence that is gone must not improve the verdict: what a
 * check found stands if that check cannot be repeated in full.
 */
final class StoredEvidence {
  private StoredEvidence() {}

  static Check.Result check(Check.StoredRun run) {
    String lack =
        "the history has only %d of the run's %d operations"
            .formatted(run.history().size(), run.record().outcome().operations());
    return Check.Result.lacking(isCutShort(run) ? List.of(lack) : List.of());
  }

  private static boolean isCutShort(Check.StoredRun run) {
    return run.history().size() < run.record().outcome().operations();
  }

  /** Puts the recorded violations back among the new verdicts, where their evidence is missing. */
  static void keepViolations(Check.StoredRun run, List<Judged> verdicts) {
    for (Judged earlier : run.record().judged()) {
      Predicate<Judged> isSameCheck =
          it -> it.workload().equals(earlier.workload()) && it.rule().equals(earlier.rule());
      boolean isRepeated =
          verdicts.stream().anyMatch(it -> it.workload().equals(earlier.workload()))
              && verdicts.stream()
                  .filter(isSameCheck)
                  .noneMatch(it -> it.verdict() == Conclusion.UNKNOWN)
              && !isIncomplete(run, earlier);
      if (isInvalid(earlier)
          && !isRepeated
          && verdicts.stream().filter(isSameCheck).noneMatch(StoredEvidence::isInvalid)) {
        verdicts.removeIf(isSameCheck);
        verdicts.add(earlier);
      }
    }
  }

  private static boolean isIncomplete(Check.StoredRun run, Judged earlier) {
    return earlier.workload().equals(TermLeaders.WORKLOAD)
        ? !Files.exists(run.folder().samples()) || !Files.exists(run.folder().peers())
        : isCutShort(run);
  }

  private static boolean isInvalid(Judged verdict) {
    return verdict.verdict() == Conclusion.INVALID;
  }
}
