package io.holdfast.chaos.cli;

import io.holdfast.chaos.containers.ImageException;
import io.holdfast.chaos.descriptor.SystemFile;
import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.Testbed;
import io.holdfast.chaos.plan.RunSettings;
import io.holdfast.chaos.planted.PlantedBugException;
import io.holdfast.chaos.report.RunFolder;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.run.Conductor;
import io.holdfast.chaos.simulation.SimulatedConductor;
import io.holdfast.chaos.system.SystemUnderTest;
import io.holdfast.chaos.workload.Workload;
import io.holdfast.chaos.workload.WorkloadContext.Load;
import io.holdfast.chaos.workload.Workloads;
import io.holdfast.cli.cluster.RunningJava;
import io.holdfast.cli.text.Durations;
import io.holdfast.cli.text.MaskingWriter;
import io.holdfast.pages.ShellQuotes;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code holdfast chaos run}: one attack. */
@Command(
    name = "run",
    description = "Inject faults into a cluster, check its clients' history, and write a report.",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    footer = {
      "",
      "Exit codes: 0 valid, 1 invalid, 2 usage, 3 unknown.",
      "",
      "Example:",
      "  holdfast chaos run --faults kill,pause,partition --time-limit 60s"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the options
final class RunCommand implements Callable<Integer> {
  private static final long CLEAN_UP_SECONDS_MAX = 60;
  static final String FAILURE_FILE = "--failure-file";
  static final String SECURED = "--secured";
  static final DateTimeFormatter STAMP =
      DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT);

  @Spec private CommandSpec spec;

  @Option(
      names = "--system",
      paramLabel = "NAME|FILE",
      defaultValue = "holdfast",
      description =
          "The lock service under test: a name, or a descriptor (*.json; see"
              + " docs/other-systems.md). Systems other than holdfast run in containers, or on a descriptor's hosts. Default: ${DEFAULT-VALUE}")
  private String systemName;

  @Option(
      names = "--on",
      paramLabel = "WHERE",
      defaultValue = "processes",
      description = "Where the peers run: processes (on this machine), containers or simulation.")
  private String on;

  @Option(
      names = "--peers",
      paramLabel = "N",
      defaultValue = "3",
      description = "3 to 9 peers; a descriptor sets its own number. Default: ${DEFAULT-VALUE}")
  private int peers;

  @Option(
      names = "--workload",
      paramLabel = "W[,W]",
      split = ",",
      defaultValue = "fenced-lock",
      description =
          "Workloads to run; 'all' selects those that must pass on any machine. See "
              + "'chaos list workloads'. Default: ${DEFAULT-VALUE}; for a descriptor, all")
  private List<String> workloads;

  @Option(
      names = "--faults",
      paramLabel = "F[,F]",
      split = ",",
      defaultValue = "kill,pause,partition",
      description =
          "Faults to inject, 'none' or 'all'. Default: ${DEFAULT-VALUE}; with --endpoints, none; required on hosts")
  private List<String> faults;

  @Option(
      names = "--time-limit",
      paramLabel = "TIME",
      defaultValue = "60s",
      description =
          "Time from the first grant to the end of the faults. Default: " + "${DEFAULT-VALUE}")
  private String timeLimit;

  @Option(
      names = "--every",
      paramLabel = "TIME",
      defaultValue = "10s",
      description =
          "Interval between the starts of two spaced faults; other shapes come in between. Ignored in a simulation. Default: "
              + "${DEFAULT-VALUE}")
  private String every;

  @CommandLine.Mixin private ScheduleOptions scheduling = new ScheduleOptions();

  @Option(
      names = "--rate",
      paramLabel = "R",
      defaultValue = "50",
      description = "Maximum operations per second for each workload. Default: ${DEFAULT-VALUE}")
  private double rate;

  @Option(
      names = "--clients",
      paramLabel = "N",
      defaultValue = "5",
      description = "Clients per workload. Default: ${DEFAULT-VALUE}")
  private int clients;

  @Option(
      names = "--ttl",
      paramLabel = "TIME",
      defaultValue = "3s",
      description = "TTL of the clients' sessions. Default: ${DEFAULT-VALUE}")
  private String ttl;

  @Option(
      names = "--seed",
      paramLabel = "S",
      description = "Seed for the faults and the clients' choices. Default: random, and printed.")
  private @Nullable Long seed;

  @Option(
      names = "--out",
      paramLabel = "DIR",
      defaultValue = "chaos-runs",
      description = "Parent of the run's directory. Default: ${DEFAULT-VALUE}")
  private Path out;

  @Option(
      names = "--label",
      paramLabel = "NAME",
      description = "A name for the run in the index of runs.")
  private @Nullable String label;

  @Option(
      names = "--peer-set",
      paramLabel = "KEY=VALUE",
      description = "A configuration key for every peer; may be repeated.")
  private List<String> peerSettings = List.of();

  @Option(
      names = SECURED,
      arity = "0..1",
      paramLabel = "BOOLEAN",
      description =
          "Give the peers TLS on both ports and principals, as holdfast-cluster generates them. Needs openssl.")
  private boolean secured;

  @Option(
      names = "--bug",
      paramLabel = "NAME",
      description =
          "Plant this bug in every peer; see docs/generated/planted-bugs.md for their names.")
  private @Nullable String bug;

  @Option(
      names = "--upgrade-from",
      paramLabel = "JAR",
      description =
          "Start the peers from the classes in this archive, then do a rolling upgrade; "
              + "see docs/chaos.md.")
  private @Nullable Path former;

  @Option(
      names = "--dry-run",
      description =
          "Print every command that a run on existing machines could execute, and execute none.")
  private boolean dryRun;

  /** Where a night reads why the run ended without a record. */
  @Option(names = FAILURE_FILE, hidden = true)
  private @Nullable Path failureFile;

  /** A night chooses the faults, so one that this machine cannot inject is only listed. */
  @Option(names = RunSettings.SKIP_UNSUPPORTED, hidden = true)
  private boolean skipsUnsupported;

  @Mixin private ClientSetup clientSetup = new ClientSetup();

  @Override
  public Integer call() throws IOException, InterruptedException {
    try {
      return attack();
    } catch (IOException | RuntimeException e) {
      noteFailure(e instanceof CommandLine.ParameterException ? e.getMessage() : e.toString());
      throw e;
    } finally {
      clientSetup.close();
    }
  }

  private void noteFailure(@Nullable String cause) throws IOException {
    if (failureFile != null) {
      try (PrintWriter file = new PrintWriter(Files.newBufferedWriter(failureFile))) {
        PrintWriter masked = MaskingWriter.around(file);
        masked.println(cause);
        masked.flush();
      }
    }
  }

  private int attack() throws IOException, InterruptedException {
    SystemUnderTest system = Testbeds.system(spec.commandLine(), systemName);
    if (!spec.commandLine().getParseResult().hasMatchedOption("--on")) {
      on = Testbeds.of(system).get(0).name();
    }
    if (system instanceof SystemFile
        && !spec.commandLine().getParseResult().hasMatchedOption("--workload")) {
      workloads = List.of("all");
    }
    checkPeers(system);
    scheduling.load(on.equals(SimulatedConductor.ON));
    faults = scheduling.faults(faults);
    timeLimit = scheduling.timeLimit(timeLimit);
    Optional<Testbed> placed = securedIfAsked(system, testbed(system));
    clientSetup.findMachines(system, peerSettings, faults);
    if (dryRun) {
      clientSetup.printCommands();
      return RunExit.VALID;
    }
    Optional<Testbed> testbed = clientSetup.start(system, placed, faults, secured);
    on = testbed.map(Testbed::name).orElse(on);
    faults = clientSetup.faults(faults);
    if (faults.equals(List.of("all"))) {
      testbed = testbed.map(AllFaults::new);
    }
    RunSettings settings = settings(system, testbed);
    clientSetup.keepLogsIn(settings.folder());
    PrintWriter err = spec.commandLine().getErr();
    Thread runner = Thread.currentThread();
    CountDownLatch cleanedUp = new CountDownLatch(1);
    AtomicBoolean brokenOff = new AtomicBoolean();
    Thread hook =
        new Thread(
            () -> {
              brokenOff.set(true);
              breakOff(runner, cleanedUp);
            },
            "chaos-break-off");
    Runtime.getRuntime().addShutdownHook(hook);
    try {
      Console console = new Console(err, CommandLine.Help.Ansi.AUTO.enabled());
      RunRecord record =
          testbed.isEmpty()
              ? new SimulatedConductor(settings, console).run()
              : new Conductor(testbed.get(), settings, scheduling.schedule(), console).run();
      spec.commandLine().getOut().println(Summary.of(record, settings.folder()));
      if (testbed.isPresent()) {
        scheduling.shrink(testbed.get(), settings, record, console);
      }
      return RunExit.of(record);
    } catch (InterruptedException | IOException broken) {
      noteFailure(brokenOff.get() ? "the run was interrupted" : broken.getMessage());
      if (failureFile != null && broken instanceof ImageException && !brokenOff.get()) {
        Files.writeString(NightlyRuns.noImageMarker(failureFile), "");
      }
      err.println(
          brokenOff.get()
              ? interrupted(new RunFolder(settings.folder()))
              : "holdfast chaos: " + broken.getMessage());
      return RunExit.UNKNOWN;
    } finally {
      cleanedUp.countDown();
      removeHook(hook);
    }
  }

  private static String interrupted(RunFolder folder) {
    return "interrupted; all processes of the run have stopped. No report was written"
        + (Files.exists(folder.history()) ? "; the history so far is in " + folder.path() : "");
  }

  /** On Ctrl-C the run heals its faults and ends its processes, then this process ends. */
  private static void breakOff(Thread runner, CountDownLatch cleanedUp) {
    // Testcontainers removes the same containers in its own hook, and complains if they are gone.
    Thread.setDefaultUncaughtExceptionHandler((thread, thrown) -> {});
    runner.interrupt();
    try {
      if (!cleanedUp.await(CLEAN_UP_SECONDS_MAX, TimeUnit.SECONDS)) {
        System.err.println("holdfast chaos: the clean-up did not end within 60 s");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  static void removeHook(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException shuttingDown) {
      // The hook ends the process.
    }
  }

  private RunSettings settings(SystemUnderTest system, Optional<Testbed> testbed)
      throws IOException {
    testbed
        .flatMap(Testbed::unavailableWhy)
        .ifPresent(
            why -> {
              throw wrong("--on " + on + " cannot be used on this machine: " + why);
            });
    if (testbed.isEmpty() && peers != 3 && peers != 5) {
      throw wrong("--peers must be 3 or 5 on simulation; it is " + peers);
    }
    if (!(rate > 0) || clients < 1) {
      throw wrong("--rate and --clients must be above 0; they are " + rate + ", " + clients);
    }
    LockDriver.Factory driver = clientSetup.driver(system);
    List<Workload> chosen =
        clientSetup.usable(chosenWorkloads(system, driver, testbed.isPresent()), workloads);
    List<String> chosenFaults = chosenFaults(system, testbed);
    long drawn = seed == null ? new SecureRandom().nextInt(Integer.MAX_VALUE) : seed;
    Duration limit = duration("--time-limit", timeLimit);
    Duration faultEvery = duration("--every", every);
    Duration sessionTtl = duration("--ttl", ttl);
    Load load = new Load(clients, rate, sessionTtl, Load.DEFAULT.requestTimeout());
    return new RunSettings(
        system,
        driver,
        on,
        clientSetup.peers(peers),
        chosen,
        chosenFaults,
        limit,
        faultEvery,
        load,
        drawn,
        folder(system, drawn),
        command(drawn),
        peerSettings.stream().map(it -> it.replaceFirst("=", " = ")).toList(),
        clientSetup.serviceName(system),
        recordedOptions());
  }

  private Map<String, String> recordedOptions() {
    Map<String, String> options = new TreeMap<>();
    if (!on.equals(SimulatedConductor.ON)) {
      options.put("--every", every);
    }
    if (secured) {
      options.put(SECURED, "true");
    }
    if (skipsUnsupported || faults.equals(List.of("all"))) {
      options.put(RunSettings.SKIP_UNSUPPORTED, "true");
    }
    Optional.ofNullable(bug).ifPresent(it -> options.put("--bug", it));
    Optional.ofNullable(label).ifPresent(it -> options.put("--label", it));
    return options;
  }

  private void checkPeers(SystemUnderTest system) {
    if (system.peers().isPresent()) {
      int own = system.peers().getAsInt();
      if (peers != own && spec.commandLine().getParseResult().hasMatchedOption("--peers")) {
        throw wrong("--peers is %d, but %s sets 'peers' to %d".formatted(peers, systemName, own));
      }
      peers = own;
    } else if (peers < 3 || peers > 9) {
      throw wrong("--peers must be from 3 to 9; it is " + peers);
    }
    try {
      system.checkSettings(Testbed.keys(peerSettings));
    } catch (IllegalArgumentException e) {
      throw wrong("--peer-set " + e.getMessage());
    }
  }

  private Path folder(SystemUnderTest system, long drawn) throws IOException {
    String name =
        String.join(
            "-",
            ZonedDateTime.now(ZoneOffset.UTC).format(STAMP),
            systemName.equals("holdfast") ? on : system.name(),
            workloads.size() == 1 ? workloads.get(0) : "mixed",
            Long.toString(drawn));
    Path folder = out.resolve(name);
    try {
      Files.createDirectories(out);
    } catch (IOException e) {
      throw wrong(
          "cannot create the directory " + out.toAbsolutePath() + "; choose another with --out");
    }
    if (Files.exists(folder)) {
      throw wrong("the run directory " + folder + " already exists");
    }
    return folder;
  }

  /** Where the peers run; empty for a simulation, which has no real cluster. */
  private Optional<Testbed> testbed(SystemUnderTest system) {
    if (former != null && (bug != null || !Files.isReadable(former))) {
      throw wrong("--upgrade-from needs a readable archive and no --bug");
    }
    if (on.equals(SimulatedConductor.ON) && SimulatedConductor.simulates(system)) {
      if (former != null || bug != null) {
        throw wrong(variant() + ": simulation does not support planted bugs or upgrades");
      }
      return Optional.empty();
    }
    Testbed plain =
        Testbeds.named(system, on)
            .orElseThrow(
                () ->
                    wrong(
                        "--on "
                            + on
                            + " is not available for this system; use --on with "
                            + Testbeds.names(system)
                            + ", or replace it by --endpoints for a running cluster"));
    try {
      if (former != null) {
        return Optional.of(plain.upgradingFrom(former.toAbsolutePath()));
      }
      return Optional.of(bug == null ? plain : plain.withPlanted(PlantedBugs.archive(bug)));
    } catch (PlantedBugException impossible) {
      throw wrong(variant() + ": " + impossible.getMessage());
    } catch (UnsupportedOperationException unable) {
      throw wrong(variant() + ": " + system.name() + " on " + unable.getMessage());
    }
  }

  private Optional<Testbed> securedIfAsked(SystemUnderTest system, Optional<Testbed> testbed) {
    if (!secured) {
      return testbed;
    }
    Optional<String> obstacle = testbed.flatMap(Testbed::securedUnavailableWhy);
    if (obstacle.isPresent()) {
      throw wrong(SECURED + ": " + obstacle.get());
    }
    try {
      return Optional.of(
          testbed
              .orElseThrow(() -> wrong(SECURED + " needs real peers, not --on simulation"))
              .secured());
    } catch (UnsupportedOperationException unable) {
      throw wrong(SECURED + ": " + system.name() + " on " + unable.getMessage());
    }
  }

  /** The option that gives the peers other classes. */
  private String variant() {
    return former == null ? "--bug " + bug : "--upgrade-from " + former;
  }

  private List<Workload> chosenWorkloads(
      SystemUnderTest system, LockDriver.Factory driver, boolean hasHttp) {
    List<Workload> chosen;
    try {
      chosen = Workloads.with(system.workloads()).select(workloads, driver.capabilities());
    } catch (IllegalArgumentException e) {
      throw wrong("--workload " + e.getMessage());
    }
    for (Workload workload : chosen) {
      if (workload.needsHttp() && !hasHttp && workloads.contains(workload.name())) {
        throw wrong(
            "--workload " + workload.name() + " needs HTTP, which a simulation does not have");
      }
    }
    return chosen.stream()
        .filter(it -> hasHttp || !it.needsHttp())
        .filter(it -> hasHttp || it.isSimulatedByDefault() || workloads.contains(it.name()))
        .toList();
  }

  private List<String> chosenFaults(SystemUnderTest system, Optional<Testbed> testbed) {
    List<String> known =
        testbed.isEmpty()
            ? SimulatedConductor.faults()
            : testbed.get().nemeses().stream().map(Nemesis::name).toList();

    if (faults.equals(List.of("none"))) {
      return List.of();
    }
    if (faults.equals(List.of("all")) || former != null) {
      return known;
    }
    for (String fault : faults) {
      if (!known.contains(fault)) {
        String where = "--faults " + fault + " is not available on " + on;
        throw wrong(
            Testbeds.thatKnows(system, fault)
                .map(other -> where + "; use --on " + other.name())
                .orElse(where + "; expected none, all or some of " + String.join(", ", known)));
      }
    }
    return faults;
  }

  private String command(long drawn) {
    StringBuilder command =
        new StringBuilder(RunningJava.launcher() + " chaos run" + clientSetup.arguments(on, peers));
    if (!systemName.equals("holdfast")) {
      command.append(" --system ").append(ShellQuotes.word(systemName));
    }
    command.append(" --workload ").append(String.join(",", workloads));
    command.append(" --faults ").append(String.join(",", faults));
    if (skipsUnsupported) {
      command.append(" " + RunSettings.SKIP_UNSUPPORTED);
    }
    command.append(" --time-limit ").append(ShellQuotes.word(timeLimit));
    if (!on.equals(SimulatedConductor.ON)) {
      command.append(" --every ").append(ShellQuotes.word(every)).append(scheduling.arguments());
    } else if (spec.commandLine().getParseResult().hasMatchedOption("--every")) {
      spec.commandLine()
          .getErr()
          .println(
              "holdfast chaos: --every is ignored: in a simulation the seed sets the intervals");
    }
    command.append(" --rate ").append(rate == Math.rint(rate) ? "" + (long) rate : "" + rate);
    command.append(" --clients ").append(clients).append(" --ttl ").append(ShellQuotes.word(ttl));
    peerSettings.forEach(
        setting -> command.append(" --peer-set ").append(ShellQuotes.word(setting)));
    if (secured) {
      command.append(" " + SECURED);
    }
    if (former != null) {
      command.append(" --upgrade-from ").append(former);
    }
    if (bug != null) {
      command.append(" --bug ").append(bug);
    }
    if (label != null) {
      if (!label.matches("\\w[\\w.-]*")) {
        throw wrong("--label may contain letters, digits, '.', '_' and '-'; it is '" + label + "'");
      }
      command.append(" --label ").append(label);
    }
    return command.append(" --seed ").append(drawn).toString();
  }

  private Duration duration(String option, String text) {
    Duration duration;
    try {
      duration = Durations.parse(text);
    } catch (CommandLine.TypeConversionException e) {
      throw wrong(option + ": " + e.getMessage());
    }
    if (duration.isZero()) {
      throw wrong(option + " is " + text + "; it must be longer than 0");
    }
    return duration;
  }

  private CommandLine.ParameterException wrong(String message) {
    return new CommandLine.ParameterException(spec.commandLine(), message);
  }
}
