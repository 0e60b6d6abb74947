package io.holdfast.chaos.cli;

import io.holdfast.chaos.report.RunFolder;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.cli.cluster.ChildProcess;
import io.holdfast.cli.cluster.RunningJava;
import io.holdfast.cli.text.Durations;
import io.holdfast.pages.ShellQuotes;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/**
 * {@code holdfast chaos compare}: one run for each system and fault, and a table of them. Each run
 * is a process of its own, because the systems' client libraries conflict.
 */
@Command(
    name = "compare",
    description = "Test several lock services under the same faults, and print a table.",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    footer = {
      "",
      "Needs a checkout and Docker.",
      "Exit codes: 0 every run is valid or invalid, 2 usage, 3 a run is unknown or failed.",
      "",
      "Example:",
      "  holdfast chaos compare --systems holdfast,etcd --faults kill --markdown table.md"
    })
final class CompareCommand implements Callable<Integer> {
  private static final String FENCED = "client-pause-fenced";
  private static final String UNFENCED = "client-pause-unfenced";

  @SuppressWarnings("NullAway.Init") // picocli sets it
  @Spec
  private CommandSpec spec;

  @Option(
      names = "--systems",
      paramLabel = "S[,S]",
      split = ",",
      defaultValue = "holdfast,etcd,zookeeper,redis,redis-async",
      description = "The columns. Default: ${DEFAULT-VALUE}")
  private List<String> systems = List.of();

  @Option(
      names = "--faults",
      paramLabel = "F[,F]",
      split = ",",
      defaultValue = "kill,pause,partition," + FENCED + "," + UNFENCED,
      description =
          "The rows: faults of 'chaos run', and client pauses with and without fencing. Default:"
              + " ${DEFAULT-VALUE}")
  private List<String> faults = List.of();

  @Option(
      names = "--time-limit",
      paramLabel = "TIME",
      description = "Duration of each run. Default: ${DEFAULT-VALUE}")
  private String timeLimit = "60s";

  @Option(
      names = "--every",
      paramLabel = "TIME",
      description = "Interval between the starts of two faults. Default: ${DEFAULT-VALUE}")
  private String every = "10s";

