package io.holdfast.checker.cli;

import io.holdfast.checker.CheckOptions;
import io.holdfast.checker.Judgement;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.input.HistoryReader;
import io.holdfast.checker.input.InputException;
import io.holdfast.checker.input.Note;
import io.holdfast.checker.input.ReadOptions;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Models;
import io.holdfast.checker.report.HtmlReport;
import io.holdfast.checker.report.ReportContext;
import io.holdfast.checker.verdict.Conclusion;
import io.holdfast.checker.verdict.Evidence;
import io.holdfast.checker.verdict.Method;
import io.holdfast.checker.verdict.PartitionVerdict;
import io.holdfast.checker.verdict.Verdict;
import io.holdfast.pages.ShellQuotes;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** {@code holdfast check}: judges recorded histories and explains the verdicts. */
public final class CheckCommand {
  private static final int VALID = 0;
  private static final int INVALID = 1;
  private static final int ERROR = 2;
  private static final int UNKNOWN = 3;

  private static final String STANDARD_INPUT = "-";

  private final InputStream in;
  private final PrintStream out;
  private final PrintStream err;
  private final List<Checked> checked = new ArrayList<>();
  private final List<Failure> failures = new ArrayList<>();

  /** The runs that were found in a directory and have no operations. */
  private final List<Failure> skipped = new ArrayList<>();

  private final Set<Path> runs = new HashSet<>();

  /** With {@code --join}, the files of the one history. */
  private List<Path> joined = List.of();

  /** How many of the named files have only one client. */
  private int filesOfOneClient;

  private Arguments arguments = new Arguments();
  private CheckOptions options = CheckOptions.defaults();
  private List<String> command = List.of();

  /** A file that could not be judged or written, and why. */
  record Failure(String file, String message) {}

  CheckCommand(InputStream in, PrintStream out, PrintStream err) {
    this.in = in;
    this.out = out;
    this.err = err;
  }

  /** Runs the command and exits with its code. */
  public static void main(String[] words) {
    // An uncaught throwable would make the JVM exit with 1, which means invalid.
    int code = ERROR;
    try {
      code = new CheckCommand(System.in, System.out, System.err).run(words);
    } catch (RuntimeException | Error e) {
      System.err.println("holdfast check: " + unexpected(e));
    } finally {
      System.out.flush();
      System.exit(code);
    }
  }

  /** Runs the command; the exit code. */
  int run(String... words) {
    try {
      arguments = Arguments.parse(words);
      options = arguments.checkOptions();
    } catch (CommandLine.ParameterException | IllegalArgumentException e) {
      err.println("holdfast check: " + e.getMessage());
      err.println("Run holdfast check --help for the options.");
      return ERROR;
    }
    if (arguments.help) {
      out.print(Arguments.usage());
      return VALID;
    }
    command = List.of(words);
    List<Path> files = new ArrayList<>();
    for (Path path : arguments.paths) {
      try {
        List<Path> found = isStandardInput(path) ? List.of(path) : HistoryFiles.of(path);
        files.addAll(found);
        found.stream().filter(file -> !file.equals(path)).forEach(runs::add);
      } catch (InputException e) {
        fail(path, String.valueOf(e.getMessage()));
      }
    }
    List<Path> histories = files;
    if (arguments.join && files.size() + failures.size() > 1) {
      // A part of a run has no verdict.
      joined = files;
      histories = failures.isEmpty() ? files.subList(0, 1) : List.of();
      runs.clear();
    }
    List<Path> reports =
        arguments.report == null ? List.of() : ReportNames.of(arguments.report, histories, runs);
    if (wouldOverwrite("--report", arguments.report, files)
        || reports.stream().anyMatch(report -> wouldOverwrite("--report", report, files))
        || wouldOverwrite("--junit", arguments.junit, files)) {
      return ERROR;
    }
    for (int i = 0; i < histories.size(); i++) {
      checkGuarded(histories.get(i), reports.isEmpty() ? null : reports.get(i));
    }
    if (histories.size() > 1 && filesOfOneClient == histories.size() && !arguments.notJoined) {
      fail(
          histories.get(0),
          "each file has only one client, so no operations of different clients were compared; pass --join if they are the clients of one run, or --no-join if not");
    }
    return finish();
  }

  private boolean wouldOverwrite(String option, @Nullable Path output, List<Path> files) {
    Optional<String> objection =
        output == null ? Optional.empty() : OutputFiles.objection(option, output, files);
    objection.ifPresent(text -> err.println("holdfast check: " + text));
    return objection.isPresent();
  }

