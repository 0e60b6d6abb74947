package io.holdfast.checker.input.format;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The named values of one JSON object, EDN map, CSV row or log line. One serves a whole file. */
public final class Row {
  public String[] names = new String[8];
  public @Nullable Object[] values = new Object[8];
  public int size;
  public int line;
  public int column;

  /** Empties it for the row that begins here; the column is 0 if a row is a whole line. */
  public void begin(int atLine, int atColumn) {
    size = 0;
    line = atLine;
    column = atColumn;
  }

  public Row copy() {
    Row copy = new Row();
    copy.begin(line, column);
    for (int place = 0; place < size; place++) {
      copy.put(names[place], values[place]);
    }
    return copy;
  }

  /** Gives exactly this name another value, or adds it. */
  public void set(String name, @Nullable Object value) {
    int place = Arrays.asList(names).subList(0, size).indexOf(name);
    if (place < 0) {
      put(name, value);
    } else {
      values[place] = value;
    }
  }

  /** The value of exactly this name. */
  public @Nullable Object get(String name) {
    for (int place = 0; place < size; place++) {
      if (names[place].equals(name)) {
        return values[place];
      }
    }
    return null;
  }

  public void put(String name, @Nullable Object value) {
    if (size == names.length) {
      names = Arrays.copyOf(names, 2 * size);
      values = Arrays.copyOf(values, 2 * size);
    }
    names[size] = name;
    values[size++] = value;
  }
}
