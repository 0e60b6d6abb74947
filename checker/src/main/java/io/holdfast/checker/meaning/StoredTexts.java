package io.holdfast.checker.meaning;

import io.holdfast.checker.history.Draft;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.Literal;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.PlainValues;
import io.holdfast.checker.history.Values;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Gives every value of {@code kv} a text. Equal values get the same text, and different ones
 * different texts, even if they print alike. A value whose recorded text occurs as a string in the
 * history gets that text, so {@code 1.50} can be read back as {@code "1.50"}.
 */
final class StoredTexts {
  private final Draft draft;
  private final History recorded;
  private final boolean cells;
  private final boolean appends;
  private final Set<String> strings = new HashSet<>();

  /** By recorded text, the normal form of values that are no strings. */
  private final Map<String, Object> spellings = new LinkedHashMap<>();

  private final Set<String> occurring = new HashSet<>();
  private final Map<Object, String> texts = new HashMap<>();
  private final Map<String, Integer> printedAlike = new HashMap<>();

  /**
   * Makes it for one review.
   *
   * @param draft with values in normal form
   * @param recorded the same operations with their values as recorded
   * @param cells whether the values are cells of a CSV file, which are texts already
   */
  StoredTexts(Draft draft, History recorded, boolean cells) {
    this.draft = draft;
    this.recorded = recorded;
    this.cells = cells;
    appends = draft.functions().contains("append");
  }

  void apply() {
    replace(this::collect);
    Set<String> appended = appends ? partsOfStrings() : Set.of();
    spellings.forEach(
        (text, value) -> {
          if (strings.contains(text) || appended.contains(text)) {
            occurring.add(text);
            if (!strings.contains(value.toString())) {
              texts.putIfAbsent(value, text);
            }
          }
        });
    if (!spellings.isEmpty()) {
      replace(this::text);
    }
  }

  /** Of the recorded texts that differ from their normal form, those that a string contains. */
  private Set<String> partsOfStrings() {
    Substrings wanted = new Substrings();
    spellings.forEach(
        (text, value) -> {
          if (!text.equals(value.toString())) {
            wanted.add(text);
          }
        });
    return wanted.foundIn(strings);
  }

  /** Replaces each value by a function of its normal form and its recorded one. */
  private void replace(BinaryOperator<Object> function) {
    for (int id = 0; id < draft.size(); id++) {
      Operation operation = recorded.operation(id);
      boolean cas = operation.function().equals("cas");
      Object input = replaced(draft.input(id), operation.input(), cas, function);
      boolean echo = cas && Objects.equals(draft.output(id), draft.input(id));
      Object output = replaced(draft.output(id), operation.output(), echo, function);
      if (!Objects.equals(input, draft.input(id))) {
        draft.setInput(id, input);
      }
      if (!Objects.equals(output, draft.output(id))) {
        draft.setOutput(id, output);
      }
    }
  }

  private @Nullable Object replaced(
      @Nullable Object value, @Nullable Object own, boolean pair, BinaryOperator<Object> function) {
    List<?> operands = Values.pair(value);
    if (pair) {
      List<?> owns = Objects.requireNonNullElse(Values.pair(own), Arrays.asList(null, null));
      return operands == null
          ? value
          : Arrays.asList(
              part(operands.get(0), owns.get(0), function),
              part(operands.get(1), owns.get(1), function));
    }
    boolean cell =
        cells && (own instanceof Literal || own instanceof Long || own instanceof Boolean);
    return part(cell ? String.valueOf(own) : value, own, function);
  }

  private static @Nullable Object part(
      @Nullable Object value, @Nullable Object own, BinaryOperator<Object> function) {
    // The caller may have changed its object since it was recorded.
    return value == null
        ? null
        : function.apply(value, own != null && value.equals(PlainValues.of(own)) ? own : value);
  }

  private Object collect(Object value, Object own) {
    if (value instanceof String text) {
      strings.add(text);
    } else {
      spellings.putIfAbsent(own.toString(), value);
    }
    return value;
  }

  private Object text(Object value, Object own) {
    if (value instanceof String || occurring.contains(own.toString())) {
      return value instanceof String ? value : own.toString();
    }
    return texts.computeIfAbsent(
        value,
        first -> {
          String text = first.toString();
          int count = Identities.hasEquals(first) ? printedAlike.merge(text, 1, Integer::sum) : 1;
          return count == 1 ? text : text + " #" + count;
        });
  }
}
