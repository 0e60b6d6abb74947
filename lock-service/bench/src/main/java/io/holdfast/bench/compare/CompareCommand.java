package io.holdfast.bench.compare;

import io.holdfast.cli.cluster.Folders;
import io.holdfast.cli.cluster.ProcessCpu;
import io.holdfast.cli.text.InUnits;
import io.holdfast.server.storage.DurableFile;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code holdfast compare}: the same work on Holdfast and its peers, in turns. */
@Command(
    name = "holdfast compare",
    mixinStandardHelpOptions = true,
    description = "Measure Holdfast and other lock services with the same load, in turns.",
    footer = {
      "",
      "Outside the part 'zones', every system runs three members and one client process on this"
          + " machine, with the same"
          + " JVM, heap limit and collector. Each round loads one system at a time while the others idle. A client is"
          + " a thread that acquires and releases a lock in a loop. Overlapping grants fail the"
          + " run. The parts 'cold-arrivals', 'arrivals' and 'restart' instead make acquires due at"
          + " a fixed rate, and measure each from its due time.",
      "",
      "Exit codes: 0 done, 1 a system failed or granted a lock twice, 2 usage,"
          + " 3 slower than the baseline.",
      "",
      "Examples:",
      "  holdfast compare --systems holdfast,zookeeper --rounds 3",
      "  holdfast compare --columns 64x64 --seconds 5 --failovers 5",
      "  holdfast compare --systems holdfast,etcd --parts arrivals,failover,restart",
      "  holdfast compare --systems holdfast --baseline ../last-release --rounds 9",
      "  holdfast compare --parts zones --peers 3,5 --delays 1,10",
      "  holdfast compare --full --out results"
    })
public final class CompareCommand implements Callable<Integer> {
  private static final int EXIT_SLOWER = 3;
  private static final int KILLS = 30;
  private static final int DELAY_MILLIS_MAX = 1_000;
  private static final List<String> ARRIVALS = List.of("100", "1000");
  private static final int STOPS = Statistics.SAMPLES_MIN;
  private static final int RESTARTS = Statistics.SAMPLES_MIN;

  /** Folder of the other systems' modules; the launcher knows it. */
  private final Path rivals =
      Path.of(System.getProperty("holdfast.rivals", "lock-service/bench/rivals")).toAbsolutePath();

  private final Path checkout = Path.of(System.getProperty("holdfast.checkout", "."));

  @Spec private CommandSpec spec;

  @Option(
      names = "--systems",
      paramLabel = "NAME",
      split = ",",
      description = {
        "Which systems (default: all that can run).",
        "Known: ${sys:holdfast.systems}."
      })
  private @Nullable List<String> systems;

  @Option(
      names = "--baseline",
      paramLabel = "CHECKOUT",
      description = "Also measure the Holdfast of another checkout, and report a loss against it.")
  private @Nullable Path baseline;

  @Option(
      names = "--columns",
      paramLabel = "CLIENTSxLOCKS",
      split = ",",
      defaultValue = "1x1,16x16,64x64,16x1",
      description = "Loads to measure (default: ${DEFAULT-VALUE}).")
  private List<String> columns;

