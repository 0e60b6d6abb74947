package io.holdfast.chaos.planted;

import io.holdfast.chaos.sim.SimAttack;
import io.holdfast.chaos.sim.plan.SimOptions;
import io.holdfast.raft.sim.Violation;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Runs a seed of the simulation in the classes of its own class loader. Parameters and results are
 * types of the platform, which both sides share.
 */
public final class SeedProbe implements BiFunction<String, Long, @Nullable List<String>> {
  /** The bug hunter creates it by reflection. */
  public SeedProbe() {}

  /**
   * @param attack the name of a constant of {@link SimAttack}
   * @return the check that failed and what it said, or null when nothing was violated
   */
  @Override
  public @Nullable List<String> apply(String attack, Long seed) {
    Violation violation = SimAttack.valueOf(attack).run(seed, SimOptions.DRAWN).violation();
    return violation == null ? null : List.of(violation.check(), violation.message());
  }
}
