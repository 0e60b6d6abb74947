package io.holdfast.server;

import java.util.Optional;

/** Warns once when the records of jobs approach their capacity, and once when they reach it. */
final class JobCapacityWarning {
  /** The threshold of the alert HoldfastJobCapacity. */
  private static final int HIGH_PERCENT = 80;

  private static final int FULL_PERCENT = 100;

  /** Records shrink and grow a little with every run, which must not repeat a warning. */
  private static final int HYSTERESIS_PERCENT = 5;

  private int warnedPercent;

  /** The warning that this measurement calls for, if any. */
  Optional<String> at(long usedPercent) {
    warnedPercent = Math.min(warnedPercent, thresholdReached(usedPercent + HYSTERESIS_PERCENT));
    if (thresholdReached(usedPercent) <= warnedPercent) {
      return Optional.empty();
    }
    warnedPercent = thresholdReached(usedPercent);
    return Optional.of(
        "the records of jobs use "
            + usedPercent
            + "% of their capacity, and new jobs are refused from 100%; retire unused jobs, or"
            + " raise limit.state-bytes and limit.locks");
  }

  private static int thresholdReached(long percent) {
    return percent >= FULL_PERCENT ? FULL_PERCENT : percent >= HIGH_PERCENT ? HIGH_PERCENT : 0;
  }
}
