package io.holdfast.chaos.judge;

import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.report.Figures;
import io.holdfast.chaos.report.RunFolder;
import io.holdfast.chaos.report.RunPage;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.report.RunRecord.Judged;
import io.holdfast.checker.history.History;
import io.holdfast.checker.input.Format;
import io.holdfast.checker.input.HistoryReader;
import io.holdfast.checker.report.ReportContext;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Applies every check to a run, and writes its record and its report. */
public final class Assessment {
  /** In the order of the report. */
  private static final List<Check> CHECKS =
      List.of(
          Judge::checkWorkloads,
          TermLeaders::check,
          Judge::checkHoldsAndScenes,
          HolderOverlaps::check,
          Failovers::check,
          StuckLocks::check,
          StoredEvidence::check,
          Counting::check);

  private final RunFolder folder;
  private final Subject subject;
  private final History history;
  private final Suspensions suspensions;

  private Assessment(RunFolder folder, Subject subject) {
    this.folder = folder;
    this.subject = subject;
    this.history = HistoryReader.read(folder.history(), Optional.of(Format.JSON_LINES)).history();
    this.suspensions = new Suspensions(history, subject.capabilities());
  }

  /** Judges a run that has just ended. */
  public static RunRecord of(Course course) throws IOException {
    RunFolder folder = new RunFolder(course.settings().folder());
    Assessment run = new Assessment(folder, Subject.save(course.settings()));
    return run.conclude(course.record(run.history, run.suspensions));
  }

  /**
   * Judges a stored run again, by the rules of today.
   *
   * @throws IOException when the folder holds no run, or one of unknown workloads
   */
  public static RunRecord again(RunFolder folder) throws IOException {
    Assessment run = new Assessment(folder, Subject.read(folder));
    RunRecord stored = folder.read();
    RunRecord.Outcome was = stored.outcome();
    long gap = new Figures(run.history).gapMillis(was.warmUpMillis(), was.healMillis());
    return run.conclude(stored.with(was.withGap(gap), stored.faults(), stored.notTested()));
  }

  private RunRecord conclude(RunRecord stored) throws IOException {
    Counting counting = new Counting(history, stored);
    List<RunRecord.Fault> faults = counting.faults();
    RunRecord record = stored.with(stored.outcome(), faults, counting.untestedFaults(faults));
    Judge judge = new Judge(folder, history, facts(record), subject.capabilities(), faults);
    var run = new Check.StoredRun(folder, record, history, subject, suspensions, counting, judge);
    List<Judged> judged = new ArrayList<>();
    List<String> lacks = new ArrayList<>();
    for (Check check : CHECKS) {
      Check.Result result = check.check(run);
      judged.addAll(result.verdicts());
      lacks.addAll(result.lacks());
      record = result.details().apply(record);
    }
    StoredEvidence.keepViolations(run, judged);
    Optional<String> doubt = suspensions.doubt(record, judged);
    record = Verdicts.concluded(record, judged, lacks, doubt);
    if (record.setup().countingRule()) {
      Promises promises = new Promises(run, record, doubt.isPresent());
      record =
          record
              .with(record.outcome(), faults, promises.notTested())
              .withPromises(promises.cells());
    }
    RunFolder.writeJson(folder.record(), record);
    Map<String, String> descriptions = new HashMap<>();
    subject
        .workloadsOf(record)
        .forEach(it -> descriptions.put(it.name(), it.description(subject.capabilities())));
    RunPage.write(folder, record, history, descriptions);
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
