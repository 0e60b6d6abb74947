package io.holdfast.checker.cli;

import io.holdfast.checker.history.Values;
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
import java.util.regex.Pattern;

/** Puts verdicts into words for people. */
final class TextOutput {
  private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");
  private static final int SHOWN_MAX = 10;
  private static final int FILE_COLUMN = 9;

  private TextOutput() {}

  /** The verdict, its reasons and what it rests on, in whole lines. */
  static String of(Checked checked) {
    Verdict verdict = checked.verdict();
    Checked.Basis basis = checked.basis();
    boolean read = !basis.format().isEmpty();
    List<String> lines = new ArrayList<>();
    String figures =
        ": "
            + counted(basis.counts().all(), "operation")
            + ", "
            + counted(verdict.partitions().size(), "key")
            + ", read in "
            + millis(checked.reading().toNanos())
            + ", checked in "
            + millis(verdict.elapsed().toNanos());
    if (checked.ambiguity().isEmpty()) {
      String gap = " ".repeat(Math.max(2, FILE_COLUMN - checked.word().length()));
      lines.add(checked.word() + gap + checked.file() + (read ? figures : ""));
    } else {
      lines.add(checked.word() + "  " + checked.file() + ": " + checked.ambiguity());
      lines.add("  as declared" + figures);
    }
    verdict.partitions().stream()
        .filter(partition -> partition.conclusion() != Conclusion.VALID)
        // Keys that were abandoned after an invalid one must not crowd it out.
        .sorted(Comparator.comparing(one -> one.conclusion() != Conclusion.INVALID))
        .limit(SHOWN_MAX)
        .forEach(partition -> explain(partition, lines));
    if (read) {
      lines.add(
          "  format "
              + basis.format()
              + ", model "
              + verdict.model()
              + "; operations: "
              + basis.counts().text());
    }
    for (Note note : basis.notes()) {
      if (!note.text().equals(checked.ambiguity())) {
        lines.add(
            (note.kind() == Note.Kind.UNCHECKED ? "  not checked: " : "  note: ") + note.text());
      }
    }
    lines.replaceAll(TextOutput::masked);
    return String.join(System.lineSeparator(), lines) + System.lineSeparator();
  }

  /**
   * Escapes the characters with which a name in a history could control the terminal or reorder a
   * line.
   */
  static String masked(String line) {
    for (int i = 0; i < line.length(); i++) {
      char one = line.charAt(i);
      if (one < ' ' || one > '~') {
        return INVISIBLE
            .matcher(line)
            .replaceAll(found -> "<U+%04X>".formatted(found.group().codePointAt(0)));
      }
    }
    return line;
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
        lines.add("    A shorter explanation may exist; the search for it did not finish.");
      }
    } else if (partition.evidence() instanceof Unexplained && !key.isEmpty()) {
      lines.add("  " + key + "invalid");
    }
  }

  private static String counted(int count, String what) {
    return Values.grouped(count) + " " + what + (count == 1 ? "" : "s");
  }

  /** Without {@code BigDecimal}, whose first use takes longer than a small check. */
  private static String millis(long nanos) {
    if (nanos >= 10_000_000) {
      return (nanos + 500_000) / 1_000_000 + " ms";
    }
    long hundredths = (nanos + 5_000) / 10_000;
    return hundredths / 100 + "." + hundredths / 10 % 10 + hundredths % 10 + " ms";
  }
}
