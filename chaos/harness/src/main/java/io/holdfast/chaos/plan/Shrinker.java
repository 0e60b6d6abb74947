package io.holdfast.chaos.plan;

import io.holdfast.chaos.plan.FaultPlan.Planned;
import io.holdfast.chaos.report.RunRecord;
import io.holdfast.checker.verdict.Conclusion;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Removes faults from a failing plan as long as it still fails (delta debugging). Real clusters are
 * not deterministic, so a smaller plan gets several runs, and the result need not be minimal.
 */
public final class Shrinker {
  /** Removing faults leaves idle periods, which are cut to this length. */
  private static final long IDLE_MILLIS_MAX = 10_000;

  private Shrinker() {}

  /** Runs a plan once. */
  @FunctionalInterface
  public interface Trial {
    /** Whether the run showed the failure. */
    boolean fails(FaultPlan plan) throws IOException, InterruptedException;
  }

  /**
   * The end of a shrinking.
   *
   * @param smallest the smallest plan that was seen to fail; the given one if no smaller plan did
   * @param stoppedWhy why it ended early; empty if it did not
   */
  public record Result(FaultPlan smallest, Optional<String> stoppedWhy) {}

  /**
   * Shrinks a plan. A trial that throws ends the search, and what was found so far is kept.
   *
   * @param tries runs of each smaller plan before it counts as passing
   */
  public static Result shrink(FaultPlan failing, int tries, Trial trial) {
    FaultPlan smallest = failing;
    Set<FaultPlan> passed = new HashSet<>();
    int chunk = Math.max(1, failing.faults().size() / 2);
    while (chunk >= 1) {
      int from = 0;
      while (from < smallest.faults().size()) {
        List<Planned> rest = new ArrayList<>(smallest.faults());
        rest.subList(from, Math.min(from + chunk, rest.size())).clear();
        FaultPlan candidate = withoutIdleTime(withoutOrphans(smallest, rest));
        boolean fails;
        try {
          fails = !passed.contains(candidate) && failsOnce(candidate, tries, trial);
        } catch (IOException e) {
          return new Result(smallest, Optional.of(String.valueOf(e.getMessage())));
        } catch (InterruptedException stopped) {
          // Not raised again: the caller only saves the result, which the flag would prevent.
          return new Result(smallest, Optional.of("interrupted"));
        }
        if (fails) {
          smallest = candidate;
        } else {
          passed.add(candidate);
          from += chunk;
        }
      }
      chunk /= 2;
    }
    return new Result(smallest, Optional.empty());
  }

  /** Whether a run is invalid for a reason that the original run had too. */
  public static boolean failsAlike(RunRecord original, RunRecord run) {
    return run.verdict() == Conclusion.INVALID
        && !Collections.disjoint(broken(original), broken(run));
  }

  private static Set<String> broken(RunRecord record) {
    return Stream.concat(
            record.judged().stream()
                .filter(it -> it.verdict() == Conclusion.INVALID)
                .map(it -> it.workload() + " " + it.rule()),
            record.findings().stream().map(RunRecord.Finding::check))
        .collect(Collectors.toSet());
  }

  private static boolean failsOnce(FaultPlan plan, int tries, Trial trial)
      throws IOException, InterruptedException {
    for (int i = 0; i < tries; i++) {
      if (trial.fails(plan)) {
        return true;
      }
    }
    return false;
  }

  /** The second fault of a pair must not attach itself to another when the first is removed. */
  private static List<Planned> withoutOrphans(FaultPlan whole, List<Planned> rest) {
    List<Planned> kept = new ArrayList<>(rest);
    for (List<Planned> lane : whole.lanes()) {
      for (int at = 1; at < lane.size(); at++) {
        int index = kept.indexOf(lane.get(at));
        if (index >= 0 && !rest.contains(lane.get(at - 1))) {
          kept.set(index, lane.get(at).alone());
        }
      }
    }
    return kept;
  }

  private static FaultPlan withoutIdleTime(List<Planned> faults) {
    List<Planned> moved = new ArrayList<>();
    long busyUntil = 0;
    long removed = 0;
    for (Planned fault : faults) {
      removed += Math.max(0, fault.atMillis() - busyUntil - IDLE_MILLIS_MAX);
      busyUntil = Math.max(busyUntil, fault.atMillis() + fault.lastsMillis());
      moved.add(fault.at(fault.atMillis() - removed));
    }
    return new FaultPlan(moved);
  }
}
