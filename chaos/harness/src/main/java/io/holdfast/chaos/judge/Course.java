package io.holdfast.chaos.judge;

import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.history.Figures;
import io.holdfast.chaos.plan.RunSettings;
import io.holdfast.chaos.report.RunFolder;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.report.RunRecord.Fault;
import io.holdfast.chaos.report.RunRecord.Finding;
import io.holdfast.chaos.report.RunRecord.Outcome;
import io.holdfast.chaos.workload.Problems.Problem;
import io.holdfast.chaos.workload.Workload;
import io.holdfast.checker.history.History;
import io.holdfast.checker.verdict.Conclusion;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * What a run observed besides its history.
 *
 * @param faults not yet compared with the history
 * @param own what the harness itself found; the problems may follow from that
 */
public record Course(
    RunSettings settings,
    RunRecord.Setup setup,
    Instant startedAt,
    long healMillis,
    long endMillis,
    List<Fault> faults,
    List<RunRecord.LeaderChange> leaderChanges,
    String digest,
    List<Fact> unsupported,
    List<Fact> facts,
    List<RunRecord.Failures> failures,
    List<Finding> own,
    List<Problem> problems) {
  /** The record of the run, without verdicts. */
  RunRecord record(History history, Suspensions suspensions) throws IOException {
    Figures figures = new Figures(history);
    long[] traffic = Figures.trafficMillis(history);
    long warmUpMillis = traffic.length > 0 && traffic[0] <= healMillis ? traffic[0] : 0;
    List<Fault> measured = faults.stream().map(it -> measured(it, figures)).toList();
    StuckLocks stuck =
        new StuckLocks(history, faults, settings.load().sessionTtl(), settings.system().expiry());
    List<Finding> findings = new ArrayList<>(own);
    problems.forEach(it -> findings.add(finding(it, stuck, suspensions)));
    return new RunRecord(
        settings.folder().getFileName().toString(),
        startedAt.truncatedTo(ChronoUnit.SECONDS).toString(),
        settings.command(),
        Conclusion.UNKNOWN.word(),
        List.of(),
        findings.stream().map(Course::sentence).toList(),
        recorded(),
        outcome(figures, measured, warmUpMillis),
        measured,
        List.of(),
        findings,
        List.of(),
        failures,
        List.of(),
        List.of(),
        setup);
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
    return new Finding(
        problem.workload(), millis, millis, problem.peer(), problem.sentence(), problem.lock());
  }

  private static String sentence(Finding it) {
    String when =
        it.atMillis() < 0 ? "" : String.format(Locale.ROOT, "at %.3f s: ", it.atMillis() / 1e3);
    return it.check() + ": " + when + it.text();
  }

  /**
   * While another fault is active, the next grant says nothing about the recovery from this one.
   */
  private Fault measured(Fault fault, Figures figures) {
    long end = fault.stopMillis();
    boolean isLast =
        faults.stream().noneMatch(it -> it.startMillis() < end && end < it.stopMillis());
    return new Fault(
        fault.nemesis(),
        fault.seed(),
        fault.startMillis(),
        end,
        fault.description(),
        fault.verified(),
        fault.error(),
        figures.gapMillis(fault.startMillis(), end),
        isLast ? figures.untilGrantMillis(end) : -1,
        null,
        fault.exposure(),
        null,
        fault.shape());
  }

  private RunRecord.Settings recorded() {
    List<String> names = unsupported.stream().map(Fact::name).toList();
    List<Fact> all = new ArrayList<>(facts);
    all.add(Counting.rule(settings.on(), facts));
    return new RunRecord.Settings(
        settings.on(),
        settings.peers(),
        settings.workloads().stream().map(Workload::name).toList(),
        settings.faults().stream().filter(name -> !names.contains(name)).toList(),
        unsupported,
        settings.seed(),
        settings.timeLimit().toMillis(),
        settings.load().rate(),
        settings.load().clients(),
        settings.load().sessionTtl().toMillis(),
        all);
  }

  private Outcome outcome(Figures figures, List<Fault> measured, long warmUpMillis)
      throws IOException {
    return new Outcome(
        warmUpMillis,
        healMillis,
        endMillis,
        figures.operations(),
        figures.count(io.holdfast.checker.history.Outcome.OK),
        figures.count(io.holdfast.checker.history.Outcome.FAIL)
            + figures.count(io.holdfast.checker.history.Outcome.NOT_DONE),
        figures.count(io.holdfast.checker.history.Outcome.UNKNOWN),
        figures.grants(),
        figures.gapMillis(warmUpMillis, healMillis),
        measured.stream().mapToLong(Fault::recoveryMillis).max().orElse(-1),
        leaderChanges,
        digest,
        new RunFolder(settings.folder()).longestOutageMillis(endMillis));
  }
}
