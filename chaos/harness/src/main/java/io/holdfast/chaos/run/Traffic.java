package io.holdfast.chaos.run;

import io.holdfast.chaos.cluster.ClusterUnderTest.Fact;
import io.holdfast.chaos.history.Recorder;
import io.holdfast.chaos.report.Figures;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.chaos.report.RunRecord.Fault;
import io.holdfast.chaos.workload.Workload;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.Outcome;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Decides from a history which faults and workloads count. Traffic is what {@link
 * Recorder#lastTrafficMillis} says it is.
 */
final class Traffic {
  /** A grant this shortly before a fault shows traffic, even if another fault ended since. */
  static final long FRESH_MILLIS = 1_000;

  /** An older grant shows none. */
  private static final long RECENT_MILLIS = 5_000;

  private final History history;
  private final long[] millis;

  Traffic(History history) {
    this.history = history;
    boolean usesLocks = history.functions().stream().anyMatch(Recorder::isGrant);
    this.millis =
        successes()
            .filter(id -> !usesLocks || Figures.isUncachedGrant(history, id))
            .mapToLong(this::returnedMillis)
            .sorted()
            .toArray();
  }

  private IntStream successes() {
    return IntStream.range(0, history.size()).filter(id -> history.outcome(id) == Outcome.OK);
  }

  private long returnedMillis(int id) {
    return history.returnedNanos(id) / 1_000_000;
  }

  /** The time of the first grant; 0 if there was none before the healing. */
  long warmUpMillis(long healMillis) {
    return isAny(0, healMillis) ? millis[0] : 0;
  }

  private boolean isAny(long fromMillis, long toMillis) {
    int at = Arrays.binarySearch(millis, fromMillis);
    int next = at >= 0 ? at : -at - 1;
    return next < millis.length && millis[next] <= toMillis;
  }

  /**
   * The faults in the order of their start, each with whether it met traffic. One that began during
   * traffic may stop all grants, so those that begin while it lasts count too.
   */
  List<Fault> judge(List<Fault> faults, long healMillis) {
    List<Fault> judged = new ArrayList<>();
    long coveredUntil = 0;
    for (Fault fault : faults.stream().sorted(Comparator.comparing(Fault::startMillis)).toList()) {
      long start = fault.startMillis();
      if (start == 0) {
        // What a simulation sets up at time 0, such as a large state, shapes the whole run.
        judged.add(fault.withTraffic(isAny(0, healMillis)));
      } else if (isFlowing(start, judged)) {
        coveredUntil = Math.max(coveredUntil, fault.stopMillis());
        judged.add(fault.withTraffic(true));
      } else {
        judged.add(fault.withTraffic(start < coveredUntil));
      }
    }
    return judged;
  }

  private boolean isFlowing(long start, List<Fault> earlier) {
    long lastEnd =
        earlier.stream().mapToLong(Fault::stopMillis).filter(end -> end <= start).max().orElse(0);
    return isAny(Math.max(start - RECENT_MILLIS, Math.min(lastEnd, start - FRESH_MILLIS)), start);
  }

  /** Why the faults of a run allow no verdict: fewer than half of them met traffic. */
  static Optional<String> tooFewFaults(RunRecord record) {
    if (record.supportsNoFault()) {
      return Optional.of("this host can make none of the faults");
    }
    if (!record.recordsFaults() || record.settings().faults().isEmpty()) {
      return Optional.empty();
    }
    long met = record.faults().stream().filter(Fault::counts).count();
    int required = Math.max(1, (record.faults().size() + 1) / 2);
    return met >= required
        ? Optional.empty()
        : Optional.of(
            "too few faults met traffic for a verdict: %d of %d began while locks were being granted, at least %d must"
                .formatted(met, record.faults().size(), required));
  }

  /** The fault types that a run asked for and did not test, with the reason. */
  static List<Fact> untestedFaults(RunRecord record) {
    List<Fact> untested = new ArrayList<>(RunRecord.unsupported(record.settings()));
    for (String name : record.recordsFaults() ? record.settings().faults() : List.<String>of()) {
      List<Fault> made = record.faults().stream().filter(it -> it.nemesis().equals(name)).toList();
      List<Fault> worked = made.stream().filter(it -> it.error() == null).toList();
      if (worked.stream().noneMatch(Fault::counts)) {
        String why = worked.isEmpty() ? "it failed" : "it began while no lock was being granted";
        untested.add(new Fact("fault " + name, made.isEmpty() ? "it was never injected" : why));
      }
    }
    return untested;
  }

  /**
   * Why a workload does not count: too few of its operations succeeded from the first fault to the
   * healing. Time beyond the run's limit, in which faults waited or overran, does not raise the
   * demand.
   */
  Optional<String> tooLittle(Workload workload, RunRecord record) {
    long firstFault = record.faults().stream().mapToLong(Fault::startMillis).min().orElse(0);
    long from = Math.max(firstFault, record.outcome().warmUpMillis());
    long to = record.outcome().healMillis();
    String prefix = workload.prefix();
    long ok =
        successes()
            .filter(id -> from <= returnedMillis(id) && returnedMillis(id) <= to)
            .filter(id -> history.keys().get(history.keyId(id)).startsWith(prefix))
            .count();
    double seconds = Math.max(1, Math.min(record.settings().timeLimitMillis(), to - from) / 1e3);
    long least = (long) Math.ceil(workload.leastTraffic() * record.settings().rate() * seconds);
    return ok >= least
        ? Optional.empty()
        : Optional.of(
            "too few operations for a verdict: %d succeeded in the fault phase, at least %d are required"
                .formatted(ok, least));
  }
}
