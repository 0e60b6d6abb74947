package io.holdfast.chaos.plan;

import io.holdfast.chaos.nemesis.Nemesis;
import io.holdfast.chaos.nemesis.Shape;
import io.holdfast.chaos.plan.FaultPlan.Planned;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The plan of a run that has yet to follow it. Its first round has every kind of fault, and is
 * injected however long that takes. A further round begins only within the run's time limit.
 *
 * @param roundsMillis the times in the plan at which the further rounds begin
 */
public record Draft(FaultPlan plan, List<Long> roundsMillis) {
  /** From the first grant to the first slot of the faults. */
  private static final long LEAD_MILLIS_MAX = 5_000;

  /** Plans a run with the usable faults, and reports what its user should know beforehand. */
  public static Draft of(
      Schedule schedule, List<Nemesis> usable, RunSettings run, Consumer<String> notices)
      throws IOException {
    Draft draft;
    if (schedule instanceof Schedule.Drawn drawn) {
      long lead = Math.min(LEAD_MILLIS_MAX, run.timeLimit().toMillis() / 6);
      draft = drawn.draft(usable, run, lead);
      drawn.notice(usable, run, lead).ifPresent(notices);
      drawn.scenesNotice(usable, run).ifPresent(notices);
    } else {
      draft = new Draft(((Schedule.Replayed) schedule).plan(), List.of());
      List<String> missing = new ArrayList<>(draft.plan.nemeses());
      usable.forEach(it -> missing.remove(it.name()));
      if (!missing.isEmpty()) {
        throw new IOException("the schedule cannot be replayed without the faults " + missing);
      }
    }
    notice(draft.plan).ifPresent(notices);
    draft.plan.faults().stream()
        .filter(Planned::outlasts)
        .map(
            it ->
                "the last %s will take %d s, to outlast the service's failure detection"
                    .formatted(it.nemesis(), it.lastsMillis() / 1_000))
        .forEach(notices);
    return draft;
  }

  /** What a user should know about faults of all peers before the first one. */
  static Optional<String> notice(FaultPlan plan) {
    List<String> hitting =
        plan.faults().stream()
            .filter(it -> it.shape() == Shape.ALL_PEERS)
            .map(Planned::nemesis)
            .distinct()
            .sorted()
            .toList();
    return hitting.isEmpty()
        ? Optional.empty()
        : Optional.of(
            String.join(", ", hitting)
                + " will also hit all peers at once, unless --shapes leaves out all-peers");
  }

  /** The round of a fault, from 0. */
  public long roundOf(Planned fault) {
    return fault.outlasts()
        ? 0
        : roundsMillis.stream().filter(it -> it <= fault.atMillis()).count();
  }

  Draft plus(List<Planned> faults) {
    return new Draft(
        new FaultPlan(Stream.concat(plan.faults().stream(), faults.stream()).toList()),
        roundsMillis);
  }
}
