package io.holdfast.bench.compare;

import io.holdfast.bench.worker.Setup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of {@code compare} that say what is measured. */
final class PlanOptions {
  private static final int KILLS = 30;
  private static final List<String> ARRIVALS = List.of("100", "1000");
  private static final int STOPS = Statistics.SAMPLES_MIN;
  private static final int RESTARTS = Statistics.SAMPLES_MIN;

  @Mixin private final TimingOptions timing = new TimingOptions();
  @Mixin private final ZoneOptions zones = new ZoneOptions();
  @Mixin private final BurstOptions bursts = new BurstOptions();

  @Option(
      names = "--parts",
      paramLabel = "PART",
      split = ",",
      description = {
        "What to measure (default: throughput, and the arrivals, failovers, restarts, zones"
            + " and bursts whose options are given; with --baseline, also cold and all of these but zones and burst).",
        "Known: ${sys:holdfast.parts}."
      })
  private @Nullable List<String> parts;

  @Option(
      names = "--full",
      description =
          "Measure all parts except light, commands, libraries, ageing, scale and links; burst only if one of its options is given.")
  private boolean full;

  @Option(
      names = "--columns",
      paramLabel = "CLIENTSxLOCKS",
      split = ",",
      defaultValue = "1x1,16x16,64x64,16x1",
      description = "Loads to measure (default: ${DEFAULT-VALUE}).")
  private List<String> columns = new ArrayList<>();

