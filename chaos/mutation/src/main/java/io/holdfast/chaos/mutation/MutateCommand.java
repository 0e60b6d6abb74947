package io.holdfast.chaos.mutation;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code holdfast mutate}: measures which small bugs the simulator finds. */
@Command(
    name = "holdfast mutate",
    description =
        "Mutate Raft, the locks, the service, storage and the client's core, and list the mutants"
            + " that no simulator seed kills. --since, --only and --sample can be combined.",
    sortOptions = false,
    showDefaultValues = true,
    footer = {
      "",
      "Exit codes: 0 measured, even with survivors; 1 a seed fails without a mutant, or",
      "another error; 2 usage."
    })
public final class MutateCommand implements Callable<Integer> {
  private static final int SEEDS_MAX = 1_000_000;

  @Spec private @Nullable CommandSpec spec;

  @Option(
      names = "--since",
      paramLabel = "COMMIT",
      description = "Mutate the lines of the working tree that changed since this commit.")
  private @Nullable String since;

  @Option(
      names = "--only",
      paramLabel = "NAME",
      split = ",",
      description = "Run these mutants: CLASS[:LINE[:NUMBER]], as in the report.")
  private @Nullable List<String> only;

  @Option(names = "--sample", paramLabel = "N", description = "Run a random sample of N mutants.")
  private @Nullable Integer sample;

  @Option(names = "--seed", paramLabel = "S", description = "The seed of the sample.")
  private long seed = 1;

  @Option(
      names = "--seeds",
      paramLabel = "A..B",
      description = "The simulator's seeds, or a single one. Each runs under every attack.")
  private String seeds = "1..600";

  @Option(
      names = "--runs",
      paramLabel = "N",
      description = "Try each mutant in the first N runs that execute it.")
  private int runsMax = 80;

  @Option(names = "--jobs", paramLabel = "N", description = "Simulator JVMs; one per core.")
  private int jobs = Runtime.getRuntime().availableProcessors();

  @Option(names = "--list", description = "List the mutants without running them.")
  private boolean lists;

  @Option(
      names = "--write-page",
      description =
          "Run each survivor against its module's quick tests, and write "
              + SurvivorsPage.PATH
              + ".")
  private boolean writesPage;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Show this help.")
  boolean help;

  private final Path checkout;

  MutateCommand(Path checkout) {
    this.checkout = checkout;
  }

  /** The system property {@code holdfast.checkout} names the checkout that the classes are from. */
  public static void main(String[] arguments) {
    Path checkout = Path.of(System.getProperty("holdfast.checkout", "."));
    System.exit(new CommandLine(new MutateCommand(checkout)).execute(arguments));
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    CommandLine command = Objects.requireNonNull(spec).commandLine();
    PrintWriter out = command.getOut();
    Mutator mutator = new Mutator();
    List<Run> runs;
    List<Mutant> candidates;
    try {
      requirePositive("--sample", sample);
      requirePositive("--runs", runsMax);
      requirePositive("--jobs", jobs);
      runs = runs();
      candidates = selection().from(SourceFile.simulated(checkout), mutator);
    } catch (IllegalArgumentException wrong) {
      throw new CommandLine.ParameterException(command, wrong.getMessage(), wrong);
    }
    List<Mutant> mutants = sample == null ? candidates : Selection.sample(candidates, sample, seed);
    out.println(mutants.size() + " of " + candidates.size() + " mutants selected");
    Report report = new Report(checkout, out);
    if (lists || mutants.isEmpty()) {
      for (Mutant mutant : mutants) {
        report.print(mutant);
      }
      return CommandLine.ExitCode.OK;
    }
    Map<String, byte[]> probed = Probes.of(mutants, mutator);
    List<WorkerProcess> workers =
        Stream.generate(() -> new WorkerProcess(mutator, probed)).limit(jobs).toList();
    Campaign.Outcome outcome;
    try {
      outcome = new Campaign(workers, command.getErr()::println).run(mutants, runs, runsMax);
    } finally {
      workers.forEach(WorkerProcess::close);
    }
    report.print(outcome);
    if (!outcome.failing().isEmpty()) {
      return CommandLine.ExitCode.SOFTWARE;
    }
    if (writesPage) {
      List<String> arguments = command.getParseResult().originalArgs();
      ModuleTests tests =
          new ModuleTests(checkout.resolve("target/mutants"), mutator, ModuleTests.maven(checkout));
      SurvivorsPage.write(checkout, arguments, outcome.trials(), tests);
    }
    return CommandLine.ExitCode.OK;
  }

  private Selection selection() throws IOException, InterruptedException {
    if (since == null && only == null && sample == null && !lists) {
      throw new IllegalArgumentException("expected --since, --only or --sample");
    }
    return new Selection(
        since == null ? null : Changes.since(since, checkout), only == null ? List.of() : only);
  }

  private List<Run> runs() {
    if (seeds.matches("\\d{1,18}(\\.\\.\\d{1,18})?")) {
      String[] ends = seeds.split("\\.\\.", -1);
      long first = Long.parseLong(ends[0]);
      long last = Long.parseLong(ends[ends.length - 1]);
      if (first <= last && last - first < SEEDS_MAX) {
        return Run.of(first, last);
      }
    }
    throw new IllegalArgumentException(
        "--seeds is '%s'; expected a number, or an ascending range of at most %s such as 1..100"
            .formatted(seeds, SEEDS_MAX));
  }

  private static void requirePositive(String option, @Nullable Integer value) {
    if (value != null && value < 1) {
      throw new IllegalArgumentException(option + " is " + value + "; expected 1 or more");
    }
  }
}
