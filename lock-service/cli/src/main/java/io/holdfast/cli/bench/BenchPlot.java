package io.holdfast.cli.bench;

import io.holdfast.pages.Html;
import io.holdfast.pages.Svg;
import io.holdfast.pages.Svg.Point;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import org.HdrHistogram.Histogram;

/** Plots a load's rate and latencies as one HTML page that needs no network. */
public final class BenchPlot {
  private static final int WIDTH = 1_000;
  private static final int HEIGHT = 230;
  private static final int LEFT = 64;
  private static final int RIGHT = 12;
  private static final int BOTTOM = 22;
  private static final int TOP = 10;
  private static final int GRID_LINES = 4;
  private static final int LABELS_MAX = 10;

  /** Nines on the axis of percentiles: 0, 90, 99, 99.9, 99.99. */
  private static final List<String> NINES = List.of("0 %", "90 %", "99 %", "99.9 %", "99.99 %");

  private final BenchReport report;
  private final Origin origin;

  /**
   * Where the figures come from.
   *
   * @param command repeats the load
   * @param startedAt ISO 8601, UTC
   * @param machine where the clients ran
   */
  public record Origin(String command, String startedAt, String version, String machine) {}

  public BenchPlot(BenchReport report, Origin origin) {
    this.report = report;
    this.origin = origin;
  }

  /**
   * A line in a chart.
   *
   * @param style a class of the style sheet
   * @param points in units of the axes; a {@code y} of NaN is a gap
   */
  private record Curve(String style, List<Point> points) {}

  private record Axis(double max, List<String> labels) {}

  /** The page. */
  public String html() {
    StringBuilder body = new StringBuilder();
    Load.Outcome outcome = report.outcome();
    body.append("<header><div><h1>");
    body.append(String.format(Locale.ROOT, "%,.0f pairs per second", outcome.pairsPerSecond()));
    body.append("</h1><p>").append(Html.text(subtitle())).append("</p></div></header>\n<main>\n");
    verdict(body);
    tiles(body);
    charts(body);
    body.append("<section class=\"card\"><h2>Summary</h2><pre>");
    body.append(Html.text(report.text())).append("</pre></section>\n");
    repeat(body);
    return Html.page("Holdfast bench", "", body + "</main>\n");
  }

  private String subtitle() {
    Load.Plan plan = report.plan();
    String loop =
        plan.pairsPerSecond().isPresent()
            ? String.format(
                Locale.ROOT,
                "%,.0f pairs scheduled per second; latency is measured from the scheduled time",
                plan.pairsPerSecond().getAsDouble())
            : "each client starts its next pair immediately";
    return plan.callers()
        + " clients on "
        + plan.connections()
        + " connections acquire and release "
        + plan.locks()
        + " locks; "
        + loop
        + (plan.payloadBytes() == 0 ? "" : "; values of " + plan.payloadBytes() + " bytes");
  }

  /** What was promised, and whether it held. */
  private void verdict(StringBuilder body) {
    Load.Outcome outcome = report.outcome();
    boolean isGood = outcome.violations() == 0;
    body.append("<section class=\"card ").append(isGood ? "good" : "bad").append("\"><p>");
    body.append(
        isGood
            ? "Every grant was checked: no lock was held twice, and each token was greater than the"
                + " one before."
            : "Safety violation: " + Html.text(outcome.firstViolation().orElse("see below")));
    body.append("</p></section>\n");
  }

  private void tiles(StringBuilder body) {
    Load.Outcome outcome = report.outcome();
    Histogram latency = outcome.latencyMicros();
    body.append("<div class=\"tiles\">\n");
    body.append(Html.tile(millis(latency, 50) + " ms", "p50 latency"));
    body.append(Html.tile(millis(latency, 99) + " ms", "p99 latency"));
    body.append(Html.tile(millis(latency, 100) + " ms", "peak latency"));
    String gap = String.format(Locale.ROOT, "%,.0f ms", outcome.longestGapMillis());
    body.append(Html.tile(gap, "longest time without a grant"));
    body.append(Html.tile(String.format(Locale.ROOT, "%,d", outcome.errors()), "errors"));
    body.append("</div>\n");
  }

  private void charts(StringBuilder body) {
    List<Load.Second> course = report.outcome().course();
    Axis time = new Axis(Math.max(1, course.size()), seconds(course.size()));
    List<Curve> rate = List.of(over(course, "trend", Load.Second::pairsPerSecond));
    List<Curve> latency =
        List.of(
            over(course, "p99", second -> latency(second, 99)),
            over(course, "p50", second -> latency(second, 50)));
    Axis nines = new Axis(NINES.size() - 1, NINES);
    chart(body, "Pairs per second", "", time, rate);
    String legend =
        "<i class=\"swatch p50\"></i> p50 <i class=\"swatch p99\"></i> p99. A gap"
            + " means that no pair completed in that second.";
    chart(body, "Latency in ms, per second", legend, time, latency);
    chart(
        body,
        "Latency in ms, by percentile",
        "",
        nines,
        List.of(new Curve("trend", percentiles())));
  }

