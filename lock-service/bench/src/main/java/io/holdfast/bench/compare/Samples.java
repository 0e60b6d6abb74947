package io.holdfast.bench.compare;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.bench.worker.Figure;
import io.holdfast.cli.http.HttpApi;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;

/**
 * The results of the parts {@code light}, {@code commands} and {@code libraries}. A table has a row
 * for each load and system, with the median of each measure and Holdfast's ratio to it.
 */
final class Samples {
  /**
   * @param load occurs in only one table
   * @param ours whether this is the build that the other systems of the load are compared with
   */
  record Row(String table, String load, String system, boolean ours) {}

  private final Map<Row, List<List<Figure>>> rounds = new LinkedHashMap<>();

  /** Adds one round. All rounds of a table have the same measures, in the same order. */
  void add(Row row, List<Figure> figures) {
    rounds.computeIfAbsent(row, key -> new ArrayList<>()).add(figures);
  }

  List<ReportTable> tables() {
    Map<String, ReportTable> tables = new LinkedHashMap<>();
    List<String> loads = rounds.keySet().stream().map(Row::load).toList();
    rounds.keySet().stream()
        .sorted(Comparator.comparing(row -> loads.indexOf(row.load())))
        .forEach(row -> tables.computeIfAbsent(row.table(), title -> table(row)).row(cells(row)));
    return List.copyOf(tables.values());
  }

  private ReportTable table(Row row) {
    List<Figure> figures = roundsOf(row).get(0);
    List<String> header = new ArrayList<>(List.of("load", "system", "rounds"));
    figures.forEach(it -> header.addAll(List.of(it.measure(), "Holdfast / system")));
    return new ReportTable(row.table(), 2, header.toArray(String[]::new));
  }

  private String[] cells(Row row) {
    List<List<Figure>> theirs = roundsOf(row);
    List<List<Figure>> ours = oursBeside(row);
    List<String> cells = new ArrayList<>(List.of(row.load(), row.system(), "" + theirs.size()));
    for (int column = 0; column < theirs.get(0).size(); column++) {
      List<Double> values = values(theirs, column);
      OptionalDouble ratio = Results.medianRatio(values(ours, column), values, it -> it);
      cells.add(FigureTables.text(Results.median(values).orElseThrow()));
      cells.add(ReportTable.ratio(ratio));
    }
    return cells.toArray(String[]::new);
  }

  private List<List<Figure>> oursBeside(Row row) {
    return rounds.keySet().stream()
        .filter(it -> it.ours() && it.load().equals(row.load()))
        .findFirst()
        .map(this::roundsOf)
        .orElse(List.of());
  }

  private List<List<Figure>> roundsOf(Row row) {
    return rounds.getOrDefault(row, List.of());
  }

  private static List<Double> values(List<List<Figure>> rounds, int column) {
    return rounds.stream().map(figures -> figures.get(column).value()).toList();
  }

  /** Every round of every row. */
  ArrayNode json() {
    ArrayNode json = HttpApi.object().arrayNode();
    rounds.forEach(
        (row, all) -> {
          ObjectNode fields = json.addObject().put("load", row.load()).put("system", row.system());
          all.stream()
              .flatMap(List::stream)
              .forEach(it -> fields.withArrayProperty(it.measure()).add(it.value()));
        });
    return json;
  }
}
