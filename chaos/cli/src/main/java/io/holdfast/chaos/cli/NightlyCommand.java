package io.holdfast.chaos.cli;

import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.history.StoredNames;
import io.holdfast.chaos.holdfast.Holdfast;
import io.holdfast.chaos.nemesis.Testbed;
import io.holdfast.chaos.report.FailoverTable;
import io.holdfast.chaos.report.IndexPage;
import io.holdfast.chaos.report.Night;
import io.holdfast.chaos.report.Night.Attempt;
import io.holdfast.chaos.report.ResultsPage;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.system.SystemUnderTest;
import io.holdfast.cli.text.Durations;
import io.holdfast.cli.text.InUnits;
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
import picocli.CommandLine.ParseResult;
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
      "  holdfast chaos nightly --minutes 120 --on-failure 'mail -s chaos root'",
      "  holdfast chaos nightly --system my-lock.json"
    })
final class NightlyCommand implements Callable<Integer> {
  private static final long HOOK_MINUTES_MAX = 5;

  /** Where the harness makes the peers itself. Any others belong to the user. */
  private static final List<String> OWN_TESTBEDS = List.of("containers", "processes");

  /** Executes {@code chaos run}, copies its output to the log, and returns its exit code. */
  interface Runner {
    int run(List<String> arguments, Path log) throws IOException, InterruptedException;
  }

  private final Function<Duration, Runner> runners;

  @Spec private CommandSpec spec;

  @Option(
      names = "--system",
      paramLabel = "NAME|FILE",
      description =
          "The lock service under test, as for 'chaos run'. The night has the groups that apply to"
              + " it. Default: holdfast")
  private @Nullable String systemName;

  @Option(
      names = "--group",
      paramLabel = "G[,G]",
      split = ",",
      defaultValue = "all",
      description = "Groups of faults to run; see --list. Default: ${DEFAULT-VALUE}")
  private List<String> names;

  @Option(
      names = "--minutes",
      converter = InUnits.WholeMinutes.class,
      paramLabel = "N",
      description =
          "Repeat the groups, and start no run after N minutes. Default: each group runs once.")
  private @Nullable Integer minutes;

  @Option(
      names = "--seed",
      paramLabel = "S",
      description = "Seed from which each run's seed derives. Default: random, and printed.")
  private @Nullable Long seed;

  @Option(
      names = "--on",
      paramLabel = "WHERE",
      description = "containers, or processes with fewer faults. Default: containers")
  private @Nullable String on;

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
    Plan plan = plan();
    PrintWriter print = spec.commandLine().getOut();
    if (list) {
      for (NightlyGroup group : plan.usable()) {
        print.printf("%-11s %s%n", group.name(), String.join(" ", plan.arguments(group)));
      }
      plan.untested().forEach(it -> print.println("not tested: " + it.name() + ": " + it.value()));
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
    Night night = run(plan, new NightlyRuns(runner, out, plan.system(), plan.seed()));
    print.print(night.markdown());
    print.flush();
    if (onFailure != null && !night.conclusion().equals("valid")) {
      callHook(onFailure, night);
    }
    return RunExit.of(night.conclusion());
  }

  /**
   * What a night runs.
   *
   * @param usable the chosen groups that apply
   * @param options of {@code chaos run} for every run
   */
  private record Plan(
      String system,
      String on,
      List<NightlyGroup> usable,
      List<Fact> untested,
      List<String> options,
      long seed) {
    List<String> arguments(NightlyGroup group) {
      return group.arguments(on, options);
    }
  }

  private Plan plan() {
    ParseResult given = parsed(overrides);
    List<String> options = without("--seed", overrides);
    Long chosen = given.matchedOptionValue("--seed", seed);
    if (seed != null && !seed.equals(chosen)) {
      throw wrong("--seed is " + seed + ", but " + chosen + " after --");
    }
    String name = given.matchedOptionValue("--system", systemName);
    if (systemName != null && !systemName.equals(name)) {
      throw wrong("--system is " + systemName + ", but " + name + " after --");
    }
    if (name != null && !given.hasMatchedOption("--system")) {
      options.addAll(0, List.of("--system", name));
    }
    SystemUnderTest system =
        name == null ? new Holdfast() : Testbeds.system(spec.commandLine(), name);
    Testbed testbed = testbed(system);
    List<String> named = List.of();
    if (!OWN_TESTBEDS.contains(testbed.name())) {
      named = given.matchedOptionValue("--faults", named);
      // Each group takes its own share of the named faults.
      options = without("--faults", options);
    }
    Offer offer = new Offer(system, testbed, named, former != null);
    if (!OWN_TESTBEDS.contains(testbed.name())) {
      requireNamed(named, offer);
    }
    List<NightlyGroup> groups = groups(offer);
    List<NightlyGroup> usable = groups.stream().filter(NightlyGroup::applies).toList();
    Plan plan =
        new Plan(
            system.name(),
            testbed.name(),
            usable,
            NightlyGroup.untested(groups, offer),
            options,
            chosen == null ? new SecureRandom().nextInt(Integer.MAX_VALUE) : chosen);
    // Such as a second --out, which would otherwise fail every run of the night.
    List<String> first = new ArrayList<>(List.of("--out", out.toString(), "--seed", "0"));
    first.addAll(plan.arguments(usable.get(0)));
    var unused = parsed(first);
    return plan;
  }

  private ParseResult parsed(List<String> runOptions) {
    try {
      return new CommandLine(new RunCommand()).parseArgs(runOptions.toArray(String[]::new));
    } catch (CommandLine.ParameterException e) {
      throw wrong("in the options for 'chaos run': " + e.getMessage());
    }
  }

