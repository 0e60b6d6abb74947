package io.holdfast.chaos.sim;

import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.plan.ScheduleFilter;
import io.holdfast.chaos.sim.plan.SimOptions;
import io.holdfast.checker.history.History;
import io.holdfast.raft.sim.Coverage;
import io.holdfast.raft.sim.SimWorld;
import io.holdfast.raft.sim.Violation;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of one run.
 *
 * @param seed which run it was
 * @param options its other options
 * @param violation the failed check, or null
 * @param undecided whether the checker ran out of its budget for a history
 * @param hash of everything that happened, in order: the same for every run of the same seed
 * @param events that happened
 * @param virtualNanos virtual time that passed
 * @param operations in the histories that the checker judges
 * @param leases grants that reached a Java client, and reuses of cached holds
 * @param entries committed in the log
 * @param coverage which rare paths were reached
 * @param begun the operations that clients began, as {@link ScheduleFilter} counts them
 * @param schedule faults and when they came
 * @param trace the last things that happened, for people; empty unless asked for
 * @param histories what clients asked and were told, by lock
 */
public record SimOutcome(
    long seed,
    SimOptions options,
    @Nullable Violation violation,
    boolean undecided,
    long hash,
    long events,
    long virtualNanos,
    long operations,
    long leases,
    long entries,
    Coverage coverage,
    Set<Integer> begun,
    List<String> schedule,
    List<String> trace,
    Map<String, History> histories) {

  /** Of a run of one cluster that records no histories for the checker. */
  static SimOutcome withoutHistories(
      long seed,
      SimOptions options,
      SimWorld world,
      Cluster cluster,
      long leases,
      Set<Integer> begun,
      List<String> schedule) {
    return new SimOutcome(
        seed,
        options,
        world.violation().orElse(null),
        false,
        world.hash(),
        world.events(),
        world.now(),
        0,
        leases,
        cluster.invariants().committed(),
        world.coverage(),
        begun,
        schedule,
        List.copyOf(world.trace()),
        Map.of());
  }

  /** Whether nothing was violated. */
  public boolean isClean() {
    return violation == null;
  }

  /** The same run, failed by a check outside the simulator. */
  SimOutcome with(Violation found) {
    return new SimOutcome(
        seed,
        options,
        found,
        undecided,
        hash,
        events,
        virtualNanos,
        operations,
        leases,
        entries,
        coverage,
        begun,
        schedule,
        trace,
        histories);
  }

  /** The hash as text. */
  public String hashText() {
    return String.format("%016x", hash);
  }
}
