package io.holdfast.bench.worker;

import java.io.Serializable;

/**
 * One result of a part that measures a system once, with the range that Holdfast must keep.
 *
 * @param measure with its unit
 */
public record Figure(String measure, double value, double least, double most)
    implements Serializable {
  /** One that is only reported. */
  public static Figure of(String measure, double value) {
    return new Figure(measure, value, Double.NEGATIVE_INFINITY, Double.POSITIVE_INFINITY);
  }

  public Figure atLeast(double target) {
    return new Figure(measure, value, target, most);
  }

  public Figure atMost(double target) {
    return new Figure(measure, value, least, target);
  }

  public boolean missesTarget() {
    return value < least || value > most;
  }
}
