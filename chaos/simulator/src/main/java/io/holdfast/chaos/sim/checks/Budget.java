package io.holdfast.chaos.sim.checks;

/** Allows a burst, and then a steady rate. */
final class Budget {
  private long spentUntilNanos;

  boolean allows(long nowNanos, long costNanos, int burst) {
    spentUntilNanos = Math.max(spentUntilNanos, nowNanos) + costNanos;
    return spentUntilNanos - nowNanos <= burst * costNanos;
  }
}
