package io.holdfast.chaos.planted;

import io.holdfast.chaos.sim.SimAttack;
import io.holdfast.chaos.sim.SimOptions;
import io.holdfast.raft.sim.Violation;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Runs a seed of the simulation with applications as clients, in the classes of its own class
 * loader.
 */
public final class ApplicationProbe implements LongFunction<@Nullable List<String>> {
  /** The bug hunter creates it by reflection. */
  public ApplicationProbe() {}

  /** The check that failed and what it said, or null when nothing was violated. */
  @Override
  public @Nullable List<String> apply(long seed) {
    Violation violation = SimAttack.APPLICATIONS.run(seed, SimOptions.DRAWN).violation();
    return violation == null ? null : List.of(violation.check(), violation.message());
  }
}
