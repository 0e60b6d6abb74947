package io.holdfast.checker.input;

import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.history.Literal;
import io.holdfast.checker.history.PlainValues;
import io.holdfast.checker.history.Values;
import io.holdfast.checker.input.format.Field;
import io.holdfast.checker.input.format.Row;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The values of a row by what they mean, and its further fields. One serves a whole file. */
@SuppressWarnings("EnumOrdinal") // indexes arrays that are read for every row
final class Fields {
  private static final int NAMES_MAX = 10_000;
  private static final int FIELDS = Field.values().length;

  private final Function<String, Optional<Field.Match>> naming;
  private final Map<String, Optional<Field.Match>> known = new HashMap<>();
  private final int[] places = new int[FIELDS];
  private final Field.Match[] matches = new Field.Match[FIELDS];
  private int[] further = {};
  private int furtherCount;

  /** The names for which the places hold. Most rows have the names of the row before. */
  private String @Nullable [] layout;

  private Row row = new Row();

  Fields(Function<String, Optional<Field.Match>> naming) {
    this.naming = naming;
  }

  void load(Row next) {
    row = next;
    if (layout != null && Arrays.equals(layout, 0, layout.length, row.names, 0, row.size)) {
      return;
    }
    layout = Arrays.copyOf(row.names, row.size);
    Arrays.fill(places, -1);
    further = new int[row.size];
    furtherCount = 0;
    for (int place = 0; place < row.size; place++) {
      Optional<Field.Match> match = match(row.names[place]);
      if (match.isEmpty()) {
        further[furtherCount++] = place;
      } else {
        assign(match.get(), place);
      }
    }
  }

  private void assign(Field.Match match, int place) {
    int field = match.field().ordinal();
    int other = places[field];
    if (other >= 0 && matches[field].rank() == match.rank()) {
      layout = null;
      if (!Objects.equals(row.values[other], row.values[place])) {
        throw new HistoryException(
            "two different values for " + Values.shown(row.names[place]) + "; expected one");
      }
    } else if (other >= 0 && matches[field].rank() < match.rank()) {
      further[furtherCount++] = place;
    } else {
      if (other >= 0) {
        further[furtherCount++] = other;
      }
      places[field] = place;
      matches[field] = match;
    }
  }

  Optional<Field.Match> match(String name) {
    if (known.size() > NAMES_MAX) {
      known.clear();
    }
    return known.computeIfAbsent(name, naming);
  }

  /** Whether the row has the field, even if its value is null. */
  boolean has(Field field) {
    return places[field.ordinal()] >= 0;
  }

  /** The field's value as it was written. */
  @Nullable Object recorded(Field field) {
    return has(field) ? row.values[places[field.ordinal()]] : null;
  }

  /** The field's value, for fields in which the spelling of a number does not matter. */
  @Nullable Object get(Field field) {
    Object value = recorded(field);
    return value instanceof Literal ? PlainValues.of(value) : value;
  }

  /** The name under which the row has the field. */
  String name(Field field) {
    return row.names[places[field.ordinal()]];
  }

  /** The unit that the name of a time gives, or 0. */
  long unitNanos(Field field) {
    return has(field) ? matches[field.ordinal()].unitNanos() : 0;
  }

  boolean hasFurther() {
    return furtherCount > 0;
  }

  /** The further fields as text, or {@code null}. Those that do not count are noted as ignored. */
  @Nullable String further(Notes notes, Predicate<String> counts) {
    if (furtherCount == 0) {
      return null;
    }
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < furtherCount; i++) {
      String name = row.names[further[i]];
      if (!counts.test(name)) {
        notes.add(Note.Kind.UNKNOWN_FIELDS, row.line, Values.brief(name));
      }
      Object value = row.values[further[i]];
      if (value != null) {
        text.append(text.isEmpty() ? "" : ", ").append(name).append(' ').append(value);
      }
    }
    return text.isEmpty() ? null : text.toString();
  }

  /** Passes each further field that has a value. */
  void forEachFurther(BiConsumer<String, Object> action) {
    for (int i = 0; i < furtherCount; i++) {
      Object value = row.values[further[i]];
      if (value != null) {
        action.accept(row.names[further[i]], value);
      }
    }
  }

  /** The refusal of a field's value. */
  HistoryException unexpected(Field field, String expected) {
    return new HistoryException(
        "\"%s\" is %s; expected %s".formatted(name(field), Values.shown(get(field)), expected));
  }

  /** The names in the row, for a message. */
  String names() {
    return Values.brief(String.join(", ", Arrays.copyOf(row.names, row.size)));
  }
}
