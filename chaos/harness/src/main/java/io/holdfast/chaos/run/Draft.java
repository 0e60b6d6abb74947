package io.holdfast.chaos.run;

import io.holdfast.chaos.run.FaultPlan.Planned;
import java.util.List;
import java.util.stream.Stream;

/**
 * The plan of a run that has yet to follow it.
 *
 * @param requiredUntilMillis the faults up to this time of the plan are injected however long that
 *     takes. They include every kind. Later ones begin only within the run's time limit
 */
record Draft(FaultPlan plan, long requiredUntilMillis) {
  /** A plan all of whose faults are required. */
  static Draft whole(FaultPlan plan) {
    return new Draft(plan, Long.MAX_VALUE);
  }

  Draft plus(List<Planned> faults) {
    return new Draft(
        new FaultPlan(Stream.concat(plan.faults().stream(), faults.stream()).toList()),
        requiredUntilMillis);
  }
}
