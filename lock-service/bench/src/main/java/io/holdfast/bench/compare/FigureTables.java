package io.holdfast.bench.compare;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.bench.worker.Figure;
import io.holdfast.cli.http.HttpApi;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The results of the parts that measure each system once, with a column for each system. */
record FigureTables(Results results) {
  List<ReportTable> all() {
    List<ReportTable> tables = new ArrayList<>();
    results.figures().forEach((title, systems) -> tables.add(table(title, systems)));
    return tables;
  }

  private static ReportTable table(String title, Map<Contender, List<Figure>> systems) {
    Stream<String> names = systems.keySet().stream().map(Contender::title);
    ReportTable table =
        new ReportTable(
            title, 1, Stream.concat(Stream.of("measure"), names).toArray(String[]::new));
    for (String measure :
        systems.values().stream().flatMap(List::stream).map(Figure::measure).distinct().toList()) {
      Stream<String> cells = systems.values().stream().map(figures -> cell(figures, measure));
      table.row(Stream.concat(Stream.of(measure), cells).toArray(String[]::new));
    }
    return table;
  }

  private static String cell(List<Figure> figures, String measure) {
    return figures.stream()
        .filter(it -> it.measure().equals(measure))
        .map(it -> text(it.value()))
        .findFirst()
        .orElse("-");
  }

  static String text(double value) {
    return value >= 100 || value == Math.rint(value)
        ? ReportTable.whole(value)
        : ReportTable.decimal(value);
  }

  /** A sentence for each target that Holdfast missed. Neither a rival nor a control has targets. */
  List<String> misses() {
    List<String> misses = new ArrayList<>();
    results
        .figures()
        .forEach(
            (title, systems) ->
                systems.forEach(
                    (system, figures) -> {
                      if (system.isOf(Contender.HOLDFAST) && !system.equals(Contender.UNAGED)) {
                        figures.stream()
                            .filter(Figure::missesTarget)
                            .forEach(
                                it -> misses.add(system.title() + " misses a target: " + miss(it)));
                      }
                    }));
    return misses;
  }

  private static String miss(Figure figure) {
    String target =
        figure.value() < figure.least()
            ? "below " + text(figure.least())
            : "above " + text(figure.most());
    return figure.measure() + " is " + text(figure.value()) + ", " + target;
  }

  /** Every figure, by system. */
  ObjectNode json() {
    ObjectNode json = HttpApi.object();
    for (Map<Contender, List<Figure>> systems : results.figures().values()) {
      systems.forEach(
          (system, figures) ->
              figures.forEach(
                  it -> json.withObjectProperty(system.id()).put(it.measure(), it.value())));
    }
    return json;
  }
}
