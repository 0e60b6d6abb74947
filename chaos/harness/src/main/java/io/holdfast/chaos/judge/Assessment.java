package io.holdfast.chaos.judge;

import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.history.Figures;
import io.holdfast.chaos.report.RunFolder;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.report.RunRecord.Judged;
import io.holdfast.checker.history.History;
import io.holdfast.checker.input.Format;
import io.holdfast.checker.input.HistoryReader;
import io.holdfast.checker.report.ReportContext;
import io.holdfast.checker.verdict.Conclusion;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Applies every check to a run, saves its record, and has it presented. */
public final class Assessment {
  /** In the order of the report. */
  private static final List<Named> CHECKS =
      List.of(
          new Named("workloads", Judge::checkWorkloads),
          new Named("leaders", TermLeaders::check),
          new Named("holds and scenes", Judge::checkHoldsAndScenes),
          new Named("holder overlaps", HolderOverlaps::check),
          new Named("failovers", Failovers::check),
          new Named("stuck locks", StuckLocks::check),
          new Named("stored evidence", StoredEvidence::check),
          new Named("counting", Counting::check));

  private record Named(String name, Check check) {
    /** A check that throws must not cost the run its report, or the others their results. */
    Check.Result apply(Check.StoredRun run) {
      try {
        return check.check(run);
      } catch (IOException | RuntimeException | AssertionError | StackOverflowError thrown) {
        return Check.Result.of(List.of(Check.failed(name, "not checked", thrown)));
      }
    }
  }

  private final RunFolder folder;
  private final Subject subject;
  private final Pages pages;
  private final History history;
  private final Suspensions suspensions;

  private Assessment(RunFolder folder, Subject subject, Pages pages) {
    this.pages = pages;
    this.folder = folder;
    this.subject = subject;
    this.history = HistoryReader.read(folder.history(), Optional.of(Format.JSON_LINES)).history();
    this.suspensions = new Suspensions(history, subject.capabilities());
  }

  /** Judges a run that has just ended. */
  public static RunRecord of(Course course, Pages pages) throws IOException {
    return of(course, pages, () -> Judge.TIME_LIMIT);
  }

  /**
   * The same within a budget.
   *
   * @param time asked before each search, which is unknown if it needs longer
   */
  public static RunRecord of(Course course, Pages pages, Supplier<Duration> time)
      throws IOException {
    RunFolder folder = new RunFolder(course.settings().folder());
    Assessment run = new Assessment(folder, Subject.save(course.settings()), pages);
    return run.conclude(course.record(run.history, run.suspensions), time);
  }

  /**
   * Judges a stored run again, by the rules of today.
   *
   * @throws IOException when the folder holds no run, or one of unknown workloads
   */
  public static RunRecord again(RunFolder folder, Pages pages) throws IOException {
    Assessment run = new Assessment(folder, Subject.read(folder), pages);
    RunRecord stored = folder.read();
    RunRecord.Outcome was = stored.outcome();
    long gap = new Figures(run.history).gapMillis(was.warmUpMillis(), was.healMillis());
    return run.conclude(
        stored.with(was.withGap(gap), stored.faults(), stored.notTested()), () -> Judge.TIME_LIMIT);
  }

  private RunRecord conclude(RunRecord stored, Supplier<Duration> time) throws IOException {
    Map<String, String> descriptions = new HashMap<>();
    subject
        .workloadsOf(stored)
        .forEach(it -> descriptions.put(it.name(), it.description(subject.capabilities())));
    Counting counting = new Counting(history, stored);
    List<RunRecord.Fault> faults = counting.faults();
    RunRecord record = stored.with(stored.outcome(), faults, counting.untestedFaults(faults));
    Judge judge = new Judge(folder, history, facts(record), subject.capabilities(), faults);
    judge.keepTo(time);
    var run = new Check.StoredRun(folder, record, history, subject, suspensions, counting, judge);
    List<Judged> judged = new ArrayList<>();
    List<String> lacks = new ArrayList<>();
    for (Named check : CHECKS) {
      Check.Result result = check.apply(run);
      judged.addAll(result.verdicts());
      lacks.addAll(result.lacks());
      record = result.details().apply(record);
    }
    StoredEvidence.keepViolations(run, judged);
    Optional<String> doubt = suspensions.doubt(record, judged);
    record = record.concluded(Conclusion.UNKNOWN.word(), List.of(), judged);
    if (record.setup().countingRule()) {
      Promises promises = new Promises(run, record, doubt.isPresent(), pages);
      record =
          record
              .with(record.outcome(), faults, promises.notTested())
              .withPromises(promises.cells());
    }
    lacks.addAll(counting.lacks(faults, record.notTested()));
    record = Verdicts.concluded(record, judged, lacks, doubt);
    RunFolder.writeJson(folder.record(), record);
    try {
      pages.write(folder, record, history, descriptions);
    } catch (IOException | RuntimeException unwritten) {
      System.err.println(
          "chaos: the report of " + folder.path() + " could not be written: " + unwritten);
    }
    return record;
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
}
