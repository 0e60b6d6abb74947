package io.holdfast.chaos.judge;

import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.history.Figures;
import io.holdfast.chaos.history.StoredNames;
import io.holdfast.chaos.hold.HoldEvidence;
import io.holdfast.chaos.hold.HoldKind;
import io.holdfast.chaos.report.RunFact;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.report.RunRecord.Exposure;
import io.holdfast.chaos.report.RunRecord.Fault;
import io.holdfast.chaos.report.Untested;
import io.holdfast.chaos.workload.Workload;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.Outcome;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/** Decides from a history which faults and workloads count, and whether that allows a verdict. */
public final class Counting {
  /** The rule for real peers. */
  private static final String BY_HOLDS =
      "A fault counts if one client held a lock from before it, and a rival asked for that lock"
          + " until the service answered after it. A disk or power fault counts only if the service"
          + " had written to that disk.";

  /** The rule for a simulation, whose seeds would change with further clients. */
  private static final String BY_GRANTS =
      "A simulation adds no holder and no rival, so a fault counts if the workloads were granted"
          + " locks before and after it.";

  private static final String BY_SUCCESSES =
      "The workloads use no locks, so a fault counts if operations succeeded before and after it.";

  /** Why a {@linkplain HoldEvidence.Fate#CAPPED capped} hold ended during its fault. */
  static final String CAPPED =
      "the hold could not span it: the service caps the TTL, and ended such a lease as early"
          + " without a fault; its driver should report the cap";

  private final History history;
  private final RunRecord run;
  private final HoldEvidence holds;
  private final boolean byHolds;
  private final long[] grantsMillis;

  /** A run of an earlier version names no rule. It is counted by {@link #earlier}. */
  private final boolean stored;

  private final EarlierCounting earlier;

  Counting(History history, RunRecord run) {
    this.history = history;
    this.run = run;
    this.holds = new HoldEvidence(history, HoldKind.EXCLUSIVE);
    this.stored = !run.setup().countingRule();
    this.byHolds = !stored && !run.simulated() && RunFact.NO_HOLDS.in(run).isEmpty();
    this.grantsMillis = Figures.trafficMillis(history);
    this.earlier = new EarlierCounting(run, grantsMillis);
  }

  /** The rule of a run with these facts. */
  static Fact rule(String on, List<Fact> facts) {
    String real = RunFact.NO_HOLDS.in(facts).isPresent() ? BY_SUCCESSES : BY_HOLDS;
    return RunFact.COUNTING.of(on.equals(RunRecord.SIMULATION) ? BY_GRANTS : real);
  }

  static Check.Result check(Check.StoredRun run) {
    List<String> lacks = new ArrayList<>();
    run.record().faults().stream()
        .filter(it -> it.error() != null)
        .forEach(it -> lacks.add("the fault " + it.nemesis() + " failed: " + it.error()));
    RunFact.UNPROVEN.in(run.record()).ifPresent(lacks::add);
    RunFact.UNEXPLAINED_EXITS.in(run.record()).ifPresent(lacks::add);
    return Check.Result.lacking(lacks);
  }

  /** The kinds of contended holds that the history has. */
  List<HoldKind> holdKinds() {
    return Arrays.stream(HoldKind.values())
        .filter(kind -> byHolds && new HoldEvidence(history, kind).isPresent())
        .toList();
  }

  /** The faults, each with whether it counts and why. */
  List<Fault> faults() {
    return stored ? earlier.faults() : run.faults().stream().map(this::judge).toList();
  }

  private Fault judge(Fault fault) {
    Exposure exposure = Objects.requireNonNullElse(fault.exposure(), Exposure.NONE);
    if (exposure.harmlessWhy() != null) {
      return fault.counted(false, exposure.harmlessWhy());
    }
    if (isScenes(fault)) {
      return fault.counted(true, "its scenes test reads, but it met no contended hold");
    }
    if (!byHolds) {
      // What a simulation sets up at time 0, such as a large state, shapes the whole run.
      boolean met =
          grantsMillis.length > 0
              && (fault.startMillis() == 0 || grantsMillis[0] <= fault.startMillis())
              && grantsMillis[grantsMillis.length - 1]
                  >= Math.min(fault.stopMillis(), run.outcome().healMillis());
      String none = run.simulated() ? "no lock was granted" : "no operation succeeded";
      return fault.counted(met, met ? null : none + " both before and after it");
    }
    return switch (fate(fault)) {
      case NOT_CONTENDED -> fault.counted(false, "no contended hold was in place when it began");
      case NOT_ANSWERED -> fault.counted(false, "the service did not answer the rival after it");
      case LAPSED -> fault.counted(true, lapsed(exposure));
      case DISCONNECTED -> fault.counted(true, "the hold ended with its connection");
      case CAPPED -> fault.counted(true, CAPPED);
      case TAKEN -> fault.counted(true, "the rival got the lock while it was held");
      case KEPT -> fault.counted(true, "the hold spanned it, and the rival was refused");
    };
  }

