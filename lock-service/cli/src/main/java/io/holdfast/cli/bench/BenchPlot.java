package io.holdfast.cli.bench;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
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
   * @param points in units of the axes; where the second is not a number, the line has a gap
   */
  private record Curve(String style, List<double[]> points) {}

  private record Axis(double max, List<String> labels) {}

  /** The page. */
  public String html() {
    StringBuilder body = new StringBuilder();
    Load.Outcome outcome = report.outcome();
    body.append("<header><div><h1>");
    body.append(String.format(Locale.ROOT, "%,.0f pairs per second", outcome.pairsPerSecond()));
    body.append("</h1><p>").append(escaped(subtitle())).append("</p></div></header>\n<main>\n");
    verdict(body);
    tiles(body);
    charts(body);
    body.append("<section class=\"card\"><h2>Summary</h2><pre>");
    body.append(escaped(report.text())).append("</pre></section>\n");
    repeat(body);
    return """
    <!DOCTYPE html>
    <html lang="en">
    <head>
    <meta charset="utf-8">
    <meta name="viewport" content="width=device-width, initial-scale=1">
    <title>Holdfast bench</title>
    <link rel="icon" href="data:,">
    <style>
    %s%s</style>
    </head>
    <body>
    %s</main>
    <script>
    %s</script>
    </body>
    </html>
    """
        .formatted(
            resource("holdfast.css"), resource("reports.css"), body, resource("commands.js"));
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
            : "Safety violation: " + escaped(outcome.firstViolation().orElse("see below")));
    body.append("</p></section>\n");
  }

  private void tiles(StringBuilder body) {
    Load.Outcome outcome = report.outcome();
    Histogram latency = outcome.latencyMicros();
    body.append("<div class=\"tiles\">\n");
    tile(body, millis(latency, 50) + " ms", "p50 latency");
    tile(body, millis(latency, 99) + " ms", "p99 latency");
    tile(body, millis(latency, 100) + " ms", "peak latency");
    String gap = String.format(Locale.ROOT, "%,.0f ms", outcome.longestGapMillis());
    tile(body, gap, "longest time without a grant");
    tile(body, String.format(Locale.ROOT, "%,d", outcome.errors()), "errors");
    body.append("</div>\n");
  }

  private static void tile(StringBuilder body, String figure, String what) {
    body.append("<div class=\"tile\"><b>").append(figure).append("</b><span>").append(what);
    body.append("</span></div>\n");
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
    body.append(escaped(origin.command())).append("</code></p><table class=\"facts\">\n");
    fact(body, "Measured at", origin.startedAt());
    fact(body, "Version", origin.version());
    fact(body, "Client machine", origin.machine());
    body.append("</table></section>\n");
  }

  private static void fact(StringBuilder body, String name, String value) {
    body.append("<tr><th scope=\"row\">").append(name).append("</th><td>").append(escaped(value));
    body.append("</td></tr>\n");
  }

  private static Curve over(
      List<Load.Second> course, String style, ToDoubleFunction<Load.Second> value) {
    List<double[]> points = new ArrayList<>();
    for (int i = 0; i < course.size(); i++) {
      points.add(new double[] {i + 0.5, value.applyAsDouble(course.get(i))});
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
  private List<double[]> percentiles() {
    List<double[]> points = new ArrayList<>();
    int steps = 20 * (NINES.size() - 1);
    for (int i = 0; i <= steps; i++) {
      double nines = (double) i * (NINES.size() - 1) / steps;
      double percentile = 100 * (1 - Math.pow(10, -nines));
      points.add(
          new double[] {
            nines, report.outcome().latencyMicros().getValueAtPercentile(percentile) / 1e3
          });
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
      StringBuilder svg, String title, String legend, Axis across, List<Curve> curves) {
    double top =
        niceCeiling(
            curves.stream()
                .flatMap(curve -> curve.points().stream())
                .mapToDouble(point -> point[1])
                .filter(value -> !Double.isNaN(value))
                .max()
                .orElse(1));
    svg.append("<section class=\"card\"><h2>").append(title).append("</h2>\n");
    if (!legend.isEmpty()) {
      svg.append("<p class=\"legend\">").append(legend).append("</p>\n");
    }
    svg.append(
        String.format(
            "<div class=\"wide\"><svg viewBox=\"0 0 %d %d\" role=\"img\" aria-label=\"%s\">%n",
            WIDTH, HEIGHT, title));
    for (int i = 0; i <= GRID_LINES; i++) {
      double value = top * i / GRID_LINES;
      double y = y(value, top);
      svg.append(
          String.format(
              Locale.ROOT,
              "<line class=\"grid\" x1=\"%d\" x2=\"%d\" y1=\"%.1f\" y2=\"%.1f\"/>%n",
              LEFT,
              WIDTH - RIGHT,
              y,
              y));
      svg.append(text(LEFT - 8, y + 4, "end", number(value)));
    }
    for (int i = 0; i < across.labels().size(); i++) {
      double at = across.max() * i / (across.labels().size() - 1);
      String anchor = i == across.labels().size() - 1 ? "end" : i == 0 ? "start" : "middle";
      svg.append(text(x(at, across), HEIGHT - BOTTOM + 16, anchor, across.labels().get(i)));
    }
    curves.forEach(curve -> svg.append(line(curve, across, top)));
    svg.append("</svg></div></section>\n");
  }

  private static String line(Curve curve, Axis across, double top) {
    StringBuilder path = new StringBuilder();
    boolean isDrawing = false;
    for (double[] point : curve.points()) {
      boolean isKnown = !Double.isNaN(point[1]);
      if (isKnown) {
        // A second between two gaps is a dot.
        path.append(
            String.format(
                Locale.ROOT,
                "%s%.1f %.1f",
                isDrawing ? "L" : "M",
                x(point[0], across),
                y(point[1], top)));
        path.append(isDrawing ? " " : "h0.1 ");
      }
      isDrawing = isKnown;
    }
    return String.format(
        "<path class=\"%s\" stroke-linecap=\"round\" d=\"%s\"/>%n",
        curve.style(), path.toString().strip());
  }

  private static double x(double value, Axis across) {
    return LEFT + (WIDTH - LEFT - RIGHT) * value / across.max();
  }

  private static double y(double value, double top) {
    return TOP + (HEIGHT - TOP - BOTTOM) * (1 - value / top);
  }

  private static String text(double x, double y, String anchor, String content) {
    return String.format(
        Locale.ROOT,
        "<text x=\"%.1f\" y=\"%.1f\" text-anchor=\"%s\">%s</text>%n",
        x,
        y,
        anchor,
        content);
  }

  private static String number(double value) {
    return String.format(
        Locale.ROOT, value == Math.rint(value) ? "%,.0f" : value < 0.1 ? "%.3f" : "%,.2f", value);
  }

  /** The next of 1, 2, 4 or 8 times a power of ten, so that quarters are round numbers. */
  static double niceCeiling(double value) {
    if (value <= 0) {
      return 1;
    }
    double power = Math.pow(10, Math.floor(Math.log10(value)));
    for (double step : new double[] {1, 2, 4, 8}) {
      if (value <= step * power) {
        return step * power;
      }
    }
    return 10 * power;
  }

  private static String escaped(String text) {
    return text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
  }

  private static String resource(String name) {
    try (InputStream in = BenchPlot.class.getResourceAsStream(name)) {
      if (in == null) {
        throw new IllegalStateException("the jar is missing the resource " + name);
      }
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
