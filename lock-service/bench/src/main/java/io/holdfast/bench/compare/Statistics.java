package io.holdfast.bench.compare;

import java.util.List;
import java.util.OptionalDouble;

/** Percentiles of small samples, and whether one sample is higher than another beyond the noise. */
final class Statistics {
  /** With fewer values on each side, no order of them is improbable enough. */
  static final int SAMPLES_MIN = 5;

  /** How often each of the two tests may fail samples of the same distribution. */
  private static final double CHANCE_MAX = 0.005;

  /** The standard normal distribution exceeds this with that chance. */
  private static final double Z_MAX = 2.576;

  private Statistics() {}

  /** The lowest value that this percentage of the values does not exceed (nearest rank). */
  static OptionalDouble percentile(List<Double> values, int percent) {
    int rank = Math.max(1, (percent * values.size() + 99) / 100);
    return values.stream().mapToDouble(it -> it).sorted().skip(rank - 1).findFirst();
  }

  /**
   * Whether our values are higher than theirs, as a whole or in the tail. Both tests use only the
   * order of the values, so they assume no distribution, and one outlier fails neither. Equal
   * values count in our favour.
   */
  static boolean isHigher(List<Double> ours, List<Double> theirs) {
    return !ours.isEmpty()
        && !theirs.isEmpty()
        && (ranksHigher(ours, theirs) || hasHigherTail(ours, theirs));
  }

  /** The one-sided Mann-Whitney U test. Its normal approximation errs towards false here. */
  private static boolean ranksHigher(List<Double> ours, List<Double> theirs) {
    long higherPairs = theirs.stream().mapToLong(value -> countAbove(ours, value)).sum();
    double pairs = (double) ours.size() * theirs.size();
    double deviation = Math.sqrt(pairs * (ours.size() + theirs.size() + 1) / 12);
    return (higherPairs - 0.5 - pairs / 2) / deviation > Z_MAX;
  }

  /** Rosenbaum's test: how probable it is that so many of the highest values are all ours. */
  private static boolean hasHigherTail(List<Double> ours, List<Double> theirs) {
    long above = countAbove(ours, percentile(theirs, 100).orElseThrow());
    double chance = 1;
    for (int drawn = 0; drawn < above; drawn++) {
      chance *= (double) (ours.size() - drawn) / (ours.size() + theirs.size() - drawn);
    }
    return chance < CHANCE_MAX;
  }

  private static long countAbove(List<Double> values, double limit) {
    return values.stream().filter(value -> value > limit).count();
  }
}
