package io.holdfast.checker;

import io.holdfast.checker.explain.Narrator;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.input.Note;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Models;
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
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Turns a judgement into the pass or failure of a test. */
final class Assertion {
  private static final int OVERLAPPING_MAX = 5;
  private static final String IN_JAVA =
      ". In Java, options are ReadOptions, as in withResult(operation, meaning), and models are Models.named(name)";

  private final Model<?> model;
  private final Judgement judgement;
  private final History history;
  private final History recorded;
  private final Exposure exposure;
  private final List<String> notes;

  /** The word that heads the report, and the first line of the message. */
  private record Failure(String word, String headline) {}

  Assertion(Model<?> model, Judgement judgement, History recorded, Exposure exposure) {
    this.recorded = recorded;
    this.exposure = exposure;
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

  /** Throws unless the history is valid, and the test has shown enough. */
  void enforce(Path reports, boolean needsOverlap) {
    Failure failure = failure();
    if (failure != null) {
      List<String> lines = new ArrayList<>();
      Futures.advice(recorded).ifPresent(lines::add);
      if (!Models.isBuiltIn(model)) {
        ChangedValues.advice(recorded).ifPresent(lines::add);
      }
      lines.add(failure.headline());
      lines.addAll(explanation());
      notes.stream()
          .filter(note -> !failure.headline().contains(note))
          .forEach(note -> lines.add("note: " + note));
      throw failed(lines, reports, failure);
    }
    List<String> gaps = exposure.gaps(needsOverlap, id -> model.isRelevant(history.operation(id)));
    if (!gaps.isEmpty()) {
      String headline = "the test has shown too little: " + exposure.summary();
      gaps.add(0, headline);
      throw failed(gaps, reports, new Failure("unchecked", headline));
    }
    System.out.println("assertLinearizable: passed with " + exposure.summary());
  }

  private AssertionError failed(List<String> lines, Path reports, Failure failure) {
    return new AssertionError(String.join("\n  ", lines) + "\n  " + report(reports, failure));
  }

  private @Nullable Failure failure() {
    if (judgement.ambiguity().isPresent()) {
      return new Failure(
          "ambiguous", "the history is ambiguous: " + judgement.ambiguity().get() + IN_JAVA);
    }
    return switch (judgement.verdict().conclusion()) {
      case INVALID ->
          new Failure(
              "invalid",
              judgement.verdict().partitions().stream().anyMatch(Assertion::blamesModel)
                  ? "the model is faulty"
                  : "the history is not linearizable");
      case UNKNOWN ->
          new Failure(
              "unknown",
              "the check is undecided; record fewer concurrent calls per key, or raise the limits with CheckOptions");
      case VALID ->
          history.operations().stream().anyMatch(it -> it.outcome() == Outcome.OK)
              ? judgement
                  .objection()
                  .map(
                      why -> new Failure("unchecked", "the history is unchecked: " + why + IN_JAVA))
                  .orElse(null)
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

  private static boolean blamesModel(PartitionVerdict partition) {
    return partition.evidence() instanceof Evidence.Counterexample why && why.blamesModel();
  }

  /** That of the first key that blames the model, or else has the history's verdict. */
  private List<String> explanation() {
    Verdict verdict = judgement.verdict();
    List<PartitionVerdict> partitions = new ArrayList<>(verdict.partitions());
    partitions.sort(Comparator.comparing(it -> !blamesModel(it)));
    for (PartitionVerdict partition : partitions) {
      String key = partition.key().isEmpty() ? "" : "key " + partition.key() + ": ";
      if (partition.evidence() instanceof Evidence.Counterexample why) {
        List<String> lines = new ArrayList<>(List.of(key + why.summary()));
        why.sentences().forEach(it -> lines.add("- " + it));
        lines.addAll(overlapping(why));
        return lines;
      }
      if (partition.evidence() instanceof Evidence.Undecided why
          && verdict.conclusion() == Conclusion.UNKNOWN) {
        return List.of(key + why.explanation() + " The history has " + exposure.summary() + ".");
      }
    }
    return List.of();
  }

  /** The call that has raced with the accused one need not be part of the contradiction. */
  private List<String> overlapping(Evidence.Counterexample why) {
    int accused = why.accused();
    List<Integer> others =
        IntStream.range(0, history.size())
            .filter(id -> id != accused && history.outcome(id) != Outcome.NOT_DONE)
            .filter(
                id -> !model.isPartitionedByKey() || history.keyId(id) == history.keyId(accused))
            .filter(id -> history.invokedAt(id) < history.returnedAt(accused))
            .filter(id -> history.invokedAt(accused) < history.returnedAt(id))
            .boxed()
            .sorted(
                Comparator.<Integer, Boolean>comparing(id -> history.outcome(id) == Outcome.UNKNOWN)
                    .thenComparing(Comparator.reverseOrder()))
            .toList();
    if (others.isEmpty()) {
      return List.of("no other call overlaps the impossible one");
    }
    Narrator narrator =
        new Narrator(judgement.review().formOf(model), history).about(why.contradicting());
    List<String> lines = new ArrayList<>(List.of("calls that overlap the impossible one:"));
    others.stream()
        .limit(OVERLAPPING_MAX)
        .sorted()
        .forEach(id -> lines.add("- " + narrator.full(id)));
    if (others.size() > OVERLAPPING_MAX) {
      lines.add("- and " + (others.size() - OVERLAPPING_MAX) + " more");
    }
    return lines;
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
