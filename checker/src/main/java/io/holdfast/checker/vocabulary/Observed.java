package io.holdfast.checker.vocabulary;

import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.PlainValues;
import org.jspecify.annotations.Nullable;

/**
 * The result of an update, with the meaning by which its model checks it.
 *
 * @param meaning how the results of this operation are read
 * @param value the result
 */
public record Observed(Meaning meaning, @Nullable Object value) {
  /** The operation's result if it has this meaning; otherwise {@code null}. */
  public static @Nullable Observed of(Operation operation, Meaning meaning) {
    return operation.output() instanceof Observed result && result.meaning == meaning
        ? result
        : null;
  }

  @Override
  public String toString() {
    return PlainValues.shown(value);
  }
}
