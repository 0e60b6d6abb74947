package io.holdfast.bench.compare;

import io.holdfast.pages.Html;
import io.holdfast.pages.Svg;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/** Pairs per second over a count, as a table and as an SVG chart with two logarithmic axes. */
final class Curves {
  private static final int WIDTH = 760;
  private static final int HEIGHT = 360;
  private static final int LEFT = 70;
  private static final int RIGHT = 560;
  private static final int TOP = 40;
  private static final int BOTTOM = 310;
  private static final int LEGEND_STEP = 22;

  /** Distinguishable with colour blindness. */
  private static final List<String> COLOURS =
      List.of(
          "#0072b2", "#d55e00", "#009e73", "#cc79a7", "#e69f00", "#555555", "#56b4e9", "#882255",
          "#999933");

  private final String name;
  private final String title;
  private final String counted;
  private final List<Integer> counts;
  private final List<Curve> curves = new ArrayList<>();

  private record Curve(String label, SortedMap<Integer, Double> rates) {}

  /**
   * @param name part of the chart's file name
   * @param counted what the horizontal axis counts
   */
  Curves(String name, String title, String counted, List<Integer> counts) {
    this.name = name;
    this.title = title;
    this.counted = counted;
    this.counts = counts.stream().distinct().sorted().toList();
  }

  /** Adds the median rates of a system, if it has any. */
  void add(String label, Results results, Contender system, Function<Integer, Load> load) {
    SortedMap<Integer, Double> rates = new TreeMap<>();
    for (int count : counts) {
      results
          .medianRate(system.id(), load.apply(count).toString())
          .ifPresent(rate -> rates.put(count, rate));
    }
    if (!rates.isEmpty()) {
      curves.add(new Curve(label, rates));
    }
  }

  boolean isEmpty() {
    return curves.isEmpty();
  }

  String fileName() {
    return "performance-" + name + ".svg";
  }

  String title() {
    return title;
  }

  ReportTable table() {
    List<String> header = new ArrayList<>(List.of(counted));
    counts.forEach(count -> header.add(ReportTable.whole(count)));
    ReportTable table = new ReportTable(title, 1, header.toArray(String[]::new));
    for (Curve curve : curves) {
      List<String> row = new ArrayList<>(List.of(curve.label()));
      for (int count : counts) {
        Double rate = curve.rates().get(count);
        row.add(rate == null ? "-" : ReportTable.whole(rate));
      }
      table.row(row.toArray(String[]::new));
    }
    return table;
  }

  String svg() {
    var rates =
        curves.stream()
            .flatMap(curve -> curve.rates().values().stream())
            .mapToDouble(Curves::logarithm)
            .summaryStatistics();
    Scale y = new Scale(Math.floor(rates.getMin()), Math.floor(rates.getMax()) + 1, BOTTOM, TOP);
    Scale x =
        new Scale(logarithm(counts.get(0)), logarithm(counts.get(counts.size() - 1)), LEFT, RIGHT);
    Svg svg = Svg.standalone(WIDTH, HEIGHT, title);
    svg.text(LEFT, TOP - 18, "start", title);
    axes(svg, x, y);
    for (int i = 0; i < curves.size(); i++) {
      draw(svg, i, x, y);
    }
    return svg.toString();
  }

  private void axes(Svg svg, Scale x, Scale y) {
    for (int power = (int) y.low(); power <= y.high(); power++) {
      for (int factor : power == y.high() ? new int[] {1} : new int[] {1, 2, 5}) {
        double rate = factor * Math.pow(10, power);
        svg.gridLine(LEFT, RIGHT, y.at(rate), ReportTable.whole(rate));
      }
    }
    counts.forEach(count -> svg.text(x.at(count), BOTTOM + 20, "middle", ReportTable.whole(count)));
    svg.text((LEFT + RIGHT) / 2.0, BOTTOM + 40, "middle", counted);
  }

  private void draw(Svg svg, int index, Scale x, Scale y) {
    Curve curve = curves.get(index);
    String colour = COLOURS.get(index % COLOURS.size());
    List<String> points = new ArrayList<>();
    for (Map.Entry<Integer, Double> point : curve.rates().entrySet()) {
      points.add(Html.format("%.1f,%.1f", x.at(point.getKey()), y.at(point.getValue())));
      dot(svg, x.at(point.getKey()), y.at(point.getValue()), colour);
    }
    svg.add(
        "<polyline points=\"%s\" fill=\"none\" stroke=\"%s\" stroke-width=\"2\"/>",
        String.join(" ", points), colour);
    int line = TOP + index * LEGEND_STEP;
    dot(svg, RIGHT + 30, line, colour);
    svg.text(RIGHT + 42, line + 4, "start", curve.label());
  }

  /** Maps the powers of ten from {@code low} to {@code high} to pixels. */
  private record Scale(double low, double high, int from, int to) {
    double at(double value) {
      return from + (to - from) * (high == low ? 0.5 : (logarithm(value) - low) / (high - low));
    }
  }

  /** A rate of 0 is drawn at 1. */
  private static double logarithm(double value) {
    return Math.log10(Math.max(1, value));
  }

  private static void dot(Svg svg, double x, double y, String colour) {
    svg.add("<circle cx=\"%.1f\" cy=\"%.1f\" r=\"4\" fill=\"%s\"/>", x, y, colour);
  }
}