  @Option(
      names = "--in-flight",
      paramLabel = "N",
      split = ",",
      defaultValue = "1,16,128",
      description = "Commands in flight in replicated logs (default: ${DEFAULT-VALUE}).")
  private List<String> inFlight;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "3",
      description = "Number of rounds for each system (default: ${DEFAULT-VALUE}).")
  private int rounds;

  @Option(
      names = "--seconds",
      converter = InUnits.WholeSeconds.class,
      paramLabel = "SECONDS",
      defaultValue = "5",
      description = "Measured time per system and round (default: ${DEFAULT-VALUE}).")
  private int seconds;

  @Option(
      names = "--warm-up",
      converter = InUnits.WholeSeconds.class,
      paramLabel = "SECONDS",
      defaultValue = "2",
      description = "Warm-up before each measurement (default: ${DEFAULT-VALUE}).")
  private int warmUp;

  @Option(
      names = "--first-warm-up",
      converter = InUnits.WholeSeconds.class,
      paramLabel = "SECONDS",
      defaultValue = "10",
      description = "Minimum time of each warm-up load after a start (default: ${DEFAULT-VALUE}).")
  private int firstWarmUp;

  @Option(
      names = "--first-warm-up-max",
      converter = InUnits.WholeSeconds.class,
      paramLabel = "SECONDS",
      defaultValue = "120",
      description = "End that warm-up even if the rate still rises (default: ${DEFAULT-VALUE}).")
  private int firstWarmUpMax;

  @Option(
      names = "--starts",
      paramLabel = "N",
      defaultValue = "3",
      description =
          "New clusters for each load of 'cold' and 'cold-arrivals' (default: ${DEFAULT-VALUE}).")
  private int starts;

  @Option(names = "--failovers", paramLabel = "N", description = "Sets both --kills and --stops.")
  private @Nullable Integer failOvers;

  @Option(
      names = "--kills",
      paramLabel = "N",
      description = "Failovers after SIGKILL of the leader (default: " + KILLS + ").")
  private @Nullable Integer kills;

  @Option(
      names = "--stops",
      paramLabel = "N",
      description = "Failovers after SIGSTOP of the leader (default: " + STOPS + ").")
  private @Nullable Integer stops;

  @Option(
      names = "--restarts",
      paramLabel = "N",
      description = "Graceful rolling restarts (default: " + RESTARTS + ").")
  private @Nullable Integer restarts;

  @Option(
      names = "--arrivals",
      paramLabel = "N",
      split = ",",
      description = "Acquires per second on a warm cluster (default: 100,1000).")
  private @Nullable List<String> arrivals;

  @Option(
      names = "--cold-arrivals",
      paramLabel = "N",
      split = ",",
      description = "Acquires per second on a new cluster (default: 20).")
  private @Nullable List<String> coldArrivals;

  @Option(
      names = "--extra-seconds",
      converter = InUnits.WholeSeconds.class,
      paramLabel = "SECONDS",
      description = {
        "Maximum extra time per measurement, to replace seconds that other processes disturbed",
        "(default: twice --seconds)."
      })
  private @Nullable Integer extraSeconds;

  @Option(
      names = "--parts",
      paramLabel = "PART",
      split = ",",
      description = {
        "What to measure (default: throughput, and the arrivals, failovers, restarts and zones"
            + " whose options are given; with --baseline, also cold and all of these but zones).",
        "Known: ${sys:holdfast.parts}."
      })
  private @Nullable List<String> parts;

  @Option(
      names = "--full",
      description = "Measure all parts. Replicated logs run only if --systems names them.")
  private boolean full;

  @Option(
      names = "--clients",
      paramLabel = "N",
      split = ",",
      defaultValue = "1,4,16,64,256,1024",
      description = "Points of the parts 'clients' and 'peers' (default: ${DEFAULT-VALUE}).")
  private List<Integer> clients;

  @Option(
      names = "--held-locks",
      paramLabel = "N",
      split = ",",
      defaultValue = "1000,10000,100000,1000000",
      description = "Points of the part 'held-locks' (default: ${DEFAULT-VALUE}).")
  private List<Integer> heldLocks;

  @Option(
      names = "--peers",
      paramLabel = "N",
      split = ",",
      description = {
        "Sizes of the clusters in the part 'zones', from 3 to 9 (default: 3,5).",
        "That part measures holdfast, zookeeper and etcd."
      })
  private @Nullable List<Integer> peers;

  @Option(
      names = "--delays",
      converter = InUnits.Millis.class,
      paramLabel = "MILLIS",
      split = ",",
      description = {
        "Delays each way in the part 'zones', from 0 to 1000 ms (default: 1,10).",
        "The shortest and the longest also make the uneven case."
      })
  private @Nullable List<Double> delays;

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description = "Write performance.md, performance.json and the SVG charts to this folder.")
  private @Nullable Path out;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "Directory for temporary data, on the disk to measure (default: /var/tmp).")
  private @Nullable Path data;

  @Option(
      names = "--record",
      paramLabel = "DIR",
      description = {
        "Measure nothing, but write a short history of each lock service to this folder,",
        "for 'holdfast check'."
      })
  private @Nullable Path record;

  @Option(names = "--json", paramLabel = "FILE", description = "Write every round as JSON.")
  private @Nullable Path json;

  @Option(names = "--markdown", paramLabel = "FILE", description = "Write the table as Markdown.")
  private @Nullable Path markdown;

  /** Runs the command. */
  public static void main(String[] arguments) {
    System.setProperty("holdfast.systems", String.join(", ", Contender.ids()));
    System.setProperty("holdfast.parts", Part.ids());
    CommandLine commandLine = new CommandLine(new CompareCommand());
    commandLine.setExecutionExceptionHandler(
        (failure, command, parsed) -> {
          command.getErr().println("holdfast: " + failure.getMessage());
          return 1;
        });
    System.exit(commandLine.execute(arguments));
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (!ProcessCpu.isKnown()) {
      throw new IOException("CPU time is read from /proc, which this system does not have");
    }
    Plan plan = plan();
    Results results = new Results();
    List<Contender> contenders = available(results);
    Programs programs =
        new Programs(
            rivals,
            Build.prepare(checkout),
            baseline == null ? Optional.empty() : Optional.of(Build.prepare(baseline)));
    Path directory = Files.createTempDirectory(dataRoot(), "holdfast-compare-");
    if (record != null) {
      return record(contenders, programs, directory, Files.createDirectories(record));
    }
    PrintWriter err = spec.commandLine().getErr();
    Turns turns = new Turns(plan.timing(), programs, directory, results, err);
    Thread cleaning = new Thread(() -> clean(turns, directory));
    Runtime.getRuntime().addShutdownHook(cleaning);
    Machine machine = Machine.examine(directory);
    err.println(machine);
    results.failures().forEach((system, why) -> err.println(system + ": " + why));
    Report report = new Report(results, machine, commandText(), contenders, plan);
    Schedule schedule = new Schedule(plan, contenders, turns, results);
    for (Part part : plan.parts()) {
      schedule.run(part);
      save(report);
    }
    spec.commandLine().getOut().print(report.text());
    spec.commandLine().getOut().flush();
    if (!turns.isClean()) {
      return 1;
    }
    return report.losses().isEmpty() ? 0 : EXIT_SLOWER;
  }

  Plan plan() {
    if (full && parts != null) {
      throw new ParameterException(spec.commandLine(), "--full and --parts are mutually exclusive");
    }
    int extra = Objects.requireNonNullElse(extraSeconds, 2 * seconds);
    requireAtLeast(1, "--rounds", rounds);
    requireAtLeast(0, "--starts", starts);
    requireAtLeast(0, "--failovers", Objects.requireNonNullElse(failOvers, 0));
    requireAtLeast(1, "--seconds", seconds);
    requireAtLeast(0, "--extra-seconds", extra);
    clients.forEach(count -> requireAtLeast(1, "--clients", count));
    heldLocks.forEach(count -> requireAtLeast(1, "--held-locks", count));
    return new Plan(
        chosenParts(),
        parsed(columns, Load.Pairs::parse, "--columns"),
        parsed(inFlight, Load.Commands::parse, "--in-flight"),
        clients,
        heldLocks.stream().distinct().sorted().toList(),
        parsed(orDefault(arrivals, ARRIVALS, List.of()), Load::arrivals, "--arrivals"),
        parsed(
            orDefault(coldArrivals, List.of("20"), List.of()),
            Load::coldArrivals,
            "--cold-arrivals"),
        zonePlan(),
        new Plan.Trials(
            starts,
            trials("--kills", kills != null ? kills : failOvers, KILLS),
            trials("--stops", stops != null ? stops : failOvers, STOPS),
            trials("--restarts", restarts, RESTARTS)),
        new Plan.Timing(rounds, seconds, extra, warmUp, firstWarmUp, firstWarmUpMax));
  }

  private ZonePlan zonePlan() {
    List<Integer> sizes = Objects.requireNonNullElse(peers, List.of(3, 5));
    List<Double> millis = Objects.requireNonNullElse(delays, List.of(1.0, 10.0));
    requireWithin(ZonePlan.PEERS_MIN, ZonePlan.PEERS_MAX, "--peers", sizes);
    requireWithin(0, DELAY_MILLIS_MAX, "--delays", millis);
    if (!full && systems != null && chosenParts().contains(Part.ZONES) && !hasZones(systems)) {
      throw new ParameterException(
          spec.commandLine(), "the part zones needs holdfast, zookeeper or etcd in --systems");
    }
    return new ZonePlan(
        sizes,
        millis.stream().map(it -> Math.round(it * 1_000)).toList(),
        parsed(Objects.requireNonNullElse(arrivals, ARRIVALS), Load::arrivals, "--arrivals"),
        parsed(columns, Load.Pairs::parse, "--columns"));
  }

  private boolean hasZones(List<String> ids) {
    List<Contender> able = Contender.inZones(ZonePlan.PEERS_MIN);
    return parsed(ids, Contender::parse, "--systems").stream()
        .anyMatch(system -> able.stream().anyMatch(it -> it.isOf(system)));
  }

  private Set<Part> chosenParts() {
    boolean namesZones = peers != null || delays != null;
    if (full) {
      return EnumSet.allOf(Part.class);
    }
    Set<Part> chosen = EnumSet.noneOf(Part.class);
    if (parts != null) {
      chosen.addAll(parsed(parts, Part::parse, "--parts"));
      if (namesZones && !chosen.contains(Part.ZONES)) {
        throw new ParameterException(
            spec.commandLine(), "--peers and --delays need zones in --parts");
      }
      return chosen;
    }
    chosen.addAll(
        List.of(Part.COLD_ARRIVALS, Part.THROUGHPUT, Part.ARRIVALS, Part.FAILOVER, Part.RESTART));
    if (baseline != null) {
      chosen.add(Part.COLD);
    }
    if (namesZones) {
      chosen.add(Part.ZONES);
    }
    return chosen;
  }

  /** Without --full, --parts or --baseline, an optional part runs only if its option is given. */
  private <T> T orDefault(@Nullable T given, T standard, T nothing) {
    return Objects.requireNonNullElse(
        given, full || parts != null || baseline != null ? standard : nothing);
  }

  private int trials(String option, @Nullable Integer given, int standard) {
    int trials = orDefault(given, standard, 0);
    requireAtLeast(0, option, trials);
    return trials;
  }

  /** One system after the other, so that none disturbs another. */
  private int record(List<Contender> contenders, Programs programs, Path directory, Path target)
      throws IOException {
    PrintWriter lines = spec.commandLine().getOut();
    try {
      for (Contender contender : contenders) {
        if (contender.work() != Contender.Work.PAIRS) {
          continue;
        }
        Path file = target.resolve(contender.id() + ".jsonl");
        Path data = directory.resolve(contender.id());
        try (WorkerProcess worker = WorkerProcess.start(contender, programs, data)) {
          worker.awaitReady();
          worker.record("orders/42", file);
          lines.println(worker.version() + ": " + file);
          lines.flush();
        }
      }
    } finally {
      Folders.delete(directory);
    }
    return 0;
  }

  /** Runs at the end of this process, however it ends. */
  private static void clean(Turns turns, Path directory) {
    turns.close();
    try {
      Folders.delete(directory);
    } catch (IOException e) {
      System.err.println(directory + " could not be deleted: " + e);
    }
  }

  private List<Contender> available(Results results) {
    List<Contender> wanted =
        systems != null
            ? parsed(systems, Contender::parse, "--systems")
            : Contender.ALL.stream()
                .filter(it -> !full || it.work() == Contender.Work.PAIRS)
                .toList();
    List<Contender> found = new ArrayList<>();
    for (Contender contender : wanted) {
      contender
          .requirement()
          .missing(rivals)
          .ifPresentOrElse(
              why -> results.failed(contender.title(), "not measured: " + why),
              () -> found.add(contender));
    }
    if (baseline != null) {
      if (!found.contains(Contender.HOLDFAST)) {
        throw new ParameterException(spec.commandLine(), "--baseline needs holdfast in --systems");
      }
      found.add(found.indexOf(Contender.HOLDFAST) + 1, Contender.BASELINE);
    }
    return found;
  }

  private Path dataRoot() throws IOException {
    if (data != null) {
      return Files.createDirectories(data);
    }
    Path root = Path.of("/var/tmp");
    if (Files.getFileStore(root).type().equals("tmpfs")) {
      throw new IOException("/var/tmp is in memory; use --data to choose a directory on a disk");
    }
    return root;
  }

  /** Runs after each part, so that a later failure loses nothing. */
  private void save(Report report) throws IOException {
    if (out != null) {
      report.writeTo(Files.createDirectories(out));
    }
    if (json != null) {
      DurableFile.writeOutput(json, report.json());
    }
    if (markdown != null) {
      DurableFile.writeOutput(markdown, report.markdown());
    }
  }

  /** Absolute paths are cut to their last name, because reports are published. */
  private String commandText() {
    List<String> words = new ArrayList<>(List.of("holdfast compare"));
    for (String word : spec.commandLine().getParseResult().originalArgs()) {
      words.add(word.replaceFirst("^(--[a-z]+=)?/(.*/)?(?=[^/])", "$1"));
    }
    return String.join(" ", words);
  }

  private <T> List<T> parsed(List<String> texts, Function<String, T> parser, String option) {
    try {
      return texts.stream().<T>map(parser).toList();
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), option + ": " + e.getMessage());
    }
  }

  private void requireWithin(int least, int most, String option, List<? extends Number> values) {
    if (values.isEmpty()
        || !values.stream().allMatch(it -> it.doubleValue() >= least && it.doubleValue() <= most)) {
      throw new ParameterException(
          spec.commandLine(),
          option + " must be from " + least + " to " + most + "; it is " + values);
    }
  }

  private void requireAtLeast(int least, String option, int value) {
    if (value < least) {
      throw new ParameterException(
          spec.commandLine(), option + " must be " + least + " or more; it is " + value);
    }
  }
}