  @Option(
      names = "--starts",
      paramLabel = "N",
      defaultValue = "3",
      description =
          "New clusters for each load of 'cold' and 'cold-arrivals', and new installations in 'commands' (default: ${DEFAULT-VALUE}).")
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
      names = "--clients",
      paramLabel = "N",
      split = ",",
      defaultValue = "1,4,16,64,256,1024",
      description = "Points of the parts 'clients' and 'peers' (default: ${DEFAULT-VALUE}).")
  private List<Integer> clients = new ArrayList<>();

  @Option(
      names = "--held-locks",
      paramLabel = "N",
      split = ",",
      defaultValue = "1000,10000,100000,1000000",
      description = "Points of the part 'held-locks' (default: ${DEFAULT-VALUE}).")
  private List<Integer> heldLocks = new ArrayList<>();

  @Option(
      names = "--scale-sessions",
      paramLabel = "N",
      defaultValue = "100000",
      description =
          "Sessions in the part 'scale'; 0 for no such state (default: ${DEFAULT-VALUE}).")
  private int scaleSessions;

  @Option(
      names = "--scale-locks",
      paramLabel = "N",
      defaultValue = "1000000",
      description =
          "Held locks in the part 'scale'; 0 for no such state (default: ${DEFAULT-VALUE}).")
  private int scaleLocks;

  @Option(
      names = "--link-kilobits",
      paramLabel = "N",
      split = ",",
      defaultValue = "1000,10000,100000",
      description = "Rates per second in the part 'links' (default: ${DEFAULT-VALUE}).")
  private List<Integer> linkRates = new ArrayList<>();

  @Option(
      names = "--link-delays",
      paramLabel = "N",
      split = ",",
      defaultValue = "1,50,200",
      description = "Delays each way in the part 'links', in ms (default: ${DEFAULT-VALUE}).")
  private List<Integer> linkDelays = new ArrayList<>();

  @Option(
      names = "--histories",
      paramLabel = "DIR",
      description = "The part 'commands' also times 'holdfast check' on all files of this folder.")
  private @Nullable Path histories;

  Plan plan(SystemOptions systems, OptionCheck check) {
    check.requireAtLeast(0, "--starts", starts);
    check.requireAtLeast(0, "--failovers", Objects.requireNonNullElse(failOvers, 0));
    clients.forEach(count -> check.requireAtLeast(1, "--clients", count));
    heldLocks.forEach(count -> check.requireAtLeast(1, "--held-locks", count));
    check.requireAtLeast(0, "--scale-sessions", scaleSessions);
    check.requireAtLeast(0, "--scale-locks", scaleLocks);
    Set<Part> chosen = chosenParts(systems.hasBaseline(), check);
    chosen.stream()
        .filter(part -> !full || part != Part.ZONES)
        .forEach(part -> systems.requireOneFor(part, check));
    if (systems.hasBaseline()
        && !Collections.disjoint(chosen, List.of(Part.AGEING, Part.SCALE, Part.LINKS))) {
      throw check.refusal(
          "ageing, scale and links measure no --baseline; run them in its checkout");
    }
    if (histories != null && !(chosen.contains(Part.COMMANDS) && Files.isDirectory(histories))) {
      throw check.refusal("--histories needs a folder, and commands in --parts");
    }
    // Without --full, --parts or --baseline, an optional part runs only if its option is given.
    boolean runsOptional = full || parts != null || systems.hasBaseline();
    List<Load> pairs = check.parsed(columns, Load.Pairs::parse, "--columns");
    List<Load> warm =
        check.parsed(Objects.requireNonNullElse(arrivals, ARRIVALS), Load::arrivals, "--arrivals");
    List<Load> cold =
        check.parsed(
            Objects.requireNonNullElse(coldArrivals, List.of("20")),
            Load::coldArrivals,
            "--cold-arrivals");
    return new Plan(
        chosen,
        pairs,
        clients,
        heldLocks.stream().distinct().sorted().toList(),
        runsOptional || arrivals != null ? warm : List.of(),
        runsOptional || coldArrivals != null ? cold : List.of(),
        zones.plan(warm, pairs, check),
        bursts.plan(check),
        new Plan.Scale(scaleSessions, scaleLocks),
        links(check),
        Optional.ofNullable(histories),
        new Plan.Trials(
            starts,
            trials("--kills", kills != null ? kills : failOvers, runsOptional ? KILLS : 0, check),
            trials("--stops", stops != null ? stops : failOvers, runsOptional ? STOPS : 0, check),
            trials("--restarts", restarts, runsOptional ? RESTARTS : 0, check)),
        timing.timing(check));
  }

  private List<Setup.LinkShape> links(OptionCheck check) {
    linkRates.forEach(rate -> check.requireAtLeast(1, "--link-kilobits", rate));
    linkDelays.forEach(delay -> check.requireAtLeast(0, "--link-delays", delay));
    return linkRates.stream()
        .flatMap(rate -> linkDelays.stream().map(delay -> new Setup.LinkShape(rate, delay)))
        .distinct()
        .toList();
  }

  private Set<Part> chosenParts(boolean hasBaseline, OptionCheck check) {
    Set<Part> chosen = EnumSet.noneOf(Part.class);
    if (parts != null) {
      if (full) {
        throw check.refusal("--full and --parts are mutually exclusive");
      }
      chosen.addAll(check.parsed(parts, Part::parse, "--parts"));
      if (zones.isGiven() && !chosen.contains(Part.ZONES)) {
        throw check.refusal("--peers and --delays need zones in --parts");
      }
      if (bursts.isGiven() && !chosen.contains(Part.BURST)) {
        throw check.refusal("--bursts, --burst-hosts and --burst-tls-hosts need burst in --parts");
      }
      return chosen;
    }
    chosen.addAll(
        full
            ? EnumSet.complementOf(Part.onRequest())
            : EnumSet.of(
                Part.COLD_ARRIVALS, Part.THROUGHPUT, Part.ARRIVALS, Part.FAILOVER, Part.RESTART));
    if (hasBaseline) {
      chosen.add(Part.COLD);
    }
    if (zones.isGiven()) {
      chosen.add(Part.ZONES);
    }
    if (bursts.isGiven()) {
      chosen.add(Part.BURST);
    }
    return chosen;
  }

  private static int trials(
      String option, @Nullable Integer given, int standard, OptionCheck check) {
    int trials = Objects.requireNonNullElse(given, standard);
    check.requireAtLeast(0, option, trials);
    return trials;
  }
}
