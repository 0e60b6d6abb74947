package io.holdfast.chaos.report;

import io.holdfast.chaos.report.RunRecord.Call;
import io.holdfast.chaos.report.RunRecord.Finding;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Recovers values that the records of earlier versions have only in sentences. */
final class EarlierRecords {
  private static final Pattern TIME =
      Pattern.compile("\\b(?:[Aa]t|[Ff]rom) (\\d{1,12}(?:\\.\\d+)?) (ms|s)\\b");

  private EarlierRecords() {}

  /** Each problem begins with the name of its check. */
  static List<Finding> findings(@Nullable List<String> problems) {
    return problems == null
        ? List.of()
        : problems.stream().map(it -> Finding.ofSentence(it.split(":", 2)[0], it)).toList();
  }

  /** Only a token regression had a decisive pair: its last two operations. */
  static List<Call> decisive(String title, List<Call> operations) {
    return title.equals("token regression")
        ? operations.subList(Math.max(0, operations.size() - 2), operations.size())
        : List.of();
  }

  /** The first time that a sentence names; -1 if it names none. */
  static long millisIn(String sentence) {
    Matcher time = TIME.matcher(sentence);
    return time.find()
        ? Math.round(Double.parseDouble(time.group(1)) * (time.group(2).equals("s") ? 1000 : 1))
        : -1;
  }
}
