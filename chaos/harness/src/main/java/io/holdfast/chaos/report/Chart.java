package io.holdfast.chaos.report;

import io.holdfast.chaos.report.RunRecord.Fault;
import io.holdfast.pages.Html;
import io.holdfast.pages.Svg;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** SVG charts over the time of a run, with the faults in the background. */
final class Chart {
  private static final int WIDTH = 1_000;
  private static final int LEFT_MIN = 64;
  private static final int RIGHT = 24;
  private static final int TOP = 22;
  private static final int FAULT_HEIGHT = 16;
  private static final int NAME_CHARACTERS_MAX = 30;
  private static final int CHARACTER_WIDTH = 7;
  private static final int MARKER_RADIUS = 8;
  private static final int BOTTOM = 20;
  private static final int PLOT_HEIGHT = 150;
  private static final int LANE_HEIGHT = 26;
  private static final int TICKS_MAX = 10;

  private final RunRecord record;
  private final long endMillis;
  private final List<Marker> markers;
  private final List<String> faultNames;
  private final int left;

  Chart(RunRecord record, List<Marker> markers) {
    this.record = record;
    this.markers = markers;
    this.faultNames = record.faults().stream().map(Fault::nemesis).distinct().sorted().toList();
    int longest = faultNames.stream().mapToInt(name -> label(name).length()).max().orElse(0);
    this.left = Math.max(LEFT_MIN, longest * CHARACTER_WIDTH + 12);
    this.endMillis = Math.max(1, record.outcome().endMillis());
  }

  private double x(long millis) {
    double part = Math.min(1, Math.max(0, millis / (double) endMillis));
    return left + part * (WIDTH - left - RIGHT);
  }

  private static double y(double part) {
    return TOP + PLOT_HEIGHT * (1 - part);
  }

  /** Operations a second: answered, refused, and of unknown outcome, on top of each other. */
  String rates(Slices slices) {
    double perSecond = 1000.0 / slices.sliceMillis();
    double most = 1;
    for (Slices.Slice slice : slices.all()) {
      most = Math.max(most, (slice.ok() + slice.refused() + slice.unknown()) * perSecond);
    }
    double top = Svg.roundUp(most);
    Svg svg = shaded("Operations per second");
    for (int quarter = 0; quarter <= 4; quarter++) {
      svg.gridLine(left, WIDTH - RIGHT, y(quarter / 4.0), number(top * quarter / 4) + "/s");
    }
    double width = Math.max(1, x(slices.sliceMillis()) - x(0) - 0.6);
    long at = 0;
    for (Slices.Slice slice : slices.all()) {
      double base = 0;
      base = bar(svg, "bar-ok", x(at), width, base, slice.ok() * perSecond / top);
      base = bar(svg, "bar-fail", x(at), width, base, slice.refused() * perSecond / top);
      bar(svg, "bar-unknown", x(at), width, base, slice.unknown() * perSecond / top);
      at += slices.sliceMillis();
    }
    return end(svg, PLOT_HEIGHT);
  }

  private static double bar(
      Svg svg, String kind, double x, double width, double base, double part) {
    if (part > 0) {
      svg.rect(kind, x, y(base + part), width, part * PLOT_HEIGHT, "");
    }
    return base + part;
  }

  /** Latencies on a logarithmic scale. */
  String latencies(Slices slices) {
    double most = 10;
    for (Slices.Slice slice : slices.all()) {
      most = Math.max(most, slice.latencyMillis(1));
    }
    double decades = Math.ceil(Math.log10(most)) + 1;
    Svg svg = shaded("Latency, including lock waits");
    for (int decade = 0; decade <= decades; decade++) {
      double millis = Math.pow(10, decade - 1);
      String label = millis < 1000 ? number(millis) + " ms" : number(millis / 1000) + " s";
      svg.gridLine(left, WIDTH - RIGHT, y(decade / decades), label);
    }
    svg.curve("max", latency(slices, 1, decades));
    svg.curve("p99", latency(slices, 0.99, decades));
    svg.curve("p50", latency(slices, 0.5, decades));
    return end(svg, PLOT_HEIGHT);
  }

  private List<Svg.Point> latency(Slices slices, double quantile, double decades) {
    List<Svg.Point> points = new ArrayList<>();
    long at = slices.sliceMillis() / 2;
    for (Slices.Slice slice : slices.all()) {
      double millis = slice.latencyMillis(quantile);
      double part = (Math.log10(Math.max(0.1, millis)) + 1) / decades;
      points.add(new Svg.Point(x(at), millis < 0 ? Double.NaN : y(Math.min(1, part))));
      at += slices.sliceMillis();
    }
    return points;
  }

