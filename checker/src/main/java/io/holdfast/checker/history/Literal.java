package io.holdfast.checker.history;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A number or a boolean with its spelling in a file, such as {@code 1.50} or {@code TRUE}. Readers
 * keep it until a model is known. No model receives one.
 *
 * @param text the spelling
 * @param value a {@code BigDecimal} with all its digits, or a {@code Boolean}
 */
public record Literal(String text, Object value) {
  /** Whether the value is a literal or contains one. */
  public static boolean occursIn(@Nullable Object value) {
    if (value == null || value instanceof String || value instanceof Long) {
      return false;
    }
    if (value instanceof Literal || value instanceof LockValue) {
      return value instanceof Literal;
    }
    Iterable<?> parts =
        value instanceof List<?> list
            ? list
            : value instanceof Map<?, ?> map ? map.values() : List.of();
    for (Object part : parts) {
      if (occursIn(part)) {
        return true;
      }
    }
    return false;
  }

  @Override
  public String toString() {
    return text;
  }
}
