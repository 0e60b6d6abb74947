package io.holdfast.chaos.judge;

import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.report.RunRecord.Fault;
import io.holdfast.chaos.report.Untested;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * Counts the faults of a run that had no contended holds, by the evidence that it has: a fault
 * counts if it began while locks were being granted, and at least half of them must.
 */
final class EarlierCounting {
  /** A grant this shortly before a fault shows traffic, even if another fault ended since. */
  private static final long FRESH_MILLIS = 1_000;

  /** An older grant shows none. */
  private static final long RECENT_MILLIS = 5_000;

  private static final String TOO_FEW = "too few faults";
  private static final String IDLE = "it began while no lock was being granted";

  private final RunRecord run;
  private final long[] grantsMillis;

  /**
   * @param grantsMillis ascending
   */
  EarlierCounting(RunRecord run, long[] grantsMillis) {
    this.run = run;
    this.grantsMillis = grantsMillis;
  }

  /** A fault that began during traffic may stop all grants, so those that overlap it count too. */
  List<Fault> faults() {
    if (run.faults().stream().allMatch(it -> it.metTraffic() != null)) {
      return run.faults();
    }
    List<Fault> judged = new ArrayList<>();
    long coveredUntil = 0;
    for (Fault fault :
        run.faults().stream().sorted(Comparator.comparingLong(Fault::startMillis)).toList()) {
      long start = fault.startMillis();
      // What a simulation sets up at time 0, such as a large state, shapes the whole run.
      boolean met = start == 0 ? isAny(0, run.outcome().healMillis()) : isFlowing(start, judged);
      if (met && start > 0) {
        coveredUntil = Math.max(coveredUntil, fault.stopMillis());
      }
      boolean counts = met || start < coveredUntil;
      judged.add(fault.counted(counts, counts ? null : IDLE));
    }
    return judged;
  }

  private boolean isFlowing(long start, List<Fault> earlier) {
    long lastEnd =
        earlier.stream().mapToLong(Fault::stopMillis).filter(end -> end <= start).max().orElse(0);
    return isAny(Math.max(start - RECENT_MILLIS, Math.min(lastEnd, start - FRESH_MILLIS)), start);
  }

  private boolean isAny(long fromMillis, long toMillis) {
    int at = Arrays.binarySearch(grantsMillis, fromMillis);
    int next = at >= 0 ? at : -at - 1;
    return next < grantsMillis.length && grantsMillis[next] <= toMillis;
  }

  /** Why the faults allow no verdict; empty if they do. */
  List<String> lacks(List<Fault> faults) {
    List<String> recorded = run.reasons().stream().filter(it -> it.startsWith(TOO_FEW)).toList();
    long met = faults.stream().filter(Fault::counts).count();
    int required = Math.max(1, (faults.size() + 1) / 2);
    boolean needsNone = !run.recordsFaults() || run.settings().faults().isEmpty();
    return !recorded.isEmpty() || needsNone || met >= required
        ? recorded
        : List.of(
            TOO_FEW
                + " met traffic for a verdict: %d of %d began while locks were being granted, at least %d must"
                    .formatted(met, faults.size(), required));
  }

  /** The fault types that the run asked for and did not test, with the reason. */
  List<Fact> untested(List<Fault> faults) {
    List<Fact> untested =
        new ArrayList<>(run.notTested().stream().filter(Untested.FAULT::includes).toList());
    for (String name : run.recordsFaults() ? run.settings().faults() : List.<String>of()) {
      List<Fault> made = faults.stream().filter(it -> it.nemesis().equals(name)).toList();
      if (made.stream().noneMatch(Fault::counts) && Untested.FAULT.why(name, untested).isEmpty()) {
        untested.add(Untested.FAULT.of(name, made.isEmpty() ? "it was never injected" : IDLE));
      }
    }
    return untested;
  }
}