  /** Such a fault meets no contended hold, so it does not stand in for others of its kind. */
  public static boolean isScenes(Fault fault) {
    return StoredNames.SCENES.equals(fault.shape());
  }

  /** Why a hold ended during its fault. */
  static String lapsed(Exposure exposure) {
    return "the hold could not span it: "
        + Objects.requireNonNullElse(
            exposure.shortLeaseWhy(), "the lease that the driver reported ended first");
  }

  private HoldEvidence.Fate fate(Fault fault) {
    String hold = Objects.requireNonNullElse(fault.exposure(), Exposure.NONE).hold();
    return hold == null
        ? HoldEvidence.Fate.NOT_CONTENDED
        : holds.fate(hold, fault.startMillis(), fault.stopMillis());
  }

  /** The fault types that the run asked for and did not test, with the reason. */
  List<Fact> untestedFaults(List<Fault> faults) {
    if (stored) {
      return earlier.untested(faults);
    }
    List<Fact> untested = new ArrayList<>(RunRecord.unsupported(run.settings()));
    for (String name : run.settings().faults()) {
      List<Fault> made = ofType(faults, name);
      List<Fault> worked = made.stream().filter(it -> it.error() == null).toList();
      if (worked.stream().noneMatch(Fault::counts)) {
        String why = worked.isEmpty() ? "it failed" : String.valueOf(worked.get(0).note());
        untested.add(Untested.FAULT.of(name, made.isEmpty() ? "it was never injected" : why));
      }
    }
    return untested;
  }

  private static List<Fault> ofType(List<Fault> faults, String name) {
    return faults.stream().filter(it -> it.nemesis().equals(name) && !isScenes(it)).toList();
  }

  /**
   * Why the faults and holds allow no verdict; empty if they do.
   *
   * @param untested all that the run did not test
   */
  List<String> lacks(List<Fault> faults, List<Fact> untested) {
    if (run.supportsNoFault()) {
      return List.of("this host can make none of the faults");
    }
    if (stored) {
      return earlier.lacks(faults);
    }
    if (run.settings().faults().isEmpty()) {
      return !byHolds || holds.isAnyContended()
          ? List.of()
          : List.of("no hold was contended: the service never answered a rival of the holder");
    }
    if (faults.stream().noneMatch(it -> it.counts() && !isScenes(it))) {
      String why = faults.isEmpty() ? "none was injected" : faults.get(0).note();
      return List.of("no fault counts: " + why);
    }
    List<String> lacks = new ArrayList<>();
    Set<String> names = new LinkedHashSet<>(run.settings().faults());
    names.addAll(run.setup().requiredFaults());
    for (String name : names) {
      List<Fault> made = ofType(faults, name);
      List<Fault> harmful = made.stream().filter(it -> !it.harmless()).toList();
      if (byHolds && !harmful.isEmpty() && harmful.stream().noneMatch(Fault::counts)) {
        lacks.add("the fault " + name + " never counts: " + harmful.get(0).note());
      } else if (run.setup().requiredFaults().contains(name) && !hadNothingToHit(made)) {
        Untested.FAULT
            .why(name, untested)
            .ifPresent(why -> lacks.add("the fault " + name + " tested nothing: " + why));
      }
    }
    return lacks;
  }

  /** Whether each was seen to work, but on something that the service does not use. */
  static boolean hadNothingToHit(List<Fault> made) {
    return !made.isEmpty() && made.stream().allMatch(it -> it.harmless() && it.verified() != null);
  }

  /** Why a workload does not count; empty if it does. */
  Optional<String> idleWhy(Workload workload) {
    Optional<String> recorded =
        Untested.WORKLOAD.why(workload.name(), run.notTested()).filter(why -> stored);
    if (recorded.isPresent()) {
      return recorded;
    }
    long healNanos = run.outcome().healMillis() * 1_000_000;
    boolean worked =
        IntStream.range(0, history.size())
            .filter(
                id -> history.outcome(id) == Outcome.OK && history.invokedNanos(id) <= healNanos)
            .anyMatch(id -> history.keys().get(history.keyId(id)).startsWith(workload.prefix()));
    return worked || workload.leastTraffic() <= 0
        ? Optional.empty()
        : Optional.of("none of its operations succeeded before the faults were healed");
  }
}