  private void repeat(StringBuilder body) {
    body.append("<section class=\"card\"><h2>Reproduce</h2><p><code class=\"command\">");
    body.append(Html.text(origin.command())).append("</code></p><table class=\"facts\">\n");
    body.append(Html.fact("Measured at", origin.startedAt()));
    body.append(Html.fact("Version", origin.version()));
    body.append(Html.fact("Client machine", origin.machine()));
    body.append("</table></section>\n");
  }

  private static Curve over(
      List<Load.Second> course, String style, ToDoubleFunction<Load.Second> value) {
    List<Point> points = new ArrayList<>();
    for (int i = 0; i < course.size(); i++) {
      points.add(new Point(i + 0.5, value.applyAsDouble(course.get(i))));
    }
    return new Curve(style, points);
  }

  /** Not a number if no pair ended: a standstill has no latency, least of all a small one. */
  private static double latency(Load.Second second, double percentile) {
    Histogram latency = second.latencyMicros();
    return latency.getTotalCount() == 0
        ? Double.NaN
        : latency.getValueAtPercentile(percentile) / 1e3;
  }

  private static String millis(Histogram latency, double percentile) {
    return String.format(Locale.ROOT, "%,.2f", latency.getValueAtPercentile(percentile) / 1e3);
  }

  /** The axis of percentiles counts nines, so that the tail has room. */
  private List<Point> percentiles() {
    List<Point> points = new ArrayList<>();
    int steps = 20 * (NINES.size() - 1);
    for (int i = 0; i <= steps; i++) {
      double nines = (double) i * (NINES.size() - 1) / steps;
      double percentile = 100 * (1 - Math.pow(10, -nines));
      points.add(
          new Point(
              nines, report.outcome().latencyMicros().getValueAtPercentile(percentile) / 1e3));
    }
    return points;
  }

  /** As many labels as an axis has room for, with the first and the last second. */
  private static List<String> seconds(int count) {
    int parts = count;
    for (int wanted = LABELS_MAX; wanted > 1 && parts > LABELS_MAX; wanted--) {
      parts = count % wanted == 0 ? wanted : parts;
    }
    parts = parts > LABELS_MAX ? 1 : Math.max(1, parts);
    List<String> labels = new ArrayList<>();
    for (int i = 0; i <= parts; i++) {
      labels.add(Math.max(1, count) * i / parts + " s");
    }
    return labels;
  }

  private static void chart(
      StringBuilder body, String title, String legend, Axis across, List<Curve> curves) {
    double top =
        Svg.roundUp(
            curves.stream()
                .flatMap(curve -> curve.points().stream())
                .mapToDouble(Point::y)
                .filter(value -> !Double.isNaN(value))
                .max()
                .orElse(1));
    body.append("<section class=\"card\"><h2>").append(title).append("</h2>\n");
    if (!legend.isEmpty()) {
      body.append("<p class=\"legend\">").append(legend).append("</p>\n");
    }
    Svg svg = Svg.inPage("", WIDTH, HEIGHT, title);
    for (int i = 0; i <= GRID_LINES; i++) {
      double value = top * i / GRID_LINES;
      svg.gridLine(LEFT, WIDTH - RIGHT, y(value, top), number(value));
    }
    for (int i = 0; i < across.labels().size(); i++) {
      double at = across.max() * i / (across.labels().size() - 1);
      String anchor = i == across.labels().size() - 1 ? "end" : i == 0 ? "start" : "middle";
      svg.text(x(at, across), HEIGHT - BOTTOM + 16, anchor, across.labels().get(i));
    }
    for (Curve curve : curves) {
      svg.curve(
          curve.style(),
          curve.points().stream().map(it -> new Point(x(it.x(), across), y(it.y(), top))).toList());
    }
    body.append(svg).append("</section>\n");
  }

  private static double x(double value, Axis across) {
    return LEFT + (WIDTH - LEFT - RIGHT) * value / across.max();
  }

  private static double y(double value, double top) {
    return TOP + (HEIGHT - TOP - BOTTOM) * (1 - value / top);
  }

  private static String number(double value) {
    return String.format(
        Locale.ROOT, value == Math.rint(value) ? "%,.0f" : value < 0.1 ? "%.3f" : "%,.2f", value);
  }
}