  @Option(
      names = "--seed",
      paramLabel = "S",
      description =
          "Seed of the fault schedule, the same for every system. Default: ${DEFAULT-VALUE}")
  private long seed = 1;

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description = "Directory for the runs and their output. Default: ${DEFAULT-VALUE}")
  private Path out = Path.of("chaos-runs", "compare");

  @Option(
      names = "--resume",
      description = "Reuse the runs in --out that have the same settings; run only the others.")
  private boolean resume;

  @Option(
      names = "--markdown",
      paramLabel = "FILE",
      description = "Also write the table to this file.")
  private @Nullable Path markdown;

  @Override
  public Integer call() throws IOException, InterruptedException {
    requireDuration("--time-limit", timeLimit);
    requireDuration("--every", every);
    if (markdown != null && !Files.isDirectory(markdown.toAbsolutePath().resolveSibling("."))) {
      throw wrong("--markdown " + markdown + ": its directory does not exist");
    }
    Path checkout = checkout();
    for (String system : systems) {
      Path module = checkout.resolve("chaos/rivals").resolve(system.split("-", 2)[0]);
      if (!system.equals("holdfast") && !Files.isDirectory(module.resolve("src"))) {
        throw wrong(
            "--systems %s is unknown; expected some of %s"
                .formatted(system, spec.findOption("--systems").defaultValue()));
      }
    }
    List<Comparison.Cell> cells = new ArrayList<>();
    for (String fault : faults) {
      for (String system : systems) {
        cells.add(new Comparison.Cell(system, fault, result(checkout, system, fault)));
      }
    }
    Comparison comparison = new Comparison(command(), cells);
    spec.commandLine().getOut().print(comparison.markdown());
    spec.commandLine().getOut().flush();
    if (markdown != null) {
      Files.writeString(markdown, comparison.markdown(), StandardCharsets.UTF_8);
    }
    return comparison.isConclusive() ? RunExit.VALID : RunExit.UNKNOWN;
  }

  /** Null if the run ended without a verdict. */
  private @Nullable RunRecord result(Path checkout, String system, String fault)
      throws IOException, InterruptedException {
    Path folder = Files.createDirectories(out.resolve(system).resolve(fault));
    List<RunFolder> before = RunFolder.below(folder);
    Optional<RunRecord> kept = resume ? newestWithSameSettings(before) : Optional.empty();
    if (kept.isPresent()) {
      return kept.get();
    }
    PrintWriter err = spec.commandLine().getErr();
    Path log = folder.resolve("output.txt");
    err.println(system + ", " + fault + ": running; output in " + log);
    err.flush();
    List<String> command = new ArrayList<>(List.of(checkout.resolve("holdfast").toString()));
    command.addAll(List.of("chaos", "run", "--system", system, "--on", "containers"));
    command.addAll(
        switch (fault) {
          case FENCED -> List.of("--workload", "guarded-counter", "--faults", "none");
          case UNFENCED -> List.of("--workload", "unguarded-counter", "--faults", "none");
          default -> List.of("--workload", "fenced-lock", "--faults", fault);
        });
    command.addAll(List.of("--time-limit", timeLimit, "--every", every, "--shapes", "spaced"));
    command.addAll(List.of("--seed", Long.toString(seed), "--out", folder.toString()));
    if (run(command, log) == RunExit.USAGE) {
      throw wrong(
          system + ", " + fault + ": " + String.join("\n", ChildProcess.logLines(log)).strip());
    }
    List<RunFolder> made = new ArrayList<>(RunFolder.below(folder));
    made.removeAll(before);
    return made.isEmpty() ? null : made.get(0).read();
  }

  private Optional<RunRecord> newestWithSameSettings(List<RunFolder> runs) throws IOException {
    Optional<RunRecord> newest = Optional.empty();
    for (RunFolder run : runs) {
      RunRecord record = run.read();
      if (record.settings().seed() == seed
          && record.settings().timeLimitMillis() == Durations.parse(timeLimit).toMillis()
          && every.equals(record.setup().options().get("--every"))) {
        newest = Optional.of(record);
      }
    }
    return newest;
  }

  /** If this process is stopped, the run gets SIGTERM and removes its containers. */
  private static int run(List<String> command, Path log) throws IOException, InterruptedException {
    Process run =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    Thread hook = new Thread(run::destroy, "chaos-compare-stop");
    Runtime.getRuntime().addShutdownHook(hook);
    int exit = run.waitFor();
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException shuttingDown) {
      Thread.currentThread().join(); // No further run may start while the JVM exits.
    }
    return exit;
  }

  private Path checkout() {
    String own = getClass().getProtectionDomain().getCodeSource().getLocation().toString();
    for (Path at = Path.of(URI.create(own)); at != null; at = at.getParent()) {
      if (Files.isRegularFile(at.resolve("chaos/rivals/pom.xml"))) {
        return at;
      }
    }
    throw wrong("the other systems are built from source: run './holdfast' in a checkout");
  }

  private String command() {
    return "%s chaos compare --systems %s --faults %s --time-limit %s --every %s --seed %s"
        .formatted(
            RunningJava.launcher(),
            String.join(",", systems),
            String.join(",", faults),
            ShellQuotes.word(timeLimit),
            ShellQuotes.word(every),
            seed);
  }

  private void requireDuration(String option, String text) {
    try {
      var unused = Durations.parse(text);
    } catch (TypeConversionException e) {
      throw wrong(option + ": " + e.getMessage());
    }
  }

  private ParameterException wrong(String message) {
    return new ParameterException(spec.commandLine(), message);
  }
}
