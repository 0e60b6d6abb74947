package io.holdfast.checker;

import io.holdfast.checker.history.Draft;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.PlainValues;
import java.util.ConcurrentModificationException;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Finds recorded values that changed after their call, such as a live view of a list. A user's
 * model gets the very objects, so it then judges values that no call returned.
 */
final class ChangedValues {
  private ChangedValues() {}

  /** The advice for a failed check, if a value differs from the copy that was made at its call. */
  static Optional<String> advice(History recorded) {
    Draft copies = recorded.normalized();
    for (Operation call : recorded.operations()) {
      if (hasChanged(call.output(), copies.output(call.id()))) {
        return Optional.of(advice("result", call, copies.output(call.id())));
      }
      if (hasChanged(call.input(), copies.input(call.id()))) {
        return Optional.of(advice("input", call, copies.input(call.id())));
      }
    }
    return Optional.empty();
  }

  private static boolean hasChanged(@Nullable Object value, @Nullable Object copy) {
    try {
      // The copy of a primitive array has a compact form of its own.
      return value != copy && !Objects.equals(PlainValues.of(copy), PlainValues.of(value));
    } catch (ConcurrentModificationException staleView) {
      return true;
    }
  }

  private static String advice(String part, Operation call, @Nullable Object copy) {
    return "the %s of %s was %s at its call, and has changed since; record a copy"
        .formatted(part, call.function(), PlainValues.shown(copy));
  }
}
