package io.holdfast.chaos.report;

import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.checker.verdict.Conclusion;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The content of {@code run.json}: everything about a run but its history. The nested types are
 * public API under these names, so they hold only data, and other classes have the logic.
 *
 * @param startedAt ISO 8601, UTC
 * @param command repeats the run
 * @param conclusion valid, invalid or unknown
 * @param reasons sentences that say why it is not valid, or what is missing
 * @param problems sentences about errors that are not in the history
 * @param findings the same errors as values
 * @param notTested each fault type and workload that did not count, with the reason
 * @param failures the operations that ended with an error; empty if the run did not count them
 * @param promises the table of promises by faults; empty in records of earlier versions
 * @param failovers one for each fault of a single peer; empty if the run had no healthy clients
 * @param setup derived from the other fields in records of earlier versions
 */
public record RunRecord(
    String id,
    String startedAt,
    String command,
    String conclusion,
    List<String> reasons,
    List<String> problems,
    Settings settings,
    Outcome outcome,
    List<Fault> faults,
    List<Judged> judged,
    List<Finding> findings,
    List<Fact> notTested,
    List<Failures> failures,
    List<Cell> promises,
    List<Failover> failovers,
    Setup setup) {

  /** Name of the fact that holds the name of the system under test. */
  public static final String SYSTEM = "System";

  /** Name of the fact that holds the commit under test. */
  public static final String COMMIT = "Commit";

  /** Name of the fact that holds the service's own version. It replaces {@link #COMMIT}. */
  public static final String SERVICE_VERSION = "Service version";

  /** Name of the fact that holds the wall-clock time at which the run's clock read zero. */
  public static final String TIME_ZERO = "Time zero";

  /** Name of the fact that says why a run stopped early. */
  public static final String STOPPED = "Stopped early";

  /**
   * Name of the fact that counts the servers that ended by themselves; earlier versions have none.
   */
  public static final String EXITS = "Server exits";

  /** Name of the fact that states the rule by which faults count; earlier versions have none. */
  public static final String COUNTING = "Counting rule";

  /** Name of the fact that counts the scenes at changes of leader; earlier versions have none. */
  public static final String SCENES = "Scenes";

  /** Where the peers of a simulation run. */
  public static final String SIMULATION = "simulation";

  /** Completes the records of earlier versions. */
  public RunRecord {
    findings = findings == null ? EarlierRecords.findings(problems) : findings;
    notTested = notTested == null ? unsupported(settings) : notTested;
    failures = failures == null ? List.of() : failures;
    promises = promises == null ? List.of() : promises;
    failovers = failovers == null ? List.of() : failovers;
    setup = setup == null ? EarlierRecords.setup(command, settings, faults) : setup;
  }

  /** The faults that the machine does not support, as entries of {@link #notTested}. */
  public static List<Fact> unsupported(Settings settings) {
    return settings == null || settings.unsupported() == null
        ? List.of()
        : settings.unsupported().stream()
            .map(it -> Untested.FAULT.of(it.name(), it.value()))
            .toList();
  }

  /** The conclusion as a value. */
  public Conclusion verdict() {
    return verdictOf(conclusion);
  }

  private static Conclusion verdictOf(String word) {
    return Conclusion.valueOf(word.toUpperCase(Locale.ROOT));
  }

  /** The value of a fact, if the run recorded it. */
  public Optional<String> fact(String name) {
    return settings.facts().stream()
        .filter(fact -> fact.name().equals(name))
        .map(Fact::value)
        .findFirst();
  }

  /** The value of an option in the command, such as {@code --bug}. */
  public Optional<String> option(String name) {
    return EarlierRecords.option(command, name);
  }

  /** Whether it ran in the simulator. */
  public boolean simulated() {
    return settings.on().equals(SIMULATION);
  }

  /** False for simulations stored by versions that recorded neither faults nor leaders. */
  public boolean recordsFaults() {
    return !simulated() || outcome.longestOutageMillis() != null;
  }

  /** Whether the run asked for faults, and the machine supports none of them. */
  public boolean supportsNoFault() {
    return settings.faults().isEmpty() && !unsupported(settings).isEmpty();
  }

  /** Whether the run asked for faults, and none of them was possible or could touch the service. */
  public boolean appliesNoFault() {
    return supportsNoFault() || (!faults.isEmpty() && faults.stream().allMatch(Fault::harmless));
  }

  /** The same with another conclusion. */
  public RunRecord concluded(String word, List<String> why, List<Judged> verdicts) {
    return copy(word, why, outcome, faults, verdicts, notTested, promises, failovers);
  }

  /** The same with other results. */
  public RunRecord with(Outcome result, List<Fault> made, List<Fact> untested) {
    return copy(conclusion, reasons, result, made, judged, untested, promises, failovers);
  }

  /** The faults that were active at some time during the events of a finding. */
  public List<Fault> faultsDuring(Finding finding) {
    return faults.stream()
        .filter(
            it -> it.startMillis() <= finding.atMillis() && it.stopMillis() >= finding.fromMillis())
        .toList();
  }

  /** The same with a table of promises. */
  public RunRecord withPromises(List<Cell> cells) {
    return copy(conclusion, reasons, outcome, faults, judged, notTested, cells, failovers);
  }

  /** The same with counts of lost leases. */
  public RunRecord withFailovers(List<Failover> counts) {
    return copy(conclusion, reasons, outcome, faults, judged, notTested, promises, counts);
  }

  private RunRecord copy(
      String word,
      List<String> why,
      Outcome result,
      List<Fault> made,
      List<Judged> verdicts,
      List<Fact> untested,
      List<Cell> cells,
      List<Failover> counts) {
    return new RunRecord(
        id, startedAt, command, word, why, problems, settings, result, made, verdicts, findings,
        untested, failures, cells, counts, setup);
  }

  /**
   * How the harness's healthy clients fared under one fault of a single peer.
   *
   * @param fault its name
   * @param startMillis as in its entry of {@link #faults}
   * @param leases those held at some time during the fault
   * @param violations the lost leases that break the system's promise
   * @param tries those for a free lock that were in flight during the fault
   * @param slowestTryMillis -1 without tries
   * @param notes above all, why a lost lease is no violation
   */
  public record Failover(
      String fault,
      long startMillis,
      int leases,
      int leasesLost,
      int violations,
      int tries,
      int triesFailed,
      long slowestTryMillis,
      List<String> notes) {}

  /**
   * What a run shows of one promise under one kind of fault.
   *
   * @param fault its name, or {@link #NO_FAULT}
   * @param result {@link #HELD}, {@link #BROKEN} or {@link #NOT_TESTED}
   * @param why what was tried, what went wrong, or why nothing was tried
   * @param evidence a link from the run's folder; null if it was not tested
   * @param longestFaultMillis the longest such fault, of those that the promise held across if it
   *     held; null if there was none, and in records of earlier versions
   * @param lock the one whose operations show that it held, or null
   */
  public record Cell(
      String promise,
      String fault,
      String result,
      String why,
      @Nullable String evidence,
      @Nullable Long longestFaultMillis,
      @Nullable String lock) {
    /** Stands for the times at which no fault was active. */
    public static final String NO_FAULT = "no fault";

    /** It was tried across the fault, and the checks passed. */
    public static final String HELD = "held";

    /** A violation of it involves a time at which the fault was active. */
    public static final String BROKEN = "broken";

    /** Neither held nor broken. */
    public static final String NOT_TESTED = "not tested";

    /** A cell without a lock. */
    public Cell(
        String promise,
        String fault,
        String result,
        String why,
        @Nullable String evidence,
        @Nullable Long longestFaultMillis) {
      this(promise, fault, result, why, evidence, longestFaultMillis, null);
    }
  }

  /** A verdict as tables show it: a workload that did not count is not called valid. */
  public String shown(Judged verdict) {
    boolean untested = Untested.WORKLOAD.why(verdict.workload(), notTested).isPresent();
    return untested && verdict.verdict() != Conclusion.INVALID
        ? "not tested"
        : verdict.conclusion();
  }

  /**
   * The operations that ended with one error.
   *
   * @param message of one of them; empty if none had one
   */
  public record Failures(String error, long count, String message) {}

  /**
   * Something that a check found wrong.
   *
   * @param check who found it: a workload, its rule, or {@code harness}
   * @param fromMillis the earliest event that it involves, on the run's clock; -1 if unknown
   * @param atMillis when it showed; -1 if unknown
   * @param peer the peer that it concerns, or null
   * @param lock the lock that seemed stuck, or null; always null in records of earlier versions
   */
  public record Finding(
      String check,
      long fromMillis,
      long atMillis,
      @Nullable String peer,
      String text,
      @Nullable String lock) {
    /** A finding of no particular lock. */
    public Finding(
        String check, long fromMillis, long atMillis, @Nullable String peer, String text) {
      this(check, fromMillis, atMillis, peer, text, null);
    }

    /** What a workload's own check found between two times. The harness names the check. */
    public static Finding between(long fromNanos, long atNanos, String text) {
      return new Finding("", fromNanos / 1_000_000, atNanos / 1_000_000, null, text);
    }

    /** What a workload's own check found at one time. */
    public static Finding at(long nanos, String text) {
      return between(nanos, nanos, text);
    }

    /** For runs and checks of earlier versions, which give the time only in a sentence. */
    public static Finding ofSentence(String check, String sentence) {
      long millis = EarlierRecords.millisIn(sentence);
      return new Finding(check, millis, millis, null, sentence);
    }

    /** The same, found by this check. */
    public Finding by(String name) {
      return new Finding(name, fromMillis, atMillis, peer, text, lock);
    }
  }

  /**
   * The settings of the run.
   *
   * @param on processes, containers or simulation
   * @param faults names of those that this machine supports
   * @param unsupported those that this machine does not support, with the reason
   * @param rate operations a second, of each workload
   */
  public record Settings(
      String on,
      int peers,
      List<String> workloads,
      List<String> faults,
      List<Fact> unsupported,
      long seed,
      long timeLimitMillis,
      double rate,
      int clients,
      long sessionTtlMillis,
      List<Fact> facts) {}

  /**
   * What checks and reports need to know of how the run was made.
   *
   * @param options the values of {@code --bug}, {@code --every} and {@code --label}, if it had them
   * @param shapes those that the user selected; empty for the default
   * @param countingRule whether faults count by the rule in the fact {@link #COUNTING}
   * @param leaseChecks whether its version tested leases with the ordinary TTL
   * @param scenes whether its faults were meant to have scenes
   * @param noScenesWhy why none could be played, or null
   * @param detection null in a simulation and in records of earlier versions
   * @param requiredFaults those that the run must test to be valid; none in a simulation and in
   *     records of earlier versions
   */
  public record Setup(
      Map<String, String> options,
      List<String> shapes,
      boolean countingRule,
      boolean leaseChecks,
      boolean scenes,
      @Nullable String noScenesWhy,
      @Nullable Detection detection,
      List<String> requiredFaults) {
    /** Completes the records of earlier versions. */
    public Setup {
      requiredFaults = requiredFaults == null ? List.of() : List.copyOf(requiredFaults);
    }

    /** Of a run whose cells do not depend on the failure detection. */
    public Setup(
        Map<String, String> options,
        List<String> shapes,
        boolean countingRule,
        boolean leaseChecks,
        boolean scenes,
        @Nullable String noScenesWhy) {
      this(options, shapes, countingRule, leaseChecks, scenes, noScenesWhy, null, List.of());
    }
  }

  /**
   * What is known of how the peers detect each other's failures.
   *
   * @param independent whether there is one peer, the peers never talk to each other, or none ever
   *     takes over
   * @param failsOverAfterMillis as the system states it, or null
   */
  public record Detection(boolean independent, @Nullable Long failsOverAfterMillis) {}

  /**
   * The result of the run.
   *
   * @param longestGapMillis longest time without a grant that began between warm-up and healing
   * @param worstRecoveryMillis longest time from a heal to the next grant
   * @param digest the result of comparing the peers' states
   * @param longestOutageMillis longest time for which one peer was down, paused or unresponsive; -1
   *     without samples, null in records of earlier versions
   */
  public record Outcome(
      long warmUpMillis,
      long healMillis,
      long endMillis,
      long operations,
      long ok,
      long fail,
      long unknown,
      long grants,
      long longestGapMillis,
      long worstRecoveryMillis,
      List<LeaderChange> leaderChanges,
      String digest,
      @Nullable Long longestOutageMillis) {

    /** The same with another longest time without a grant. */
    public Outcome withGap(long millis) {
      return new Outcome(
          warmUpMillis,
          healMillis,
          endMillis,
          operations,
          ok,
          fail,
          unknown,
          grants,
          millis,
          worstRecoveryMillis,
          leaderChanges,
          digest,
          longestOutageMillis);
    }
  }

  /** A change of leader. */
  public record LeaderChange(long atMillis, int peer, long term) {}

  /**
   * A fault that was made.
   *
   * @param seed of its random choices
   * @param description whom it hit
   * @param verified how it was seen to work, or null
   * @param error why it was not made, verified or healed, or null
   * @param gapMillis longest time without a grant that began while it lasted; -1 if none did
   * @param recoveryMillis from the healing to the next grant; -1 if there was none, or if another
   *     fault was still active
   * @param metTraffic whether it counts, by the rule in the fact {@link #COUNTING}; null in records
   *     of early versions
   * @param exposure what it could hit; null in a simulation and in records of earlier versions
   * @param note why it counts or does not, or null
   * @param shape its shape in the schedule, as in {@code --shapes}; null in a simulation and in
   *     records of earlier versions
   */
  public record Fault(
      String nemesis,
      long seed,
      long startMillis,
      long stopMillis,
      String description,
      @Nullable String verified,
      @Nullable String error,
      long gapMillis,
      long recoveryMillis,
      @Nullable Boolean metTraffic,
      @Nullable Exposure exposure,
      @Nullable String note,
      @Nullable String shape) {

    /** A fault that has not been compared with the history. */
    public Fault(
        String nemesis,
        long seed,
        long startMillis,
        long stopMillis,
        String description,
        @Nullable String verified,
        @Nullable String error,
        long gapMillis,
        long recoveryMillis) {
      this(
          nemesis,
          seed,
          startMillis,
          stopMillis,
          description,
          verified,
          error,
          gapMillis,
          recoveryMillis,
          null,
          null,
          null,
          null);
    }

    /** The same, compared with the history. */
    public Fault withTraffic(boolean met) {
      return counted(met, null);
    }

    /** The same, with whether it counts and why. */
    public Fault counted(boolean met, @Nullable String why) {
      return new Fault(
          nemesis,
          seed,
          startMillis,
          stopMillis,
          description,
          verified,
          error,
          gapMillis,
          recoveryMillis,
          met,
          exposure,
          why,
          shape);
    }

    /** Whether it cannot have touched the service. */
    public boolean harmless() {
      return exposure != null && exposure.harmlessWhy() != null;
    }

    /** False if it is known not to count. */
    public boolean counts() {
      return metTraffic == null || metTraffic;
    }
  }

  /**
   * What a fault could hit.
   *
   * @param hold the name of its contended hold, which is part of the locks' names; null if it had
   *     none
   * @param shortLeaseWhy why that hold had no long TTL, or null
   * @param harmlessWhy why the fault cannot have touched the service, or null
   * @param inPlaceMillis for how long it was certainly in place, without the time that injecting
   *     and healing it took; of a series, the longest. Null for a fault without shapes, and in
   *     records of earlier versions
   */
  public record Exposure(
      @Nullable String hold,
      @Nullable String shortLeaseWhy,
      @Nullable String harmlessWhy,
      @Nullable Long inPlaceMillis) {
    /** Of a fault without a hold. */
    public static final Exposure NONE = new Exposure(null, null, null);

    /** Without the time in place. */
    public Exposure(
        @Nullable String hold, @Nullable String shortLeaseWhy, @Nullable String harmlessWhy) {
      this(hold, shortLeaseWhy, harmlessWhy, null);
    }
  }

  /**
   * One verdict.
   *
   * @param rule model or check
   * @param mustHold whether anything but valid is a defect of the cluster
   * @param history the judged part of the history, a file of the folder
   * @param page explains the verdict, a file of the folder, or null
   * @param sentences why it is not valid
   * @param violations the checker's counterexamples
   * @param findings why it is invalid: one for each counterexample, or those of a check
   */
  public record Judged(
      String workload,
      String rule,
      boolean mustHold,
      String conclusion,
      int operations,
      String history,
      @Nullable String page,
      List<String> sentences,
      List<Violation> violations,
      List<Finding> findings) {
    /** Begins the sentence about the keys that the checker left out after a violation. */
    public static final String NOT_CHECKED = "Not checked: ";

    /** Records of earlier versions have no violations or findings. */
    public Judged {
      violations = violations == null ? List.of() : List.copyOf(violations);
      findings = findings == null ? List.of() : List.copyOf(findings);
    }

    /** The conclusion as a value. */
    public Conclusion verdict() {
      return verdictOf(conclusion);
    }

    /** A verdict of the checker. */
    public Judged(
        String workload,
        String rule,
        boolean mustHold,
        String conclusion,
        int operations,
        String history,
        @Nullable String page,
        List<String> sentences,
        List<Violation> violations) {
      this(
          workload,
          rule,
          mustHold,
          conclusion,
          operations,
          history,
          page,
          sentences,
          violations,
          violations == null ? List.of() : violations.stream().map(Violation::finding).toList());
    }

    /** A verdict without counterexamples. */
    public Judged(
        String workload,
        String rule,
        boolean mustHold,
        String conclusion,
        int operations,
        String history,
        @Nullable String page,
        List<String> sentences) {
      this(workload, rule, mustHold, conclusion, operations, history, page, sentences, List.of());
    }
  }

  /**
   * A counterexample.
   *
   * @param title the kind of anomaly, such as "stale read"
   * @param operations those that contradict each other; the last one exposes the anomaly
   * @param decisive the two of them between which the anomaly arose; empty if it may have arisen
   *     between any
   * @param marks the pauses, stalls and late releases on its lock at that time
   */
  public record Violation(
      String key,
      String title,
      String summary,
      List<Call> operations,
      List<Call> decisive,
      List<Event> marks) {
    /** Completes the records of earlier versions. */
    public Violation {
      decisive = decisive == null ? EarlierRecords.decisive(title, operations) : decisive;
      marks = marks == null ? List.of() : marks;
    }

    /** From the first to the last event of its decisive pair, or else of all its operations. */
    public Finding finding() {
      return ViolationTimes.finding(this);
    }
  }

  /**
   * A mark beside a counterexample, which no model judged.
   *
   * @param kind its name in the history, such as {@code late-release}
   */
  public record Event(String kind, String description, double atMillis) {}

  /**
   * An operation of a counterexample.
   *
   * @param returnedMillis -1 if it was never answered
   * @param peer the peer that answered, or null if that was not recorded
   * @param line of the invocation in the judged history
   */
  public record Call(
      String description,
      double invokedMillis,
      double returnedMillis,
      @Nullable String peer,
      int line) {}
}
