package io.holdfast.checker;

import io.holdfast.checker.history.History;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.input.Note;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.report.HtmlReport;
import io.holdfast.checker.report.ReportContext;
import io.holdfast.checker.verdict.Conclusion;
import io.holdfast.checker.verdict.Evidence;
import io.holdfast.checker.verdict.PartitionVerdict;
import io.holdfast.checker.verdict.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Turns a judgement into the pass or failure of a test. */
final class Assertion {
  private final Model<?> model;
  private final Judgement judgement;
  private final History history;
  private final List<String> notes;

  /** The word that heads the report, and the first line of the message. */
  private record Failure(String word, String headline) {}

  Assertion(Model<?> model, Judgement judgement) {
    this.model = model;
    this.judgement = judgement;
    history = judgement.review().history();
    notes = judgement.notes().stream().map(Note::text).toList();
  }

  static Path defaultDirectory() {
    return Stream.of("target", "build")
        .map(Path::of)
        .filter(Files::isDirectory)
        .findFirst()
        .orElse(Path.of(System.getProperty("java.io.tmpdir")));
  }

  void enforce(Path reports) {
    Failure failure = failure();
    if (failure != null) {
      List<String> lines = new ArrayList<>(List.of(failure.headline()));
      lines.addAll(explanation());
      notes.forEach(note -> lines.add("note: " + note));
      lines.add(report(reports, failure));
      throw new AssertionError(String.join("\n  ", lines));
    }
    if (judgement.review().hasUncheckedResults() || judgement.review().warning().isPresent()) {
      notes.forEach(Assertion::warn);
    }
    warnOfFunctionsWithoutAnswer();
  }

  /** Unknown outcomes can explain almost any history, so a call that always throws hides bugs. */
  private void warnOfFunctionsWithoutAnswer() {
    Set<String> settled = new HashSet<>();
    for (Operation it : history.operations()) {
      if (it.outcome() == Outcome.OK || it.outcome() == Outcome.FAIL) {
        settled.add(history.recordedFunction(it.id()));
      }
    }
    for (Operation it : history.operations()) {
      String function = history.recordedFunction(it.id());
      if (it.error() != null && settled.add(function)) {
        warn("no call of " + function + " succeeded; the first threw " + it.error());
      }
    }
  }

  private static void warn(String text) {
    System.err.println("assertLinearizable: warning: " + text);
  }

  private @Nullable Failure failure() {
    if (judgement.ambiguity().isPresent()) {
      return new Failure(
          "ambiguous",
          "the history is ambiguous: "
              + judgement.ambiguity().get()
              + "; state the option with ReadOptions");
    }
    return switch (judgement.verdict().conclusion()) {
      case INVALID -> new Failure("invalid", "the history is not linearizable");
      case UNKNOWN ->
          new Failure(
              "unknown",
              "the check is undecided; record fewer concurrent calls per key, or raise the limits with CheckOptions");
      case VALID ->
          history.operations().stream().anyMatch(it -> it.outcome() == Outcome.OK)
              ? null
              : new Failure(
                  "unchecked",
                  "no call succeeded (" + history.size() + " recorded)" + firstError());
    };
  }

  private String firstError() {
    return history.operations().stream()
        .filter(it -> it.error() != null)
        .findFirst()
        .map(it -> "; " + history.recordedFunction(it.id()) + " threw " + it.error())
        .orElse("");
  }

  /** That of the first key that has the history's verdict. */
  private List<String> explanation() {
    Verdict verdict = judgement.verdict();
    for (PartitionVerdict partition : verdict.partitions()) {
      String key = partition.key().isEmpty() ? "" : "key " + partition.key() + ": ";
      if (partition.evidence() instanceof Evidence.Counterexample why) {
        return Stream.concat(
                Stream.of(key + why.summary()), why.sentences().stream().map(it -> "- " + it))
            .toList();
      }
      if (partition.evidence() instanceof Evidence.Undecided why
          && verdict.conclusion() == Conclusion.UNKNOWN) {
        return List.of(key + why.explanation());
      }
    }
    return List.of();
  }

  private String report(Path directory, Failure failure) {
    List<String> remarks = new ArrayList<>(notes);
    if (!failure.word().equals(judgement.verdict().conclusion().word())) {
      remarks.add(0, failure.headline());
    }
    ReportContext context =
        new ReportContext(
            "Recorded calls",
            "",
            List.of(ReportContext.version(), ReportContext.machine()),
            remarks,
            failure.word());
    Path file = directory.resolve("linearizability-" + UUID.randomUUID() + ".html");
    try {
      if (!Files.isDirectory(directory)) {
        Files.createDirectories(directory);
      }
      HtmlReport.write(file, history, judgement.verdict(), model, context);
      return "report: " + file.toAbsolutePath();
    } catch (IOException e) {
      return "the report cannot be written: " + e;
    }
  }
}
