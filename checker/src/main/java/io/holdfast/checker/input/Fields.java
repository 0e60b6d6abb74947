package io.holdfast.checker.input;

import io.holdfast.checker.history.HistoryException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The values of a row by what they mean, and its further fields. One serves a whole file. */
final class Fields {
  private static final int NAMES_MAX = 10_000;

  private final Function<String, Optional<Field.Match>> naming;
  private final Map<String, Optional<Field.Match>> known = new HashMap<>();
  private final Map<Field, Integer> places = new EnumMap<>(Field.class);
  private final Map<Field, Integer> ranks = new EnumMap<>(Field.class);
  private final List<Integer> further = new ArrayList<>();
  private Row row = new Row();

  Fields(Function<String, Optional<Field.Match>> naming) {
    this.naming = naming;
  }

  void load(Row next) {
    row = next;
    places.clear();
    further.clear();
    for (int place = 0; place < row.names.size(); place++) {
      Optional<Field.Match> match = match(row.names.get(place));
      if (match.isEmpty()) {
        further.add(place);
      } else {
        assign(match.get(), place);
      }
    }
  }

  private void assign(Field.Match match, int place) {
    Field field = match.field();
    int other = place(field);
    int rank = ranks.getOrDefault(field, 0);
    if (other >= 0 && rank == match.rank()) {
      if (!Objects.equals(row.values.get(other), row.values.get(place))) {
        throw new HistoryException(
            "two different values for " + Values.shown(row.names.get(place)) + "; expected one");
      }
    } else if (other >= 0 && rank < match.rank()) {
      further.add(place);
    } else {
      if (other >= 0) {
        further.add(other);
      }
      places.put(field, place);
      ranks.put(field, match.rank());
    }
  }

  private int place(Field field) {
    return places.getOrDefault(field, -1);
  }

  private Optional<Field.Match> match(String name) {
    if (known.size() > NAMES_MAX) {
      known.clear();
    }
    return known.computeIfAbsent(name, naming);
  }

  /** Whether the row has the field, even if its value is null. */
  boolean has(Field field) {
    return place(field) >= 0;
  }

  @Nullable Object get(Field field) {
    return has(field) ? row.values.get(place(field)) : null;
  }

  /** The name under which the row has the field. */
  String name(Field field) {
    return row.names.get(place(field));
  }

  /** The unit that the name of a time gives, or 0. */
  long unitNanos(Field field) {
    return has(field)
        ? match(row.names.get(place(field))).map(Field.Match::unitNanos).orElse(0L)
        : 0;
  }

  /** The further fields as text, noted as ignored; {@code null} if there are none. */
  @Nullable String further(Notes notes) {
    if (further.isEmpty()) {
      return null;
    }
    StringBuilder text = new StringBuilder();
    for (int place : further) {
      String name = row.names.get(place);
      notes.add(Note.Kind.UNKNOWN_FIELDS, row.line, Values.brief(name));
      Object value = row.values.get(place);
      if (value != null) {
        text.append(text.isEmpty() ? "" : ", ").append(name).append(' ').append(value);
      }
    }
    return text.isEmpty() ? null : text.toString();
  }

  /** Passes each further field that has a value. */
  void forEachFurther(BiConsumer<String, Object> action) {
    for (int place : further) {
      Object value = row.values.get(place);
      if (value != null) {
        action.accept(row.names.get(place), value);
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
    return Values.brief(String.join(", ", row.names));
  }
}
