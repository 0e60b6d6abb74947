package io.holdfast.checker.model;

import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.PlainValues;
import java.util.Map;

/** Tells outputs that only acknowledge an operation from those that a model would have to check. */
final class Answers {
  private Answers() {}

  /** Whether the output is more than nothing, the input, or a word for success. */
  static boolean saysMore(Operation operation) {
    Object output = operation.output();
    return output != null
        && !output.equals(operation.input())
        && !Boolean.TRUE.equals(PlainValues.truth(output));
  }

  /** The same for locks. The values of grants and the fields of maps have notes of their own. */
  static boolean saysMoreOfLock(Operation operation) {
    return !(operation.output() instanceof LockValue || operation.output() instanceof Map)
        && !LockHindsight.isGrant(operation)
        && saysMore(operation);
  }
}