  /** Whatever goes wrong with one file, the others are still judged. */
  private void checkGuarded(Path file, @Nullable Path report) {
    int before = checked.size();
    try {
      checkFile(file, report);
    } catch (InputException e) {
      if (e.isWithoutOperations() && runs.contains(file)) {
        skipOrReplace(file, report);
      } else {
        fail(file, String.valueOf(e.getMessage()));
      }
    } catch (Exception | Error e) { // A model in Kotlin or Scala may throw a checked exception.
      if (!isFullHeap(e)) {
        Optional<String> ofModel =
            Optional.ofNullable(arguments.model).flatMap(name -> OwnModel.failure(name, e));
        fail(file, file + ": " + ofModel.orElseGet(() -> unexpected(e)));
      } else if (checked.size() == before) {
        record(outOfMemory(file));
      } else {
        err.println(file + ": the verdict is unaffected, but no report was written. " + fullHeap());
      }
    }
  }

  /** A run that was aborted while it saved its history may still have its operations in the log. */
  private void skipOrReplace(Path file, @Nullable Path report) {
    Optional<Path> other = HistoryFiles.after(file);
    if (other.isPresent()) {
      runs.add(other.get());
      checkGuarded(other.get(), report);
      return;
    }
    skipped.add(new Failure(file.toString(), "the run has no operations"));
    if (!arguments.json) {
      out.println(TextOutput.masked("skipped  " + file + ": the run has no operations"));
    }
  }

  private void checkFile(Path file, @Nullable Path report) {
    long began = System.nanoTime();
    HistoryReader.Reading reading = read(file);
    Duration took = Duration.ofNanos(System.nanoTime() - began);
    Candidates.Outcome outcome = judge(file, reading);
    Model<?> model = outcome.model();
    Judgement judgement = outcome.judgement();
    Verdict verdict = judgement.verdict();
    History history = judgement.review().history();
    List<Note> notes = new ArrayList<>(judgement.notes());
    notes.addAll(outcome.notes());
    if (judgement.review().isOfOneClient() && !runs.contains(file)) {
      filesOfOneClient++;
    }
    boolean unchecked = judgement.review().hasUncheckedResults();
    Checked.Basis basis =
        new Checked.Basis(
            reading.format().title(),
            arguments.format == null,
            arguments.model == null,
            Checked.Counts.of(history, model),
            notes,
            unchecked);
    String ambiguity = judgement.ambiguity().orElse("");
    boolean stands = judgement.stands();
    Checked result = new Checked(name(file), basis, took, verdict, ambiguity, stands);
    record(result);

    if (!stands) {
      failures.add(new Failure(result.file(), result.file() + ": " + result.objection()));
    }
    if (report != null) {
      writeReport(report, result, model, history);
    }
  }

  /** What outputs call the history that begins with this file. */
  private String name(Path file) {
    return joined.size() < 2 ? file.toString() : file + " and " + (joined.size() - 1) + " more";
  }

  private HistoryReader.Reading read(Path file) {
    ProgressLine progress = progressLine();
    long size = file.toFile().length();
    ReadOptions how = arguments.readOptions().withProgress(bytes -> progress.read(bytes, size));
    try {
      if (joined.size() > 1) {
        return HistoryReader.readFiles(
            name(file), joined, arguments.readOptions(), arguments.namedModel);
      }
      return isStandardInput(file)
          ? HistoryReader.readStream(STANDARD_INPUT, in, how, arguments.namedModel)
          : HistoryReader.readFile(file, how, arguments.namedModel);
    } finally {
      progress.finish();
    }
  }

  private ProgressLine progressLine() {
    // The launcher sets it, because Java before 22 does not know whether standard error is a
    // terminal.
    return new ProgressLine(err, Boolean.getBoolean("holdfast.terminal") && !arguments.json);
  }

  private void record(Checked result) {
    if (!arguments.json) {
      out.print(TextOutput.of(result));
    }
    checked.add(result);
  }

  private static boolean isStandardInput(Path file) {
    return file.toString().equals(STANDARD_INPUT);
  }

  /** Says what was guessed, before a check that may take long. */
  private void announce(Path file, HistoryReader.Reading reading, List<Model<?>> models) {
    List<String> guesses = new ArrayList<>();
    if (arguments.format == null) {
      guesses.add("format " + reading.format().title());
    }
    if (arguments.model == null) {
      guesses.add("model " + String.join(" or ", models.stream().map(Model::name).toList()));
    }
    if (!guesses.isEmpty()) {
      err.println(name(file) + ": guessed " + String.join(" and ", guesses));
    }
  }

