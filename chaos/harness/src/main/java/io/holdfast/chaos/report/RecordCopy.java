package io.holdfast.chaos.report;

import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.report.RunRecord.Cell;
import io.holdfast.chaos.report.RunRecord.Failover;
import io.holdfast.chaos.report.RunRecord.Fault;
import io.holdfast.chaos.report.RunRecord.Judged;
import io.holdfast.chaos.report.RunRecord.Outcome;
import java.util.List;

/** Copies a {@link RunRecord} with some other results, so that only one place lists all fields. */
final class RecordCopy {
  private final RunRecord original;
  private String conclusion;
  private List<String> reasons;
  private Outcome outcome;
  private List<Fault> faults;
  private List<Judged> judged;
  private List<Fact> notTested;
  private List<Cell> promises;
  private List<Failover> failovers;

  RecordCopy(RunRecord original) {
    this.original = original;
    this.conclusion = original.conclusion();
    this.reasons = original.reasons();
    this.outcome = original.outcome();
    this.faults = original.faults();
    this.judged = original.judged();
    this.notTested = original.notTested();
    this.promises = original.promises();
    this.failovers = original.failovers();
  }

  RecordCopy concluded(String word, List<String> why, List<Judged> verdicts) {
    conclusion = word;
    reasons = why;
    judged = verdicts;
    return this;
  }

  RecordCopy results(Outcome result, List<Fault> made, List<Fact> untested) {
    outcome = result;
    faults = made;
    notTested = untested;
    return this;
  }

  RecordCopy promises(List<Cell> cells) {
    promises = cells;
    return this;
  }

  RecordCopy failovers(List<Failover> counts) {
    failovers = counts;
    return this;
  }

  RunRecord record() {
    return new RunRecord(
        original.id(),
        original.startedAt(),
        original.command(),
        conclusion,
        reasons,
        original.problems(),
        original.settings(),
        outcome,
        faults,
        judged,
        original.findings(),
        notTested,
        original.failures(),
        promises,
        failovers);
  }
}
