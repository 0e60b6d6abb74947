package io.holdfast.checker.cli;

import io.holdfast.checker.input.Note;
import io.holdfast.checker.verdict.Conclusion;
import io.holdfast.checker.verdict.Evidence.Counterexample;
import io.holdfast.checker.verdict.Evidence.Undecided;
import io.holdfast.checker.verdict.Evidence.Unexplained;
import io.holdfast.checker.verdict.PartitionVerdict;
import io.holdfast.checker.verdict.Verdict;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Puts verdicts into words for people. */
final class TextOutput {
  private static final Pattern INVISIBLE =
      Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}&&[^\\n]]");
  private static final int SHOWN_MAX = 10;

  private TextOutput() {}

  /** The verdict, its reasons and what it rests on, in whole lines. */
  static String of(Checked checked) {
    Verdict verdict = checked.verdict();
    Checked.Basis basis = checked.basis();
    boolean read = !basis.format().isEmpty();
    List<String> lines = new ArrayList<>();
    String figures =
        ": %s, %s, read in %s, checked in %s"
            .formatted(
                counted(basis.counts().all(), "operation"),
                counted(verdict.partitions().size(), "key"),
                millis(checked.reading().toNanos()),
                millis(verdict.elapsed().toNanos()));
    if (checked.ambiguity().isEmpty()) {
      lines.add("%-7s  %s%s".formatted(checked.word(), checked.file(), read ? figures : ""));
    } else {
      lines.add("ambiguous  " + checked.file() + ": " + checked.ambiguity());
      lines.add(
          "  under the "
              + (verdict.conclusion() == Conclusion.UNKNOWN ? "undecided" : "second")
              + " reading"
              + figures);
    }
    verdict.partitions().stream()
        .filter(partition -> partition.conclusion() != Conclusion.VALID)
        // Keys that were abandoned after an invalid one must not crowd it out.
        .sorted(Comparator.comparing(one -> one.conclusion() != Conclusion.INVALID))
        .limit(SHOWN_MAX)
        .forEach(partition -> explain(partition, lines));
    if (read) {
      lines.add(
          "  format %s, model %s; operations: %s"
              .formatted(basis.format(), verdict.model(), basis.counts().text()));
    }
    for (Note note : basis.notes()) {
      lines.add("  note: " + note.text());
    }
    lines.replaceAll(TextOutput::masked);
    return String.join(System.lineSeparator(), lines) + System.lineSeparator();
  }

  /**
   * Escapes the characters with which a name in a history could control the terminal or reorder a
   * line.
   */
  static String masked(String line) {
    return INVISIBLE
        .matcher(line)
        .replaceAll(found -> "<U+%04X>".formatted(found.group().codePointAt(0)));
  }

  /** Why the history is not valid, in one line. */
  static String reason(Verdict verdict) {
    for (PartitionVerdict partition : verdict.partitions()) {
      List<String> lines = new ArrayList<>();
      explain(partition, lines);
      if (partition.conclusion() == verdict.conclusion() && !lines.isEmpty()) {
        return lines.get(0).strip();
      }
    }
    return verdict.conclusion().word();
  }

  private static void explain(PartitionVerdict partition, List<String> lines) {
    String key = partition.key().isEmpty() ? "" : "key " + partition.key() + ": ";
    if (partition.evidence() instanceof Undecided undecided) {
      lines.add("  " + key + "unknown: " + undecided.explanation());
    } else if (partition.evidence() instanceof Counterexample why) {
      lines.add("  " + key + why.violation().title());
      lines.add("    " + why.summary());
      for (String sentence : why.sentences()) {
        lines.add("    - " + sentence);
      }
      if (!why.minimalProven()) {
        lines.add("    A shorter explanation may exist; the search for it timed out.");
      }
    } else if (partition.evidence() instanceof Unexplained && !key.isEmpty()) {
      lines.add("  " + key + "invalid");
    }
  }

  private static String counted(int count, String what) {
    return String.format(Locale.ROOT, "%,d %s%s", count, what, count == 1 ? "" : "s");
  }

  private static String millis(long nanos) {
    return String.format(Locale.ROOT, nanos < 1e7 ? "%.2f ms" : "%.0f ms", nanos / 1e6);
  }
}
