package io.holdfast.checker.model;

import io.holdfast.checker.history.ArrayView;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.PlainValues;
import io.holdfast.checker.vocabulary.Meaning;
import io.holdfast.checker.vocabulary.Observed;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Puts values and outcomes into words, and shortens long texts. */
final class Texts {
  private static final int SHOWN = 48;

  private Texts() {}

  /**
   * A text in quotes that differs from another one; of a long one what is around the first
   * difference.
   */
  static String quotedUnlike(String text, String other) {
    if (text.length() <= SHOWN && other.length() <= SHOWN) {
      return quoted(text);
    }
    int same = 0;
    while (same < Math.min(text.length(), other.length())
        && text.charAt(same) == other.charAt(same)) {
      same++;
    }
    int from = Math.max(0, same - SHOWN / 2);
    int to = Math.min(text.length(), same + SHOWN / 2);
    return '"'
        + (from > 0 ? "... " : "")
        + text.substring(from, to)
        + (to < text.length() ? " ..." : "")
        + '"';
  }

  /** A value that differs from another one; with its type if both would print alike. */
  static String unlike(@Nullable Object value, @Nullable Object other) {
    String shown = PlainValues.shown(value);
    if (value == null || !value.toString().equals(String.valueOf(other))) {
      return shown + (shown.equals(PlainValues.shown(other)) ? difference(value, other) : "");
    }
    String type =
        value instanceof String
            ? "text"
            : value instanceof Number
                ? "number"
                : value instanceof List
                    ? "list"
                    : value instanceof Map ? "map" : value.getClass().getSimpleName();
    return "the " + type + " " + shown;
  }

  /** What the value has where it first differs from the other; empty if their texts are equal. */
  private static String difference(@Nullable Object value, @Nullable Object other) {
    List<?> own = value instanceof List<?> list ? list : ArrayView.of(value);
    List<?> others = other instanceof List<?> list ? list : ArrayView.of(other);
    if (own == null || others == null) {
      String text = String.valueOf(value);
      String otherText = String.valueOf(other);
      return text.equals(otherText) ? "" : " with " + quotedUnlike(text, otherText);
    }
    Iterator<?> rest = others.iterator();
    int index = 0;
    for (Object element : own) {
      Object its = rest.hasNext() ? rest.next() : null;
      if (!Objects.deepEquals(element, its)) {
        return " with %s at index %s".formatted(contrasted(element, its), index);
      }
      index++;
    }
    return "";
  }

  /** The value, with what tells it from the other one if they would read the same. */
  static String contrasted(@Nullable Object value, @Nullable Object other) {
    String shown = PlainValues.shown(value);
    if (value == null || other == null || !shown.equals(PlainValues.shown(other))) {
      return shown;
    }
    String difference = difference(value, other);
    return difference.isEmpty()
        ? "the %s %s, which does not equal the recorded %s"
            .formatted(value.getClass().getSimpleName(), shown, other.getClass().getSimpleName())
        : shown + difference;
  }

  /** The text in quotes; of a long one the beginning and the end, where histories differ. */
  static String quoted(String text) {
    if (text.length() <= SHOWN) {
      return '"' + text + '"';
    }
    int half = SHOWN / 2;
    return '"'
        + text.substring(0, half)
        + " ... "
        + text.substring(text.length() - half)
        + "\" ("
        + text.length()
        + " characters)";
  }

  /** The end of an operation's description if it did not simply succeed. */
  static String ending(Operation operation) {
    return switch (operation.outcome()) {
      case OK -> "";
      case FAIL -> " was refused";
      case NOT_DONE -> " had no effect";
      case UNKNOWN -> " of unknown outcome";
    };
  }

  /** The same as {@link #ending}, after a result that the model checks. */
  static String result(Operation operation) {
    return operation.output() instanceof Observed result && result.meaning() != Meaning.IGNORED
        ? " returned " + result
        : ending(operation);
  }
}
