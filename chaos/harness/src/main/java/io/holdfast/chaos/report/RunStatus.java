package io.holdfast.chaos.report;

import io.holdfast.chaos.report.RunRecord.Judged;
import io.holdfast.checker.verdict.Conclusion;
import java.util.List;
import java.util.Optional;

/**
 * The verdict of a run as the terminal, the exit code and all pages present it.
 *
 * @param conclusion valid, invalid or unknown; it alone decides the exit code
 * @param label the conclusion and its qualification, such as "invalid: planted bug L15 caught"
 * @param style class of the style sheet: the conclusion, {@code expected} or {@code missed}
 * @param explanation of the qualification; empty if there is none
 */
public record RunStatus(String conclusion, String label, String style, String explanation) {
  /** The status of a run. */
  public static RunStatus of(RunRecord record) {
    String word = record.conclusion();
    Optional<String> bug = Optional.ofNullable(record.setup().options().get("--bug"));
    if (bug.isPresent()) {
      return planted(record, "planted bug " + bug.get());
    }
    if (record.verdict() == Conclusion.INVALID && onlyExpectedFailures(record)) {
      return new RunStatus(
          word,
          "invalid as expected",
          "expected",
          "The workload ignores the fencing token on purpose, and the check detected the"
              + " resulting lost update.");
    }
    if (record.verdict() == Conclusion.VALID
        && record.judged().stream().anyMatch(it -> !it.mustHold())) {
      return new RunStatus(
          word,
          "valid: expected anomaly not observed",
          "missed",
          "The workload ignores the fencing token on purpose, but this run lost no update.");
    }
    return new RunStatus(word, word, word, "");
  }

  private static RunStatus planted(RunRecord record, String bug) {
    String word = record.conclusion();
    String planted = "The peers ran with " + bug + ", so this run says nothing about the product. ";
    boolean caught =
        !record.problems().isEmpty()
            || record.judged().stream()
                .anyMatch(it -> it.mustHold() && it.verdict() == Conclusion.INVALID);
    if (caught) {
      return new RunStatus(
          word, word + ": " + bug + " caught", "expected", planted + "The checks detected it.");
    }
    return new RunStatus(
        word,
        word + ": " + bug + " missed",
        "missed",
        planted + "No check detected it; try other workloads or faults, or a longer run.");
  }

  private static boolean onlyExpectedFailures(RunRecord record) {
    List<Judged> judged = record.judged();
    long expected =
        judged.stream().filter(it -> !it.mustHold() && it.verdict() == Conclusion.INVALID).count();
    // Each of them is one reason.
    return expected > 0
        && record.reasons().size() <= expected
        && judged.stream().allMatch(it -> !it.mustHold() || it.verdict() == Conclusion.VALID);
  }

  /** 0 for valid, 1 for invalid, 3 for unknown. */
  public static int exitCode(String conclusion) {
    return switch (conclusion) {
      case "valid" -> 0;
      case "invalid" -> 1;
      default -> 3;
    };
  }
}
