package io.holdfast.checker.input;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The named values of one JSON object, EDN map, CSV row or log line. One serves a whole file. */
final class Row {
  final List<String> names = new ArrayList<>();
  final List<@Nullable Object> values = new ArrayList<>();
  int line;
  int column;

  /** Empties it for the row that begins here; the column is 0 if a row is a whole line. */
  void begin(int atLine, int atColumn) {
    names.clear();
    values.clear();
    line = atLine;
    column = atColumn;
  }

  /** The value of exactly this name. */
  @Nullable Object get(String name) {
    int place = names.indexOf(name);
    return place < 0 ? null : values.get(place);
  }

  void put(String name, @Nullable Object value) {
    names.add(name);
    values.add(value);
  }
}
