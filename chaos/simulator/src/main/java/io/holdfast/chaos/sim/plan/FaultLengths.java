package io.holdfast.chaos.sim.plan;

import java.util.random.RandomGenerator;

/** How long faults last. Within a range, every order of magnitude is equally likely. */
public final class FaultLengths {
  private FaultLengths() {}

  /** 1 ms to 3 s: it ends before or while the cluster reacts. */
  public static long briefMillis(RandomGenerator random) {
    return between(random, 1, 3_000);
  }

  /** 3 to 30 s. */
  public static long lastingMillis(RandomGenerator random) {
    return between(random, 3_000, 30_000);
  }

  /** 30 s to 10 minutes: it outlasts every timeout. */
  public static long longMillis(RandomGenerator random) {
    return between(random, 30_000, 600_000);
  }

  private static long between(RandomGenerator random, long min, long max) {
    return Math.round(min * StrictMath.pow((double) max / min, random.nextDouble()));
  }
}
