package io.holdfast.chaos.cli;

import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.holdfast.Holdfast;
import io.holdfast.chaos.nemesis.Testbed;
import io.holdfast.chaos.report.IndexPage;
import io.holdfast.chaos.report.Night;
import io.holdfast.chaos.report.Night.Attempt;
import io.holdfast.chaos.report.ResultsPage;
import io.holdfast.chaos.report.RunFolder;
import io.holdfast.cli.text.Durations;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code holdfast chaos nightly}: runs with every fault, and reports for CI. */
@Command(
    name = "nightly",
    description =
        "Run every fault, group by group, and write JUnit XML, a Markdown summary and an index.",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    footer = {
      "",
      "Exit codes: 0 all runs valid, 1 a run invalid, 2 usage, 3 a run unknown and none invalid.",
      "",
      "Example:",
      "  holdfast chaos nightly --minutes 120 --on-failure 'mail -s chaos root'"
    })
final class NightlyCommand implements Callable<Integer> {
  private static final long HOOK_MINUTES_MAX = 5;

  /** Executes {@code chaos run} and returns its exit code. */
  interface Runner {
    int run(List<String> arguments) throws IOException, InterruptedException;
  }

  private final Function<Duration, Runner> runners;

  @Spec private CommandSpec spec;

  @Option(
      names = "--group",
      paramLabel = "G[,G]",
      split = ",",
      defaultValue = "all",
      description = "Groups of faults to run; see --list. Default: ${DEFAULT-VALUE}")
  private List<String> names;

  @Option(
      names = "--minutes",
      paramLabel = "N",
      description =
          "Repeat the groups, and start no run after N minutes. Default: each group runs once.")
  private @Nullable Integer minutes;

  @Option(
      names = "--on",
      paramLabel = "WHERE",
      defaultValue = "containers",
      description = "containers, or processes with fewer faults. Default: ${DEFAULT-VALUE}")
  private String on;

  @Option(
      names = "--upgrade-from",
      paramLabel = "JAR",
      description = "The former version for the group upgrade, which is not tested without it.")
  private @Nullable Path former;

  @Option(
      names = "--out",
      paramLabel = "DIR",
      defaultValue = "chaos-runs",
      description =
          "Directory for runs and reports. The index includes the runs that it already contains."
              + " Default: ${DEFAULT-VALUE}")
  private Path out;

  @Option(
      names = "--on-failure",
      paramLabel = "COMMAND",
      description =
          "Shell command to run at the end if a run was invalid or unknown. It gets the summary on"
              + " standard input.")
  private @Nullable String onFailure;

  @Option(
      names = "--run-timeout",
      paramLabel = "TIME",
      defaultValue = "40m",
      description = "Stop a run that takes longer, as unknown. Default: ${DEFAULT-VALUE}")
  private String runTimeout;

  @Option(names = "--list", description = "Print the groups and their options, and run nothing.")
  private boolean list;

  @Parameters(
      paramLabel = "RUN-OPTION",
      description = "After --: options of 'chaos run' for every run, such as --time-limit 60s.")
  private List<String> overrides = List.of();

  NightlyCommand() {
    this(ChildRuns::new);
  }

  @SuppressWarnings("NullAway.Init") // picocli sets the options
  NightlyCommand(Function<Duration, Runner> runners) {
    this.runners = runners;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    Testbed testbed = testbed();
    List<NightlyGroup> groups = groups(testbed);
    PrintWriter print = spec.commandLine().getOut();
    if (list) {
      groups.stream()
          .filter(group -> !group.faults().isEmpty())
          .forEach(
              it ->
                  print.printf(
                      "%-11s %s%n", it.name(), String.join(" ", it.arguments(on, overrides))));
      untested(groups).forEach(it -> print.println("not tested: " + it.name() + ": " + it.value()));
      print.flush();
      return RunExit.VALID;
    }
    if (minutes != null && minutes < 0) {
      throw wrong("--minutes must not be negative; it is " + minutes);
    }
    Runner runner = runners.apply(timeout());
    try {
      Files.createDirectories(out);
    } catch (IOException e) {
      throw wrong("cannot create the directory " + out.toAbsolutePath() + "; change --out");
    }
    Night night = run(groups, runner);
    print.print(night.markdown());
    print.flush();
    if (onFailure != null && !night.conclusion().equals("valid")) {
      callHook(onFailure, night);
    }
    return RunExit.of(night.conclusion());
  }

  private Testbed testbed() {
    return Testbeds.named(new Holdfast(), on)
        .orElseThrow(() -> wrong("--on must be containers or processes; it is " + on));
  }

  private List<NightlyGroup> groups(Testbed testbed) {
    Path archive = former;
    if (archive != null && !Files.isReadable(archive)) {
      throw wrong("--upgrade-from " + archive + " cannot be read");
    }
    List<NightlyGroup> all =
        NightlyGroup.all(NightlyGroup.faultsOf(testbed)).stream()
            .map(group -> archive == null ? group : group.upgradingFrom(archive))
            .toList();
    List<String> known = all.stream().map(NightlyGroup::name).toList();
    for (String name : names) {
      if (!name.equals("all") && !known.contains(name)) {
        throw wrong(
            "--group " + name + " is unknown; expected all or some of " + String.join(", ", known));
      }
    }
    List<NightlyGroup> chosen =
        all.stream().filter(it -> names.contains("all") || names.contains(it.name())).toList();
    if (chosen.stream().allMatch(group -> group.faults().isEmpty())) {
      throw wrong("--group " + String.join(",", names) + " " + chosen.get(0).needs());
    }
    // A misspelt option would otherwise fail every run of the night.
    try {
      new CommandLine(new RunCommand())
          .parseArgs(arguments(chosen.get(0), 0).toArray(String[]::new));
    } catch (CommandLine.ParameterException e) {
      throw wrong("in the options for 'chaos run': " + e.getMessage());
    }
    return chosen;
  }