  /** A lane for each kind of fault, so that no label depends on when the faults happen. */
  String faults() {
    int height = faultNames.size() * FAULT_HEIGHT;
    Svg svg = begin(height, "Faults");
    for (int row = 0; row < faultNames.size(); row++) {
      int y = TOP + row * FAULT_HEIGHT;
      svg.rect("track", left, y + 2, WIDTH - left - RIGHT, FAULT_HEIGHT - 4, "");
      String name = label(faultNames.get(row));
      svg.add("<text class=\"label\" x=\"4\" y=\"%d\">%s</text>", y + 12, name);
    }
    for (Fault fault : record.faults()) {
      int y = TOP + faultNames.indexOf(fault.nemesis()) * FAULT_HEIGHT + 2;
      String kind = fault.error() == null ? "fault" : "fault failed";
      String when = Html.time(fault.startMillis()) + " to " + Html.time(fault.stopMillis());
      String tooltip = when + ", " + fault.nemesis() + ": " + fault.description();
      svg.rect(kind, x(fault.startMillis()), y, width(fault), FAULT_HEIGHT - 4, tooltip);
    }
    return end(svg, height);
  }

  private double width(Fault fault) {
    return Math.max(2, x(fault.stopMillis()) - x(fault.startMillis()));
  }

  private static String label(String name) {
    return name.length() <= NAME_CHARACTERS_MAX
        ? name
        : name.substring(0, NAME_CHARACTERS_MAX - 1) + "…";
  }

  /** What each peer was doing, a lane for each. */
  String lanes(List<PeerLane> lanes) {
    int height = lanes.size() * LANE_HEIGHT;
    Svg svg = begin(height, "State of each peer");
    int row = 0;
    for (PeerLane lane : lanes) {
      double y = TOP + row * LANE_HEIGHT + 4;
      svg.add("<text class=\"name\" x=\"4\" y=\"%.1f\">peer %d</text>", y + 13, lane.peer());
      for (PeerLane.Segment segment : lane.segments()) {
        double from = x(segment.fromMillis());
        double width = Math.max(1, x(segment.toMillis()) - from);
        String state = segment.state() + (segment.term() > 0 ? ", term " + segment.term() : "");
        String when =
            Html.seconds(segment.fromMillis()) + " to " + Html.seconds(segment.toMillis());
        String tooltip = "peer " + lane.peer() + ": " + state + ", " + when;
        svg.rect("lane-" + segment.state(), from, y, width, LANE_HEIGHT - 8, tooltip);
      }
      row++;
    }
    return end(svg, height);
  }

  private static Svg begin(int height, String title) {
    return Svg.inPage("", WIDTH, TOP + height + BOTTOM, title)
        .add(
            "<defs><pattern id=\"hatch\" width=\"6\" height=\"6\" patternUnits=\"userSpaceOnUse\""
                + " patternTransform=\"rotate(45)\"><rect width=\"2.5\" height=\"6\""
                + " fill=\"currentColor\" opacity=\"0.45\"/></pattern></defs>");
  }

  /** Begins a plot, and shades the times at which any fault was active. */
  private Svg shaded(String title) {
    Svg svg = begin(PLOT_HEIGHT, title);
    for (Fault fault : record.faults()) {
      svg.rect("band", x(fault.startMillis()), TOP, width(fault), PLOT_HEIGHT, "");
    }
    return svg;
  }

  /** Every violation gets a line; its number is left out where it would cover an earlier one. */
  private void violations(Svg svg, int height) {
    double free = 0;
    for (Marker marker : markers) {
      double x = x(marker.atMillis());
      svg.add(
          "<a class=\"violation\" href=\"#violation-%d\"><title>%s at %s</title>",
          marker.number(), marker.title(), Html.time(marker.atMillis()));
      svg.rect("at", x - 1, TOP - 4, 2, height + 4, "");
      if (x >= free) {
        svg.add("<circle cx=\"%.1f\" cy=\"10\" r=\"%d\"/>", x, MARKER_RADIUS);
        svg.text(x, 14, "middle", Integer.toString(marker.number()));
        free = x + 2 * MARKER_RADIUS + 1;
      }
      svg.add("</a>");
    }
  }

  private String end(Svg svg, int height) {
    for (long at : new long[] {record.outcome().warmUpMillis(), record.outcome().healMillis()}) {
      svg.add("<path class=\"phase\" d=\"M%.1f %dv%d\"/>", x(at), TOP, height);
    }
    violations(svg, height);
    long step = stepMillis();
    for (long at = 0; at <= endMillis; at += step) {
      svg.text(x(at), TOP + height + 14, at == 0 ? "start" : "middle", at / 1000 + " s");
    }
    return svg.toString();
  }

  private long stepMillis() {
    long[] steps = {1, 2, 5, 10, 20, 30, 60, 120, 300, 600, 1_200, 3_600};
    for (long step : steps) {
      if (endMillis / (step * 1000) <= TICKS_MAX) {
        return step * 1000;
      }
    }
    return (endMillis / TICKS_MAX / 3_600_000 + 1) * 3_600_000;
  }

  private static String number(double value) {
    return value == Math.rint(value)
        ? Long.toString((long) value)
        : String.format(Locale.ROOT, "%.1f", value);
  }
}
