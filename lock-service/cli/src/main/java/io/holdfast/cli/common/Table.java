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
  private int firstRightAligned = Integer.MAX_VALUE;

  public Table(String... headings) {
    widths = new int[headings.length];
    row((Object[]) headings);
  }

  /** Aligns the cells of this column, counted from 0, and of all later ones to the right. */
  public Table rightAlignedFrom(int column) {
    firstRightAligned = column;
    return this;
  }

  public void row(Object... cells) {
    List<String> row = new ArrayList<>(cells.length);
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
        String padding = " ".repeat(widths[i] - cell.length());
        line.append(i == 0 ? "" : GAP);
        if (i >= firstRightAligned) {
          line.append(padding).append(cell);
        } else {
          line.append(cell).append(i < columns - 1 ? padding : "");
        }
      }
      out.print(line.append(System.lineSeparator())); // println would flush each line
    }
    out.flush();
  }
}
