package io.holdfast.chaos.sim.plan;

import io.holdfast.raft.sim.SeededRandom;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The schedule of the jobs that run once per period, in a run that has them.
 *
 * @param everyMillis the length of a period. It divides an hour, so zones make no difference
 * @param offsetMillis when in that time a period begins
 */
public record Jobs(long everyMillis, long offsetMillis) {
  /** The first job has no limit on attempts; most starts of the second one have. */
  public static final List<String> LOCKS = List.of("period-0", "period-1");

  private static final double SHARE = 0.4;

  /** A period is long enough for several starts on each host. */
  public static Optional<Jobs> draw(RandomGenerator random, Plan plan) {
    long everyMillis = Math.max(1_000, 2 * plan.client().thinkMillisMax());
    return SeededRandom.chance(random, SHARE)
        ? Optional.of(new Jobs(everyMillis, random.nextLong(everyMillis)))
        : Optional.empty();
  }

  /** The peers' {@code period.ahead-max-millis}. */
  public long aheadMillisMax() {
    return everyMillis * 3 / 2;
  }

  /** The period of a start at this time, by the manual's rule and without the calendar's code. */
  public long periodOf(long startMillis) {
    long millis = startMillis + everyMillis / 20;
    return millis - Math.floorMod(millis - offsetMillis, everyMillis);
  }
}
