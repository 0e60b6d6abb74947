package io.holdfast.chaos.sim;

import io.holdfast.raft.sim.SimWorld;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Lets the time of a run pass, until a check fails at the latest. */
final class Stepper {
  private static final long MILLI = 1_000_000;
  private static final long LOOK_NANOS = 5 * MILLI;

  private final SimWorld world;
  private @Nullable Runnable observer;

  Stepper(SimWorld world) {
    this.world = world;
  }

  void afterEachEvent(Runnable sample) {
    observer = sample;
  }

  /** Returns whether the run is still clean. */
  boolean pass(long millis) {
    return runUntil(world.now() + millis * MILLI);
  }

  /** Fails the check unless the condition holds in time. Returns whether the run is still clean. */
  boolean await(
      String check, long millisMax, BooleanSupplier condition, Supplier<String> otherwise) {
    if (!isMet(millisMax, condition) && world.violation().isEmpty()) {
      world.violate(check, "within " + millisMax + " ms: " + otherwise.get());
    }
    return world.violation().isEmpty();
  }

  boolean isMet(long millisMax, BooleanSupplier condition) {
    long until = world.now() + millisMax * MILLI;
    boolean met = condition.getAsBoolean();
    while (!met && world.violation().isEmpty() && world.now() < until) {
      runUntil(Math.min(until, world.now() + LOOK_NANOS));
      met = condition.getAsBoolean();
    }
    return met;
  }

  private boolean runUntil(long nanos) {
    Runnable sample = observer;
    if (sample == null) {
      return world.runUntil(nanos);
    }
    while (world.violation().isEmpty() && world.stepOnce(nanos)) {
      sample.run();
    }
    return world.violation().isEmpty();
  }
}
