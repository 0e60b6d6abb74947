package io.holdfast.checker.history;

import static io.holdfast.checker.history.LockValue.NONE;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes, converts and prints recorded values, whatever their format. Only the checker may use
 * this.
 */
public final class Values {
  private static final Pattern CONTROL = Pattern.compile("\\p{Cntrl}");
  private static final int LONG_DIGITS = 18;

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
  public static @Nullable String error(@Nullable Object value) {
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
  public static String shown(@Nullable Object value) {

    String text = CONTROL.matcher(brief(String.valueOf(value))).replaceAll(" ");
    return value instanceof String ? '"' + text + '"' : text;
  }

  /** The text, cut to a length that suits a message. */
  public static String brief(String text) {
    return text.codePointCount(0, text.length()) <= SHOWN_MAX
        ? text
        : text.substring(0, text.offsetByCodePoints(0, SHOWN_MAX)) + "...";
  }

  /** With commas. The first use of {@link String#format} takes longer than a small check. */
  public static String grouped(long count) {
    return count < 1_000 ? Long.toString(count) : String.format(Locale.ROOT, "%,d", count);
  }

  /** The integer that the value is or spells; {@code NONE} for anything else. */
  public static long integer(@Nullable Object value) {
    if (value instanceof String text) {
      int sign = text.startsWith("-") ? 1 : 0;
      boolean digits = text.length() > sign && text.length() - sign <= LONG_DIGITS;
      for (int i = sign; digits && i < text.length(); i++) {
        digits = text.charAt(i) >= '0' && text.charAt(i) <= '9';
      }
      return digits ? Long.parseLong(text) : NONE;
    }
    return PlainValues.of(value) instanceof Long number ? number : NONE;
  }

  /** The outcome that a word such as "ok" or "timeout" names; {@code null} for other values. */
  public static @Nullable Outcome outcomeNamed(@Nullable Object value) {
    return switch (value instanceof String word ? word.toLowerCase(Locale.ROOT) : "") {
      case "ok", "success" -> Outcome.OK;
      case "fail", "failed" -> Outcome.FAIL;
      case "info", "unknown", "timeout", "error" -> Outcome.UNKNOWN;
      default -> null;
    };
  }

  /** Whether a result, read as a status, says success; {@code null} if it says neither. */
  public static @Nullable Boolean says(@Nullable Object result) {
    long number = integer(result);
    return (number == 0 || number == 1) ? Boolean.valueOf(number == 1) : PlainValues.truth(result);
  }

  /** The same for the answer to a question, which a word such as "ok" is not. */
  public static @Nullable Boolean answers(@Nullable Object result) {
    boolean busy = result instanceof String word && word.strip().equalsIgnoreCase("busy");
    return (busy || outcomeNamed(result) != null) ? null : says(result);
  }

  /** Whether the value can be a status: a boolean, 0, 1, or a word such as "timeout". */
  public static boolean isFlag(@Nullable Object value) {
    return says(value) != null || outcomeNamed(value) != null;
  }

  /** Whether it can be a status, and is no number. */
  public static boolean isWord(@Nullable Object value) {
    return isFlag(value) && integer(value) == NONE;
  }

  /** The value if it is a list of two; otherwise {@code null}. */
  public static @Nullable List<?> pair(@Nullable Object value) {
    return value instanceof List<?> list && list.size() == 2 ? list : null;
  }

  /** The result in words. */
  public static String returned(String function, @Nullable Object output) {
    return function + " returned " + shown(output);
  }

  /** The value with all its parts converted, the innermost first. */
  private static @Nullable Object converted(
      @Nullable Object value, UnaryOperator<Object> conversion) {
    if (value instanceof List<?> list) {
      List<@Nullable Object> copy = new ArrayList<>(list.size());
      list.forEach(part -> copy.add(converted(part, conversion)));
      return copy;
    }
    if (value instanceof Map<?, ?> map) {
      Map<Object, @Nullable Object> copy = new LinkedHashMap<>();
      map.forEach((name, part) -> copy.put(name, converted(part, conversion)));
      return conversion.apply(copy);
    }
    return value == null ? null : conversion.apply(value);
  }

  /** Converts all inputs and outputs. */
  public static void convert(Draft draft, UnaryOperator<Object> conversion) {
    for (int id = 0; id < draft.size(); id++) {
      Object input = converted(draft.input(id), conversion);
      if (!Objects.equals(input, draft.input(id))) {
        draft.setInput(id, input);
      }
      Object output = converted(draft.output(id), conversion);
      if (!Objects.equals(output, draft.output(id))) {
        draft.setOutput(id, output);
      }
    }
  }
}