  private Duration timeout() {
    try {
      return Durations.parse(runTimeout);
    } catch (CommandLine.TypeConversionException e) {
      throw wrong("--run-timeout: " + e.getMessage());
    }
  }

  /** Writes the reports before each run too, so that a night that is cut short still has them. */
  private Night run(List<NightlyGroup> groups, Runner runner)
      throws IOException, InterruptedException {
    List<NightlyGroup> usable = groups.stream().filter(it -> !it.faults().isEmpty()).toList();
    long start = System.nanoTime();
    List<Attempt> attempts = new ArrayList<>();
    boolean more = true;
    while (more) {
      int done = attempts.size();
      NightlyGroup group = usable.get(done % usable.size());
      write(groups, attempts, group.name());
      attempts.add(attempt(group, done / usable.size() + 1, runner));
      boolean isRoundOver = attempts.size() % usable.size() == 0;
      // If no run of a round even starts, as without Docker, another round would not either.
      boolean isHopeless = isRoundOver && attempts.stream().allMatch(it -> it.record() == null);
      more =
          minutes == null
              ? !isRoundOver
              : !isHopeless && System.nanoTime() - start < TimeUnit.MINUTES.toNanos(minutes);
    }
    return write(groups, attempts, null);
  }

  private List<String> arguments(NightlyGroup group, long seed) {
    List<String> arguments = new ArrayList<>(List.of("--out", out.toString()));
    arguments.addAll(List.of("--seed", Long.toString(seed)));
    arguments.addAll(group.arguments(on, overrides));
    return arguments;
  }

  private Attempt attempt(NightlyGroup group, int round, Runner runner)
      throws InterruptedException {
    long seed = new SecureRandom().nextInt(Integer.MAX_VALUE);
    spec.commandLine().getErr().println("nightly: group " + group.name() + ", round " + round);
    spec.commandLine().getErr().flush();
    long start = System.nanoTime();
    String problem;
    try {
      int exit = runner.run(arguments(group, seed));
      Optional<RunFolder> folder =
          RunFolder.below(out).stream()
              .filter(it -> it.path().toString().endsWith("-" + seed))
              .reduce((earlier, later) -> later);
      if (folder.isPresent()) {
        String report = out.relativize(folder.get().report()).toString();
        return new Attempt(group.name(), round, millisSince(start), folder.get().read(), report);
      }
      problem = "the run exited with code " + exit + " and left no record; see the log";
    } catch (IOException e) {
      problem = String.valueOf(e.getMessage());
    }
    return new Attempt(
        group.name(), round, millisSince(start), null, problem + " (seed " + seed + ")");
  }

  private static long millisSince(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
  }

  /** What no run of this night can test. */
  private static List<Fact> untested(List<NightlyGroup> groups) {
    return Stream.concat(
            groups.stream().flatMap(NightlyGroup::untested).distinct(),
            NightlyGroup.UNTESTED.stream())
        .toList();
  }

  /**
   * @param running the group that runs now; null when the night is over
   */
  private Night write(List<NightlyGroup> groups, List<Attempt> attempts, @Nullable String running)
      throws IOException {
    List<Fact> notRun = new ArrayList<>();
    for (NightlyGroup group : groups) {
      if (!group.faults().isEmpty()
          && attempts.stream().noneMatch(it -> it.group().equals(group.name()))) {
        String why = running == null ? "not started within --minutes" : "no result yet";
        notRun.add(new Fact("group " + group.name(), why));
      }
    }
    notRun.addAll(untested(groups));
    Night night = Night.of(attempts, notRun, running);
    List<IndexPage.Entry> entries = IndexPage.entries(out);
    Files.writeString(out.resolve("junit.xml"), night.junitXml());
    Files.writeString(out.resolve("summary.md"), night.markdown());
    Files.writeString(out.resolve("index.html"), IndexPage.page(entries, "", night.skipped()));
    Files.writeString(out.resolve("results.md"), ResultsPage.of(entries));
    return night;
  }

  /** A failure of the hook is reported, and does not change the exit code. */
  private void callHook(String command, Night night) throws InterruptedException {
    ProcessBuilder builder =
        new ProcessBuilder("sh", "-c", command)
            .inheritIO()
            .redirectInput(out.resolve("summary.md").toFile());
    builder.environment().put("HOLDFAST_NIGHTLY_VERDICT", night.conclusion());
    builder.environment().put("HOLDFAST_NIGHTLY_DIR", out.toAbsolutePath().toString());
    PrintWriter err = spec.commandLine().getErr();
    try {
      Process hook = builder.start();
      if (!hook.waitFor(HOOK_MINUTES_MAX, TimeUnit.MINUTES)) {
        hook.descendants().forEach(ProcessHandle::destroyForcibly);
        hook.destroyForcibly();
        err.println(
            "holdfast chaos: --on-failure was killed after " + HOOK_MINUTES_MAX + " minutes");
      } else if (hook.exitValue() != 0) {
        err.println("holdfast chaos: --on-failure exited with code " + hook.exitValue());
      }
    } catch (IOException e) {
      err.println("holdfast chaos: cannot start --on-failure: " + e.getMessage());
    }
    err.flush();
  }

  private CommandLine.ParameterException wrong(String message) {
    return new CommandLine.ParameterException(spec.commandLine(), message);
  }
}
