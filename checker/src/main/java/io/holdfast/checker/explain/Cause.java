package io.holdfast.checker.explain;

import io.holdfast.checker.verdict.Violation;

/**
 * Why an operation is impossible. Operations are given by their ids.
 *
 * @param reason in the model's words
 * @param decisive the operation that led to the state of which the reason speaks, or -1
 * @param source the write of the value that was read instead, even a failed or later one, or -1
 */
public record Cause(Violation violation, String reason, int decisive, int source) {
  /** For an operation before which no state of the object is known. */
  public static final Cause NO_ORDER =
      new Cause(Violation.NOT_LINEARIZABLE, "no order of the other operations allows it", -1, -1);
}
