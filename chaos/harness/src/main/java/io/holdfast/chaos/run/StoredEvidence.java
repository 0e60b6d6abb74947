package io.holdfast.chaos.run;

import io.holdfast.chaos.report.RunFolder;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.report.RunRecord.Judged;
import io.holdfast.checker.history.History;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Compares a stored run with its record. Evidence that is gone must not improve the verdict: what a
 * check found stands if that check cannot be repeated in full.
 *
 * @param record has no verdicts yet if the run is new
 */
record StoredEvidence(RunFolder folder, RunRecord record, History history) {
  /** Why the files allow no valid verdict; empty if they do. */
  Optional<String> lack() {
    return isCutShort()
        ? Optional.of(
            "the history has only %d of the run's %d operations"
                .formatted(history.size(), record.outcome().operations()))
        : Optional.empty();
  }

  private boolean isCutShort() {
    return history.size() < record.outcome().operations();
  }

  /** Puts the recorded violations back among the new verdicts, where their evidence is missing. */
  void keepViolations(List<Judged> verdicts) {
    for (Judged earlier : record.judged()) {
      Predicate<Judged> isSameCheck =
          it -> it.workload().equals(earlier.workload()) && it.rule().equals(earlier.rule());
      boolean isRepeated =
          verdicts.stream().anyMatch(it -> it.workload().equals(earlier.workload()))
              && !isIncomplete(earlier);
      if (isInvalid(earlier)
          && !isRepeated
          && verdicts.stream().filter(isSameCheck).noneMatch(StoredEvidence::isInvalid)) {
        verdicts.removeIf(isSameCheck);
        verdicts.add(earlier);
      }
    }
  }

  private boolean isIncomplete(Judged earlier) {
    return earlier.workload().equals(TermLeaders.WORKLOAD)
        ? !Files.exists(folder.samples()) || !Files.exists(folder.peers())
        : isCutShort();
  }

  private static boolean isInvalid(Judged verdict) {
    return verdict.conclusion().equals("invalid");
  }
}
