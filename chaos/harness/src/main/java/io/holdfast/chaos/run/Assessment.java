package io.holdfast.chaos.run;

import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.hold.HoldKind;
import io.holdfast.chaos.hold.SceneEvidence;
import io.holdfast.chaos.report.Figures;
import io.holdfast.chaos.report.RunFolder;
import io.holdfast.chaos.report.RunPage;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.report.RunRecord.Fault;
import io.holdfast.chaos.report.RunRecord.Finding;
import io.holdfast.chaos.report.RunRecord.Judged;
import io.holdfast.chaos.report.RunRecord.Outcome;
import io.holdfast.chaos.workload.Problems.Problem;
import io.holdfast.chaos.workload.Workload;
import io.holdfast.checker.history.History;
import io.holdfast.checker.input.Format;
import io.holdfast.checker.input.HistoryReader;
import io.holdfast.checker.report.ReportContext;
import io.holdfast.checker.verdict.Conclusion;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Turns the course of a run into its record. */
public final class Assessment {
  private final RunSettings settings;
  private final RunFolder folder;
  private final List<Problem> problems;

  private final List<Finding> own;

  public Assessment(RunSettings settings, RunFolder folder, List<Problem> problems) {
    this(settings, folder, problems, List.of());
  }

  /**
   * @param own what the harness itself found; the problems may follow from that
   */
  Assessment(RunSettings settings, RunFolder folder, List<Problem> problems, List<Finding> own) {
    this.own = own;
    this.settings = settings;
    this.folder = folder;
    this.problems = problems;
  }

  public RunRecord assess(String startedAt, Conductor.Course course) throws IOException {
    History history = read(folder);
    Figures figures = new Figures(history);
    long warmUpMillis =
        Arrays.stream(Figures.trafficMillis(history))
            .filter(millis -> millis <= course.healMillis())
            .findFirst()
            .orElse(0);
    List<Fault> faults = faults(course, figures);
    StuckLocks stuck =
        new StuckLocks(history, faults, settings.load().sessionTtl(), settings.system().expiry());
    Suspensions suspensions = new Suspensions(history, settings.driver().capabilities());
    List<Finding> findings =
        Stream.concat(own.stream(), problems.stream().map(it -> finding(it, stuck, suspensions)))
            .toList();
    RunRecord draft =
        new RunRecord(
            settings.folder().getFileName().toString(),
            startedAt,
            settings.command(),
            Conclusion.UNKNOWN.word(),
            List.of(),
            findings.stream().map(Assessment::sentence).toList(),
            recorded(course),
            outcome(course, figures, faults, warmUpMillis),
            faults,
            List.of(),
            findings,
            List.of(),
            course.failures());
    return conclude(folder, draft, history, Subject.save(settings));
  }

  /** A lock that could not be acquired has been stuck since the end of its last lease. */
  private Finding finding(Problem problem, StuckLocks stuck, Suspensions suspensions) {
    boolean leases = settings.driver().capabilities().contains(Capability.LEASES);
    return Optional.ofNullable(problem.lock())
        .filter(lock -> leases && !suspensions.explains(finding(problem)))
        .flatMap(lock -> stuck.dated(lock, problem.sentence()))
        .orElseGet(() -> finding(problem));
  }

  private static Finding finding(Problem problem) {
    long millis = problem.timeNanos() > 0 ? problem.timeNanos() / 1_000_000 : -1;
    return new Finding(problem.workload(), millis, millis, problem.peer(), problem.sentence());
  }

  private static String sentence(Finding it) {
    String when =
        it.atMillis() < 0 ? "" : String.format(Locale.ROOT, "at %.3f s: ", it.atMillis() / 1e3);
    return it.check() + ": " + when + it.text();
  }

  /**
   * Judges a stored run again, by the rules of today.
   *
   * @throws IOException when the folder holds no run, or one of workloads that are no more
   */
  static RunRecord again(RunFolder folder) throws IOException {
    History history = read(folder);
    RunRecord stored = folder.read();
    Outcome was = stored.outcome();
    long gap = new Figures(history).gapMillis(was.warmUpMillis(), was.healMillis());
    RunRecord draft = stored.with(was.withGap(gap), stored.faults(), stored.notTested());
    return conclude(folder, draft, history, Subject.read(folder));
  }

  private static History read(RunFolder folder) {
    return HistoryReader.read(folder.history(), Optional.of(Format.JSON_LINES)).history();
  }

