package io.holdfast.bench.compare;

import java.util.HashMap;
import java.util.Map;

/** Decides when a system is warm: when none of its loads has become faster for a while. */
final class WarmUp {
  /** How long each load runs before the next one. */
  static final int SLICE_SECONDS = 3;

  /**
   * A rate counts as risen at this multiple of the last one that did, so that slow rises add up.
   */
  private static final double RISE = 1.05;

  /** So many slices of every load must show no rise. */
  private static final int LEVEL_SLICES = 3;

  private final Map<Load, Level> levels = new HashMap<>();
  private int seconds;

  private record Level(double perSecond, int slices) {}

  void add(Load load, double perSecond) {
    seconds += SLICE_SECONDS;
    Level last = levels.get(load);
    levels.put(
        load,
        last == null || perSecond >= RISE * last.perSecond()
            ? new Level(perSecond, 0)
            : new Level(last.perSecond(), last.slices() + 1));
  }

  boolean isRising() {
    return levels.isEmpty() || levels.values().stream().anyMatch(it -> it.slices() < LEVEL_SLICES);
  }

  int seconds() {
    return seconds;
  }

  @Override
  public String toString() {
    return seconds + (isRising() ? ", still rising" : "");
  }
}
