package io.holdfast.chaos.judge;

import io.holdfast.chaos.report.RunFolder;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.report.RunRecord.Finding;
import io.holdfast.chaos.report.RunRecord.Judged;
import io.holdfast.checker.history.History;
import java.io.IOException;
import java.util.List;
import java.util.function.UnaryOperator;

/** One check of a stored run. To add one, list it in {@link Assessment}. */
interface Check {
  Result check(StoredRun run) throws IOException;

  /** What a check can read. The record already says which faults count. */
  record StoredRun(
      RunFolder folder,
      RunRecord record,
      History history,
      Subject subject,
      Suspensions suspensions,
      Counting counting,
      Judge judge) {}

  /**
   * @param lacks missing evidence, which keeps the run from being valid
   * @param details adds the check's own figures to the record
   */
  record Result(List<Judged> verdicts, List<String> lacks, UnaryOperator<RunRecord> details) {
    static Result of(List<Judged> verdicts) {
      return new Result(verdicts, List.of(), it -> it);
    }

    static Result lacking(List<String> lacks) {
      return new Result(List.of(), lacks, it -> it);
    }
  }

  /** A verdict on {@code count} items of a file of the run: valid unless there are findings. */
  static Judged verdict(String name, String rule, int count, String file, List<Finding> wrong) {
    List<String> sentences = wrong.stream().map(Finding::text).toList();
    String word = wrong.isEmpty() ? "valid" : "invalid";
    return new Judged(name, rule, true, word, count, file, null, sentences, List.of(), wrong);
  }
}