  private static RunRecord conclude(
      RunFolder folder, RunRecord course, History history, Subject subject) throws IOException {
    Counting counting = new Counting(history, course);
    RunRecord draft = course.with(course.outcome(), counting.faults(), List.of());
    List<Fact> untested = new ArrayList<>(counting.untestedFaults(draft.faults()));
    List<Judged> judged = new ArrayList<>();
    Judge judge = new Judge(folder, history, facts(draft), subject.capabilities());
    List<String> lacks = new ArrayList<>();
    Map<String, String> promises = new HashMap<>();
    for (String name : draft.settings().workloads()) {
      Workload workload =
          subject
              .workloads()
              .named(name)
              .orElseThrow(() -> new IOException("the run uses an unknown workload: " + name));
      promises.put(name, workload.description());
      judged.addAll(judge.judge(workload));
      Optional<String> lack =
          draft
              .fact(RunRecord.STOPPED)
              .map(why -> "the run stopped early")
              .or(() -> counting.idleWhy(workload))
              .or(() -> judge.missingEvidence(workload));
      if (lack.isPresent()) {
        lacks.add(name + ": " + lack.get());
        untested.add(new Fact("workload " + name, lack.get()));
      }
    }
    if (subject.system().isPresent()) {
      TermLeaders.judge(folder, subject.system().get()).ifPresent(judged::add);
    }
    for (HoldKind kind : counting.holdKinds()) {
      judged.add(judge.judge(kind));
    }
    if (draft.fact(RunRecord.SCENES).isPresent() && SceneEvidence.isPresent(history)) {
      judged.add(judge.judgeScenes());
    }
    Suspensions suspensions = new Suspensions(history, subject.capabilities());
    Optional<Failovers> failovers = Failovers.of(folder, draft, suspensions);
    failovers.flatMap(Failovers::verdict).ifPresent(judged::add);
    stuckLocks(history, draft, subject).ifPresent(judged::add);
    StoredEvidence stored = new StoredEvidence(folder, course, history);
    stored.keepViolations(judged);
    stored.lack().ifPresent(lacks::add);
    for (Fault fault : draft.faults()) {
      if (fault.error() != null) {
        lacks.add("the fault " + fault.nemesis() + " failed: " + fault.error());
      }
    }
    lacks.addAll(counting.lacks(draft.faults()));
    RunRecord record =
        Verdicts.concluded(
            draft.with(draft.outcome(), draft.faults(), untested), judged, lacks, suspensions);
    record = record.withFailovers(failovers.map(Failovers::counts).orElse(List.of()));
    if (counting.hasRule()) {
      record =
          record.withPromises(
              new Promises(history, record, subject.capabilities(), judge::passed).cells());
    }
    RunFolder.writeJson(folder.record(), record);
    RunPage.write(folder, record, history, promises);
    return record;
  }

  /**
   * A simulation checks the end of leases by its own invariants. A run of an earlier version gains
   * a verdict only if it is invalid.
   */
  private static Optional<Judged> stuckLocks(History history, RunRecord run, Subject subject) {
    if (run.simulated() || !subject.capabilities().contains(Capability.LEASES)) {
      return Optional.empty();
    }
    List<Workload> workloads =
        run.settings().workloads().stream()
            .flatMap(it -> subject.workloads().named(it).stream())
            .toList();
    Duration ttl = Duration.ofMillis(run.settings().sessionTtlMillis());
    return new StuckLocks(history, run.faults(), ttl, subject.expiry())
        .verdict(run, workloads)
        .filter(it -> !EarlierCounting.predatesLeaseChecks(run) || !it.findings().isEmpty());
  }

  private static List<ReportContext.Fact> facts(RunRecord record) {
    List<ReportContext.Fact> facts = new ArrayList<>();
    facts.add(new ReportContext.Fact("seed", Long.toString(record.settings().seed())));
    facts.add(new ReportContext.Fact("repeat the run", record.command()));
    for (Fact fact : record.settings().facts()) {
      facts.add(new ReportContext.Fact(fact.name(), fact.value()));
    }
    return facts;
  }

  private RunRecord.Settings recorded(Conductor.Course course) {
    List<String> unsupported = course.unsupported().stream().map(Fact::name).toList();
    List<Fact> facts = new ArrayList<>(course.facts());
    facts.add(Counting.rule(settings.on(), facts));
    return new RunRecord.Settings(
        settings.on(),
        settings.peers(),
        settings.workloads().stream().map(Workload::name).toList(),
        settings.faults().stream().filter(name -> !unsupported.contains(name)).toList(),
        course.unsupported(),
        settings.seed(),
        settings.timeLimit().toMillis(),
        settings.load().rate(),
        settings.load().clients(),
        settings.load().sessionTtl().toMillis(),
        facts);
  }

  private static List<Fault> faults(Conductor.Course course, Figures figures) {
    List<Fault> faults = new ArrayList<>();
    for (FaultDriver.Made made : course.faults()) {
      faults.add(
          new Fault(
              made.planned().nemesis(),
              made.planned().seed(),
              made.startMillis(),
              made.stopMillis(),
              made.description(),
              made.verified(),
              made.error(),
              figures.gapMillis(made.startMillis(), made.stopMillis()),
              isOtherActive(course, made) ? -1 : figures.untilGrantMillis(made.stopMillis()),
              null,
              made.exposure(),
              null,
              made.shape()));
    }
    return faults;
  }

  /** If so, the time until the next grant says nothing about the recovery from this fault. */
  private static boolean isOtherActive(Conductor.Course course, FaultDriver.Made ended) {
    long end = ended.stopMillis();
    return course.faults().stream()
        .anyMatch(other -> other.startMillis() < end && end < other.stopMillis());
  }

  private Outcome outcome(
      Conductor.Course course, Figures figures, List<Fault> faults, long warmUpMillis)
      throws IOException {
    return new Outcome(
        warmUpMillis,
        course.healMillis(),
        course.endMillis(),
        figures.operations(),
        figures.count(io.holdfast.checker.history.Outcome.OK),
        figures.count(io.holdfast.checker.history.Outcome.FAIL)
            + figures.count(io.holdfast.checker.history.Outcome.NOT_DONE),
        figures.count(io.holdfast.checker.history.Outcome.UNKNOWN),
        figures.grants(),
        figures.gapMillis(warmUpMillis, course.healMillis()),
        faults.stream().mapToLong(Fault::recoveryMillis).max().orElse(-1),
        course.leaderChanges(),
        course.digest(),
        folder.longestOutageMillis(course.endMillis()));
  }
}
