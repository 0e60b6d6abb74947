package io.holdfast.checker.input.format;

import io.holdfast.checker.history.Values;
import java.io.IOException;
import java.io.Reader;
import java.util.Map;

/**
 * Reads Jepsen's operation maps: in vectors or lists, or one map after another, which is also how
 * Porcupine logs a key-value store.
 */
public final class EdnReader {
  private final Edn edn;
  private final Rows rows;
  private final Row row = new Row();

  public EdnReader(Reader in, Rows rows) {
    this.rows = rows;
    edn = new Edn(in, rows::problem);
  }

  public void read() throws IOException {
    for (int next = edn.peek(); next != -1; next = edn.peek()) {
      if (next == '[' || next == '(') {
        edn.skip();
        readUntil(next == '[' ? ']' : ')');
      } else {
        readMap();
      }
    }
  }

  private void readUntil(char closing) throws IOException {
    for (int next = edn.peek(); next != closing; next = edn.peek()) {
      if (next == -1) {
        throw edn.problem("the file ends before the vector does; expected " + closing);
      }
      readMap();
    }
    edn.skip();
  }

  private void readMap() throws IOException {
    row.begin(edn.line(), edn.column() + 1);
    if (edn.peek() == '{') {
      edn.skip();
      edn.readFields(row, "");
    } else {
      Object read = edn.read();
      if (!(read instanceof Map<?, ?> tagged)) {
        throw rows.problem(
            row.line,
            row.column,
            "found " + Values.shown(read) + "; expected an operation map {:process ...}");
      }
      tagged.forEach((name, value) -> row.put(String.valueOf(name), value));
    }
    rows.add(row);
  }
}
