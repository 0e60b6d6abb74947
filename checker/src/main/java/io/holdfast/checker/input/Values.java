package io.holdfast.checker.input;

import static io.holdfast.checker.history.LockValue.NONE;

import io.holdfast.checker.history.LockValue;
import java.util.Collection;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Gives values one representation, whatever the format they were read from. */
final class Values {
  private static final Set<String> LOCK_FIELDS =
      Set.of("token", "owner", "ttl", "mode", "permits", "limit");

  /** What programs print for the absence of an error, such as Go's {@code <nil>}. */
  private static final Set<String> NO_ERROR =
      Set.of(
          "",
          "<nil>",
          "nil",
          "<null>",
          "null",
          "none",
          "undefined",
          "ok",
          "success",
          "no error",
          "false",
          "0");

  private static final int SHOWN_MAX = 80;

  private Values() {}

  /** The error as text; {@code null} for what recorders write when there was none. */
  static @Nullable String error(@Nullable Object value) {
    boolean none =
        value == null
            || value.equals(false)
            || value.equals(0L)
            || (value instanceof String text
                && NO_ERROR.contains(text.strip().toLowerCase(Locale.ROOT)))
            || (value instanceof Collection<?> list && list.isEmpty())
            || (value instanceof Map<?, ?> map && map.isEmpty());
    return none ? null : String.valueOf(value);
  }

  /** The value for a message: short, and in quotes if it is a text. */
  static String shown(@Nullable Object value) {
    String text = brief(String.valueOf(value)).replaceAll("\\p{Cntrl}", " ");
    return value instanceof String ? '"' + text + '"' : text;
  }

  static String brief(String text) {
    return text.codePointCount(0, text.length()) <= SHOWN_MAX
        ? text
        : text.substring(0, text.offsetByCodePoints(0, SHOWN_MAX)) + "...";
  }

  /** The map as it is, or as a lock value if it has only fields of one. */
  static Object ofMap(Map<String, @Nullable Object> map) {
    if (map.isEmpty() || !LOCK_FIELDS.containsAll(map.keySet())) {
      return map;
    }
    Object mode = map.get("mode");
    for (Map.Entry<String, @Nullable Object> entry : map.entrySet()) {
      boolean fits =
          entry.getKey().equals("mode")
              ? entry.getValue() instanceof String
              : entry.getValue() == null || entry.getValue() instanceof Long;
      if (!fits) {
        return map;
      }
    }
    return new LockValue(
        number(map, "token"),
        number(map, "owner"),
        number(map, "ttl"),
        mode == null ? null : mode.toString(),
        number(map, "permits"),
        number(map, "limit"));
  }

  private static long number(Map<String, @Nullable Object> map, String field) {
    return map.get(field) instanceof Long number ? number : NONE;
  }
}
