package io.holdfast.chaos.run;

import io.holdfast.chaos.run.FaultPlan.Planned;
import java.util.List;
import java.util.stream.Stream;

/**
 * The plan of a run that has yet to follow it. Its first round has every kind of fault, and is
 * injected however long that takes. A further round begins only within the run's time limit.
 *
 * @param roundsMillis the times in the plan at which the further rounds begin
 */
record Draft(FaultPlan plan, List<Long> roundsMillis) {
  /** A plan of one round. */
  static Draft whole(FaultPlan plan) {
    return new Draft(plan, List.of());
  }

  /** The round of a fault, from 0. */
  long roundOf(Planned fault) {
    return roundsMillis.stream().filter(it -> it <= fault.atMillis()).count();
  }

  Draft plus(List<Planned> faults) {
    return new Draft(
        new FaultPlan(Stream.concat(plan.faults().stream(), faults.stream()).toList()),
        roundsMillis);
  }
}