  private Candidates.Outcome judge(Path file, HistoryReader.Reading reading) {
    ProgressLine progress = progressLine();
    try {
      ModelGuess guess =
          arguments.namedModel.isPresent() ? null : ModelGuess.of(name(file), reading);
      List<Model<?>> models =
          guess == null
              ? List.of(arguments.namedModel.orElseThrow())
              : guess.names().stream().<Model<?>>map(Models::named).toList();
      announce(file, reading, models);
      return new Candidates(options.withProgress(progress), reading.history())
          .judge(models, guess == null ? List.of() : guess.notes(), guess != null);
    } catch (HistoryException e) {
      throw new InputException(name(file), e.line(), 0, String.valueOf(e.getMessage()));
    } finally {
      progress.finish();
    }
  }

  private void writeReport(Path target, Checked result, Model<?> model, History history) {
    ReportContext context =
        new ReportContext(
            result.file(),
            "holdfast check "
                + command.stream().map(ShellQuotes::word).collect(Collectors.joining(" ")),
            List.of(
                new ReportContext.Fact("Format", result.basis().format()),
                new ReportContext.Fact("Model", result.verdict().model()),
                new ReportContext.Fact("Operations", result.basis().counts().text()),
                new ReportContext.Fact(
                    "Checked at", Instant.now().truncatedTo(ChronoUnit.SECONDS).toString()),
                ReportContext.version(),
                ReportContext.machine()),
            Stream.concat(
                    Stream.of(result.ambiguity())
                        .filter(it -> !it.isEmpty())
                        .map(it -> "the history is ambiguous: " + it),
                    result.basis().notes().stream().map(Note::text))
                .toList(),
            result.word());
    try {
      HtmlReport.write(withFolder(target), history, result.verdict(), model, context);
      err.println(result.file() + ": report written to " + target);
    } catch (IOException e) {
      fail(target, target + ": the report cannot be written: " + e);
    }
  }

  private static Path withFolder(Path target) throws IOException {
    Path folder = target.getParent();
    if (folder != null && !Files.isDirectory(folder)) {
      Files.createDirectories(folder);
    }
    return target;
  }

  private static boolean isFullHeap(Throwable thrown) {
    return thrown instanceof OutOfMemoryError
        || (thrown.getCause() != null && isFullHeap(thrown.getCause()));
  }

  private static String fullHeap() {
    return Evidence.Undecided.ofFullHeap().explanation();
  }

  private Checked outOfMemory(Path file) {
    Evidence why = Evidence.Undecided.ofFullHeap();
    PartitionVerdict all =
        new PartitionVerdict("", Conclusion.UNKNOWN, 0, Method.SEARCH, 0, Duration.ZERO, why);
    String model = arguments.model == null ? "" : arguments.model;
    return new Checked(
        file.toString(),
        new Checked.Basis("", false, false, new Checked.Counts(0, 0, 0), List.of(), false),
        Duration.ZERO,
        new Verdict(Conclusion.UNKNOWN, model, List.of(all), Duration.ZERO),
        "",
        true);
  }

  private static String unexpected(Throwable thrown) {
    StackTraceElement[] stack = thrown.getStackTrace();
    return isFullHeap(thrown)
        ? fullHeap()
        : "internal error, no verdict: "
            + thrown
            + (stack.length == 0 ? "" : " (in " + stack[0] + ")");
  }

  private void fail(Path file, String message) {
    failures.add(new Failure(file.toString(), message));
    err.println("holdfast check: " + TextOutput.masked(message));
  }

  private int finish() {
    if (checked.isEmpty() && failures.isEmpty() && !skipped.isEmpty()) {
      fail(Path.of(skipped.get(0).file()), "no run was checked, because none has operations");
    }
    Conclusion overall = Conclusion.VALID;
    for (Checked each : checked) {
      overall = overall.and(each.verdict().conclusion());
    }
    Path junit = arguments.junit;
    if (junit != null) {
      try {
        JunitOutput.write(withFolder(junit), checked, failures, skipped);
      } catch (IOException e) {
        fail(junit, junit + ": the JUnit file cannot be written: " + e);
      }
    }
    if (arguments.json) {
      Optional<Conclusion> told = failures.isEmpty() ? Optional.of(overall) : Optional.empty();
      List<String> errors = failures.stream().map(Failure::message).toList();
      try {
        JsonOutput.write(
            out,
            told,
            checked,
            errors,
            skipped.stream().map(Failure::file).toList(),
            arguments.witness);
      } catch (IOException e) {
        err.println("holdfast check: cannot write to standard output: " + e.getMessage());
        return ERROR;
      }
    } else if (checked.size() > 1 && failures.isEmpty()) {
      out.println(overall.word() + "  overall");
    }
    if (!failures.isEmpty()) {
      return ERROR;
    }
    return switch (overall) {
      case VALID -> VALID;
      case INVALID -> INVALID;
      case UNKNOWN -> UNKNOWN;
    };
  }
}