  private static List<String> without(String option, List<String> options) {
    List<String> rest = new ArrayList<>(options);
    for (int at = rest.indexOf(option); at >= 0; at = rest.indexOf(option)) {
      rest.subList(at, at + 2).clear();
    }
    rest.removeIf(word -> word.startsWith(option + "="));
    return rest;
  }

  private void requireNamed(List<String> named, Offer offer) {
    if (named.isEmpty()) {
      throw wrong(
          "%s runs on machines that already exist, where only the faults that you name are made: add '-- --faults F[,F]' with some of %s"
              .formatted(offer.systemName(), String.join(", ", offer.faults())));
    }
    for (String fault : named) {
      if (!offer.faults().contains(fault)) {
        String why = offer.withheldWhy(fault).orElse("is not a fault of " + offer.systemName());
        throw wrong("--faults " + fault + " " + why);
      }
    }
  }

  private Testbed testbed(SystemUnderTest system) {
    String where = on;
    if (where == null) {
      return Testbeds.named(system, "containers").orElse(Testbeds.of(system).get(0));
    }
    List<String> known = Testbeds.of(system).stream().map(Testbed::name).sorted().toList();
    return Testbeds.named(system, where)
        .orElseThrow(
            () -> wrong("--on must be " + String.join(" or ", known) + "; it is " + where));
  }

  /** The chosen groups, of which at least one applies. */
  private List<NightlyGroup> groups(Offer offer) {
    Path archive = former;
    if (archive != null && !Files.isReadable(archive)) {
      throw wrong("--upgrade-from " + archive + " cannot be read");
    }
    List<NightlyGroup> all =
        NightlyGroup.all(offer).stream()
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
    if (chosen.stream().noneMatch(NightlyGroup::applies)) {
      NightlyGroup first = chosen.get(0);
      throw wrong(
          "--group " + first.name() + " does not apply: " + first.untested().get(0).value());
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
  private Night run(Plan plan, NightlyRuns runs) throws IOException, InterruptedException {
    List<NightlyGroup> usable = plan.usable();
    long start = System.nanoTime();
    List<Attempt> attempts = new ArrayList<>();
    spec.commandLine().getErr().println("nightly: seed " + plan.seed());
    List<String> errors = new ArrayList<>();
    boolean more = true;
    while (more) {
      int done = attempts.size();
      NightlyGroup group = usable.get(done % usable.size());
      int round = done / usable.size() + 1;
      write(plan, attempts, group.name(), errors);
      spec.commandLine().getErr().println("nightly: group " + group.name() + ", round " + round);
      spec.commandLine().getErr().flush();
      NightlyRuns.Result result = runs.attempt(group.name(), round, plan.arguments(group));
      attempts.add(result.attempt());
      if (result.lacksImage()) {
        errors.add(
            "Error: the night stopped at the group %s: %s"
                .formatted(group.name(), result.attempt().reason()));
        break;
      }
      boolean isRoundOver = attempts.size() % usable.size() == 0;
      // If no run of a round even starts, as without Docker, another round would not either.
      boolean isHopeless = isRoundOver && attempts.stream().allMatch(it -> it.record() == null);
      more =
          minutes == null
              ? !isRoundOver
              : !isHopeless && System.nanoTime() - start < TimeUnit.MINUTES.toNanos(minutes);
    }
    return write(plan, attempts, null, errors);
  }

  /**
   * @param running the group that runs now; null when the night is over
   * @param stops why the night has stopped early; empty if it has not
   */
  private Night write(
      Plan plan, List<Attempt> attempts, @Nullable String running, List<String> stops)
      throws IOException {
    List<Fact> notRun = new ArrayList<>();
    String ended = stops.isEmpty() ? "not started within --minutes" : "the night stopped before it";
    for (NightlyGroup group : plan.usable()) {
      if (attempts.stream().noneMatch(it -> it.group().equals(group.name()))) {
        notRun.add(new Fact("group " + group.name(), running == null ? ended : "no result yet"));
      }
    }
    notRun.addAll(plan.untested());
    List<String> errors = new ArrayList<>(stops);
    // Options for a whole night, such as other timeouts, may rule the check out on purpose.
    boolean isOptional = !overrides.isEmpty() && !names.contains(NightlyGroup.FAILOVER);
    Optional<String> unenforced = unenforcedWhy(attempts);
    if (unenforced.isPresent() && isOptional) {
      notRun.add(new Fact("check " + StoredNames.HEALTHY_CLIENTS, unenforced.get()));
    } else if (unenforced.isPresent()) {
      errors.add("Error: " + unenforced.get() + ".");
    }
    Night night =
        Night.of(plan.system(), attempts, notRun, running).withSeed(plan.seed()).withErrors(errors);
    Files.writeString(out.resolve("junit.xml"), night.junitXml());
    Files.writeString(out.resolve("summary.md"), night.markdown());
    Files.writeString(out.resolve("index.html"), IndexPage.of(out, night));
    Files.writeString(
        out.resolve("results.md"),
        night.alertsInMarkdown() + ResultsPage.of(IndexPage.entries(out)));
    return night;
  }

  /** Present if the group {@code failover} has records, and none of them enforced its check. */
  private static Optional<String> unenforcedWhy(List<Attempt> attempts) {
    List<RunRecord> records =
        attempts.stream()
            .filter(it -> it.group().equals(NightlyGroup.FAILOVER))
            .flatMap(it -> Stream.ofNullable(it.record()))
            .toList();
    return records.isEmpty() || records.stream().anyMatch(FailoverTable::isEnforced)
        ? Optional.empty()
        : Optional.of(
            "the group %s did not enforce that one failed peer costs no lease (%s)"
                .formatted(NightlyGroup.FAILOVER, FailoverTable.unenforcedWhy(records.get(0))));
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
