package io.holdfast.chaos.judge;

import io.holdfast.chaos.report.RunFolder;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.report.RunRecord.Finding;
import io.holdfast.chaos.report.RunRecord.Judged;
import io.holdfast.checker.history.History;
import io.holdfast.checker.verdict.Conclusion;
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
    return verdict(name, rule, count, file, wrong, sentences);
  }

  /** The same with sentences of the check's own. */
  static Judged verdict(
      String name,
      String rule,
      int count,
      String file,
      List<Finding> wrong,
      List<String> sentences) {
    String word = (wrong.isEmpty() ? Conclusion.VALID : Conclusion.INVALID).word();
    return new Judged(name, rule, true, word, count, file, null, sentences, List.of(), wrong);
  }

  /** The verdict of a check that threw. It says nothing about the service. */
  static Judged failed(String name, String rule, Throwable thrown) {
    return unknown(name, rule, "the check failed with " + thrown);
  }

  static Judged unknown(String name, String rule, String why) {
    return new Judged(
        name, rule, true, Conclusion.UNKNOWN.word(), 0, "history.jsonl", null, List.of(why));
  }
}
