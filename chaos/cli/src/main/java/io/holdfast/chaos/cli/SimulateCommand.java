package io.holdfast.chaos.cli;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.chaos.planted.PlantedBugException;
import io.holdfast.chaos.sim.Seeds;
import io.holdfast.chaos.sim.SimAttack;
import io.holdfast.chaos.sim.SimFailure;
import io.holdfast.chaos.sim.SimOutcome;
import io.holdfast.chaos.sim.SimReport;
import io.holdfast.chaos.sim.plan.Fault;
import io.holdfast.chaos.sim.plan.ScheduleFilter;
import io.holdfast.chaos.sim.plan.SimOptions;
import io.holdfast.cli.text.InUnits;
import io.holdfast.raft.sim.Coverage;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code holdfast simulate}: whole clusters in virtual time, one for each seed. */
@Command(
    name = "simulate",
    description = "Run simulated clusters under faults, one per seed, and check each run.",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    footer = {
      "",
      "Exit codes: 0 no violation, 1 violation found, 2 usage, 3 a history was not decided.",
      "With --bug or --bugs: 0 found, 1 not found.",
      "",
      "Example:",
      "  holdfast simulate --seeds 1..200",
      "  holdfast simulate --bug M07 --seeds 1..2000"
    })
public final class SimulateCommand
    implements Callable<Integer>, Consumer<BiPredicate<String, Long>> {
  private static final long SEEDS_MAX = 100_000_000L;
  private static final int STARTS_MAX = 100;

  @Spec private CommandSpec spec;

  @Option(
      names = "--seeds",
      paramLabel = "A..B",
      defaultValue = "1..100",
      description = "Inclusive range of seeds to run, or a single seed (default: 1..100).")
  private String seeds;

  @Option(
      names = "--minutes",
      converter = InUnits.Minutes.class,
      paramLabel = "N",
      description = "Continue past the last seed until this many minutes have passed.")
  private @Nullable Double minutes;

  @Option(
      names = "--jobs",
      paramLabel = "N",
      description = "Seeds to run at once; the results are the same (default: one per core).")
  private int jobs = Runtime.getRuntime().availableProcessors();

  @Option(names = "--peers", paramLabel = "N", description = "1, 3 or 5 (default: drawn).")
  private @Nullable Integer peers;

  @Option(names = "--clients", paramLabel = "N", description = "1 to 64 (default: drawn).")
  private @Nullable Integer clients;

  @Option(
      names = "--faults",
      paramLabel = "A,B",
      description = "Inject exactly these fault types in every run, or 'none' (default: random).")
  private @Nullable String faults;

  @Option(
      names = "--attacks",
      paramLabel = "A,B",
      description =
          "Run each seed with these attacks: simulation, applications, failover, jobs, links,"
              + " disks (default: simulation; with --bug or --bugs, all).")
  private @Nullable String attacks;

  @Option(
      names = "--fault-millis",
      converter = InUnits.WholeMillis.class,
      paramLabel = "N",
      description = "Simulated duration of the fault phase (default: random).")
  private @Nullable Long faultMillis;

  @Option(
      names = "--keep-faults",
      paramLabel = "LIST",
      description = "Keep only these faults of the schedule, by number, such as 3,7-9.")
  private @Nullable String keepFaults;

  @Option(
      names = "--keep-operations",
      paramLabel = "LIST",
      description = "Keep only these client operations, by number.")
  private @Nullable String keepOperations;

  @Option(names = "--trace", description = "Print a trace of each run.")
  private boolean trace;

  @Option(
      names = "--counters",
      description = "Also print how often rare paths were reached and checks were waived.")
  private boolean counters;

  @Option(names = "--twice", description = "Run each seed twice and compare the hashes.")
  private boolean twice;

  @Option(names = "--keep-going", description = "Continue after a violation.")
  private boolean keepGoing;

  @Option(names = "--no-minimise", description = "Report a failing schedule without minimising it.")
  private boolean asDrawn;

  @Option(
      names = "--reports",
      paramLabel = "DIR",
      defaultValue = "simulation",
      description = "Directory for violation reports (default: simulation).")
  private Path reports;

  @Option(
      names = "--bug",
      paramLabel = "NAME",
      description =
          "Plant this bug in the code first; see docs/generated/planted-bugs.md for their names.")
  private @Nullable String bug;

  @Option(
      names = "--bugs",
      paramLabel = "NAME[,NAME]",
      split = ",",
      description =
          "Plant each of these bugs, or all, and report how many seeds it takes to find it.")
  private @Nullable List<String> bugs;

  @Option(
      names = "--starts",
      paramLabel = "N",
      defaultValue = "5",
      description = "With --bugs: search N ranges of seeds, 10,000 apart; 1 to 100 (default: 5).")
  private int starts;

  @Option(
      names = "--write-table",
      description = "With --bugs: write docs/generated/planted-bugs.md.")
  private boolean writesTable;

  @Option(names = PlantedBugs.PLANTED, hidden = true)
  private @Nullable String planted;

  @Option(names = "--json", description = "Print one JSON object per violation, and a summary.")
  private boolean json;

  private final boolean terminal = CommandLine.Help.Ansi.AUTO.enabled();
  private final Coverage coverage = new Coverage();
  private BiPredicate<String, Long> isCleanWithoutBug = (attack, seed) -> true;
  private long runs;
  private long violations;
  private long undecided;
  private long virtualNanos;
  private long events;
  private long operations;
  private long entries;
  private long leases;
  private boolean summarised;
  private long beganNanos;
  private long progressNanos;

  /** For picocli. */
  @SuppressWarnings("NullAway.Init") // picocli sets the options
  public SimulateCommand() {}

  @Override
  public Integer call() throws IOException {
    long[] range = range();
    SimOptions options = options();
    List<SimAttack> chosen = attacks(options);
    if (jobs < 1) {
      throw usage("--jobs is " + jobs + "; expected 1 or more");
    }
    try {
      if (bug != null) {
        return PlantedBugs.simulate(
            bug,
            spec.commandLine(),
            (attack, seed) -> SimAttack.valueOf(attack).run(seed, options).isClean());
      }
      if (bugs != null) {
        PlantedBugs.Search search = new PlantedBugs.Search(chosen, range[0], range[1], starts());
        return new PlantedBugs(out(), jobs).hunt(bugs, search, writesTable);
      }
    } catch (PlantedBugException wrong) {
      throw usage(wrong.getMessage());
    }
    beganNanos = System.nanoTime();
    progressNanos = beganNanos;
    Console console = new Console(spec.commandLine().getErr(), terminal);
    long last = minutes == null ? range[1] : Long.MAX_VALUE - 1;
    Thread onCtrlC = new Thread(() -> summary(console), "simulate-summary");
    Runtime.getRuntime().addShutdownHook(onCtrlC);
    try (Seeds<List<Run>> all = new Seeds<>(range[0], last, jobs, it -> run(chosen, it, options))) {
      do {
        for (Run run : all.next()) {
          if (trace || !run.repeats() || run.outcome().undecided() || !run.outcome().isClean()) {
            console.clear();
          }
          count(run);
        }
        progress(console, range[0] + countSeed());
      } while ((violations == 0 || keepGoing) && all.hasNext() && isTimeLeft());
      summary(console);
    } finally {
      RunCommand.removeHook(onCtrlC);
    }
    return violations > 0 ? RunExit.INVALID : undecided > 0 ? RunExit.UNKNOWN : RunExit.VALID;
  }

  /** In code with a planted bug: takes the test of an attack and a seed on the code without it. */
  @Override
  public void accept(BiPredicate<String, Long> control) {
    isCleanWithoutBug = control;
  }

  private boolean isTimeLeft() {
    return minutes == null || System.nanoTime() - beganNanos < minutes * 60e9;
  }

  /**
   * One seed under one attack.
   *
   * @param repeats false if a second run had another hash
   * @param counts false if the seed also fails without the planted bug
   */
  private record Run(SimAttack attack, SimOutcome outcome, boolean repeats, boolean counts) {}

  /** Runs on any thread. */
  private List<Run> run(List<SimAttack> chosen, long seed, SimOptions options) {
    List<Run> made = new ArrayList<>();
    for (SimAttack attack : chosen) {
      SimOutcome outcome = attack.run(seed, options);
      boolean repeats = !twice || attack.run(seed, options).hash() == outcome.hash();
      boolean counts = outcome.isClean() || isCleanWithoutBug.test(attack.name(), seed);
      made.add(new Run(attack, outcome, repeats, counts));
      if (!keepGoing && (!repeats || (counts && !outcome.isClean()))) {
        break;
      }
    }
    return made;
  }

  /** Returns how many seeds had ended before. */
  private synchronized long countSeed() {
    return runs++;
  }

  private synchronized void add(Run run) {
    SimOutcome outcome = run.outcome();
    virtualNanos += outcome.virtualNanos();
    events += outcome.events();
    operations += outcome.operations();
    entries += outcome.entries();
    leases += outcome.leases();
    coverage.add(outcome.coverage());
    undecided += outcome.undecided() ? 1 : 0;
    violations += !run.repeats() || (run.counts() && !outcome.isClean()) ? 1 : 0;
  }

  private void count(Run run) throws IOException {
    SimOutcome outcome = run.outcome();
    long seed = outcome.seed();
    add(run);
    if (trace) {
      outcome.schedule().forEach(out()::println);
      outcome.trace().forEach(out()::println);
    }
    if (outcome.undecided()) {
      out().println("seed " + seed + ": the checker exceeded its budget");
    }
    if (!run.repeats()) {
      out().println("seed " + seed + ": two runs have different hashes (I18)");
    } else if (!run.counts()) {
      spec.commandLine().getErr().println("seed " + seed + " also fails without the bug");
    } else if (!outcome.isClean()) {
      SimFailure failure = SimFailure.of(run.attack(), outcome, !asDrawn);
      failed(run.attack(), planted == null ? failure : failure.withBug(planted));
    }
  }

  private void failed(SimAttack attack, SimFailure failure) throws IOException {
    Path parent = attack == SimAttack.SIMULATION ? reports : reports.resolve(attack.title());
    Path report = SimReport.write(parent, failure);
    if (json) {
      ObjectNode found = (ObjectNode) new ObjectMapper().readTree(SimReport.json(failure, report));
      out().println(found.put("attack", attack.title()));
    } else {
      SimReport.lines(failure, report).forEach(out()::println);
      out().println("found by attack: " + attack.title());
    }
    out().flush();
  }

  private long[] range() {
    if (!seeds.matches("\\d{1,18}(\\.\\.\\d{1,18})?")) {
      throw usage("--seeds is '" + seeds + "'; expected a number or a range such as 1..100");
    }
    String[] ends = seeds.split("\\.\\.", -1);
    long from = Long.parseLong(ends[0]);
    long to = Long.parseLong(ends[ends.length - 1]);
    if (to < from || to - from > SEEDS_MAX) {
      throw usage(
          "--seeds is '%s'; expected an ascending range of at most %s seeds, such as 1..100"
              .formatted(seeds, SEEDS_MAX));
    }
    return new long[] {from, to};
  }

  private int starts() {
    if (starts < 1 || starts > STARTS_MAX) {
      throw usage("--starts is " + starts + "; expected 1 to " + STARTS_MAX);
    }
    return starts;
  }

  private List<SimAttack> attacks(SimOptions options) {
    List<SimAttack> all = List.of(SimAttack.values());
    if (attacks == null) {
      return planted == null && bugs == null
          ? List.of(SimAttack.SIMULATION)
          : all.stream().filter(attack -> attack.objection(options).isEmpty()).toList();
    }
    List<String> titles = all.stream().map(SimAttack::title).toList();
    List<String> named = List.of(attacks.split(",", -1));
    if (!titles.containsAll(named)) {
      throw usage("--attacks is '" + attacks + "'; expected some of " + String.join(",", titles));
    }
    List<SimAttack> chosen = all.stream().filter(it -> named.contains(it.title())).toList();
    for (SimAttack attack : chosen) {
      Optional<String> objection = attack.objection(options);
      if (objection.isPresent()) {
        throw usage("the attack " + attack.title() + " " + objection.get());
      }
    }
    return chosen;
  }

  private SimOptions options() {
    try {
      ScheduleFilter kept =
          new ScheduleFilter(
              keepFaults == null ? null : ScheduleFilter.parse(keepFaults),
              keepOperations == null ? null : ScheduleFilter.parse(keepOperations));
      return SimOptions.DRAWN
          .withPeers(peers)
          .withClients(clients)
          .withFaultMillis(faultMillis)
          .withFaults(faults == null ? null : faultsNamed(faults))
          .withTracing(trace)
          .withKept(kept);
    } catch (IllegalArgumentException wrong) {
      throw usage(wrong.getMessage());
    }
  }

  private static Set<Fault> faultsNamed(String names) {
    Set<Fault> named = EnumSet.noneOf(Fault.class);
    if (names.equals("none")) {
      return named;
    }
    for (String name : names.split(",", -1)) {
      named.add(
          Arrays.stream(Fault.values())
              .filter(fault -> fault.title().equals(name))
              .findFirst()
              .orElseThrow(
                  () ->
                      new IllegalArgumentException(
                          "--faults contains '"
                              + name
                              + "'; expected none or some of "
                              + Arrays.stream(Fault.values())
                                  .map(Fault::title)
                                  .collect(Collectors.joining(",")))));
    }
    return named;
  }

  private CommandLine.ParameterException usage(@Nullable String message) {
    return new CommandLine.ParameterException(spec.commandLine(), String.valueOf(message));
  }

  private PrintWriter out() {
    return spec.commandLine().getOut();
  }

  private double realSeconds() {
    return (System.nanoTime() - beganNanos) / 1e9;
  }

  /** Once a second on a terminal, and once a minute in a log. */
  private void progress(Console console, long seed) {
    if (json || System.nanoTime() - progressNanos < (terminal ? 1 : 60) * 1_000_000_000L) {
      return;
    }
    progressNanos = System.nanoTime();
    String state =
        String.format(
            Locale.ROOT,
            "seed %d: %d runs, %.1f seeds/s, %.0f simulated s per s, %d violations",
            seed,
            runs,
            runs / realSeconds(),
            virtualNanos / 1e9 / realSeconds(),
            violations);
    if (terminal) {
      console.tick(state);
    } else {
      console.say(state);
    }
  }

  /** Prints the totals once: at the end, or from another thread after Ctrl-C. */
  private synchronized void summary(Console console) {
    if (summarised) {
      return;
    }
    summarised = true;
    console.clear();
    double real = realSeconds();
    if (json) {
      ObjectNode end = new ObjectMapper().createObjectNode();
      end.put("runs", runs).put("violations", violations).put("undecided", undecided);
      end.put("virtualSeconds", virtualNanos / 1e9).put("realSeconds", real);
      end.put("events", events).put("operations", operations);
      end.put("entries", entries).put("leases", leases);
      ObjectNode marks = end.putObject("coverage");
      coverage.marks().forEach(marks::put);
      ObjectNode exemptions = end.putObject("exemptions");
      coverage.exemptions().forEach(exemptions::put);
      out().println(end);
    } else {
      if (counters) {
        print("rare paths:", coverage.marks());
        print("exemptions from checks:", coverage.exemptions());
      }
      out()
          .printf(
              Locale.ROOT,
              "%d seeds in %.1f s: %.1f seeds/s, %.0f simulated seconds per second, %d committed"
                  + " entries, %d leases; %d violations, %d undecided%n",
              runs,
              real,
              runs / real,
              virtualNanos / 1e9 / real,
              entries,
              leases,
              violations,
              undecided);
    }
    out().flush();
  }

  private void print(String heading, Map<String, Long> counts) {
    out().println(heading);
    counts.forEach((name, times) -> out().printf(Locale.ROOT, "%10d  %s%n", times, name));
  }
}
