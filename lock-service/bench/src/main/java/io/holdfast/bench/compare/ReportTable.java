package io.holdfast.bench.compare;

import io.holdfast.cli.common.Table;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.stream.Collectors;

/**
 * Cells, and how they look as text and as Markdown. The first columns are words, the others
 * figures.
 */
final class ReportTable {
  private final String title;
  private final int words;
  private final List<String> header;
  private final List<List<String>> rows = new ArrayList<>();

  /**
   * @param words number of leading columns that hold words
   */
  ReportTable(String title, int words, String... header) {
    this.title = title;
    this.words = words;
    this.header = List.of(header);
  }

  void row(String... cells) {
    if (cells.length != header.size()) {
      throw new IllegalArgumentException(
          "a row of " + title + " has " + cells.length + " cells, not " + header.size());
    }
    rows.add(List.of(cells));
  }

  boolean isEmpty() {
    return rows.isEmpty();
  }

  String text() {
    Table aligned = new Table(header.toArray(String[]::new)).rightAlignedFrom(words);
    rows.forEach(row -> aligned.row(row.toArray()));
    StringWriter text = new StringWriter();
    aligned.print(new PrintWriter(text));
    return title + "\n" + text;
  }

  String markdown() {
    StringBuilder text = new StringBuilder("### ").append(title).append("\n\n");
    text.append(markdownLine(header)).append('\n');
    text.append('|');
    for (int i = 0; i < header.size(); i++) {
      text.append(i < words ? "---|" : "---:|");
    }
    text.append('\n');
    rows.forEach(row -> text.append(markdownLine(row)).append('\n'));
    return text.toString();
  }

  static String whole(double value) {
    return Double.isFinite(value) ? String.format(Locale.ROOT, "%,.0f", value) : "-";
  }

  static String whole(OptionalDouble value) {
    return value.isPresent() ? whole(value.getAsDouble()) : "-";
  }

  static String decimal(double value) {
    return Double.isFinite(value) ? String.format(Locale.ROOT, "%.2f", value) : "-";
  }

  static String ratio(OptionalDouble value) {
    return Double.isFinite(value.orElse(Double.NaN)) ? decimal(value.getAsDouble()) + "x" : "-";
  }

  private static String markdownLine(List<String> cells) {
    return cells.stream().collect(Collectors.joining(" | ", "| ", " |"));
  }
}
