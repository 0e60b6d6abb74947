package io.holdfast.chaos.sim.checks;

import io.holdfast.chaos.sim.plan.Fault;
import io.holdfast.chaos.sim.plan.Plan;
import io.holdfast.raft.sim.SimWorld;

/**
 * Two clocks between which all clocks of a run go, so that times can be judged while clocks drift
 * and jump.
 */
public final class ClockBounds {
  private final SimWorld world;
  private final double drift;
  private final boolean exact;
  private long jumpedNanos;

  ClockBounds(SimWorld world, Plan plan) {
    this.world = world;
    boolean drifts = plan.faults().contains(Fault.CLOCK_RATE);
    this.drift = drifts ? plan.clockMillionths() / 1e6 : 0;
    this.exact = !drifts && !plan.faults().contains(Fault.CLOCK);
  }

  /** Whether all clocks run right, which the safety of leases assumes. */
  boolean areExact() {
    return exact;
  }

  /** Some clock jumped ahead. */
  public void jumped(long nanos) {
    jumpedNanos += nanos;
  }

  long jumpedNanos() {
    return jumpedNanos;
  }

  /** No clock advances by more than this one. */
  long fastestNanos() {
    return world.now() + (long) (world.now() * drift) + jumpedNanos;
  }

  /** Every clock has advanced by this much since a time of the world. */
  long atLeastNanosSince(long worldNanos) {
    return (long) ((world.now() - worldNanos) * (1 - drift));
  }

  /** No clock advances by less than this one. */
  long slowestNanos() {
    return world.now() - (long) (world.now() * drift);
  }
}
