package io.holdfast.cli.common;

import io.holdfast.cli.text.MaskingWriter;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;

/** Rows in aligned columns, as wide as their widest cell. */
public final class Table {
  private static final String GAP = "  ";
  private static final int HELD_ROWS_MAX = 20_000;

  private final List<List<String>> rows = new ArrayList<>();
  private final int[] widths;

  public Table(String... headings) {
    widths = new int[headings.length];
    row((Object[]) headings);
  }

  public void row(Object... cells) {
    List<String> row = new ArrayList<>();
    for (Object cell : cells) {
      row.add(MaskingWriter.masked(String.valueOf(cell)));
    }
    rows.add(row);
  }

  /** Bounds the memory of a long table. Its columns may then widen further down. */
  public void printIfLong(PrintWriter out) {
    if (rows.size() >= HELD_ROWS_MAX) {
      print(out);
      rows.clear();
    }
  }

  public void print(PrintWriter out) {
    int columns = widths.length;
    for (List<String> row : rows) {
      for (int i = 0; i < columns; i++) {
        widths[i] = Math.max(widths[i], row.get(i).length());
      }
    }
    for (List<String> row : rows) {
      StringBuilder line = new StringBuilder();
      for (int i = 0; i < columns; i++) {
        String cell = row.get(i);
        line.append(cell);
        if (i < columns - 1) {
          line.append(" ".repeat(widths[i] - cell.length())).append(GAP);
        }
      }
      out.println(line);
    }
  }
}
