package io.holdfast.pages;

import java.util.List;

/** A chart, in pixels. A style is a class of the style sheet. Not thread-safe. */
public final class Svg {
  private final StringBuilder svg = new StringBuilder();
  private final String end;

  private Svg(String end) {
    this.end = end;
  }

  /** A chart as wide as its page. */
  public static Svg inPage(String style, int width, int height, String label) {
    return new Svg("</svg></div>\n")
        .add(
            "<div class=\"wide\"><svg class=\"%s\" viewBox=\"0 0 %d %d\" role=\"img\""
                + " aria-label=\"%s\">",
            style, width, height, label);
  }

  /** A chart for a file of its own, without a style sheet. */
  public static Svg standalone(int width, int height, String title) {
    return new Svg("</svg>\n")
        .add(
            "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %d %d\" width=\"%1$d\""
                + " role=\"img\" font-family=\"sans-serif\" font-size=\"13\"><title>%s</title>"
                + "<rect width=\"100%%\" height=\"100%%\" fill=\"white\"/>",
            width, height, title);
  }

  /** Adds markup, {@linkplain Html#format formatted}. */
  public Svg add(String markup, Object... values) {
    svg.append(Html.format(markup, values)).append('\n');
    return this;
  }

  /** Adds a text whose start, middle or end is at the point. */
  public void text(double x, double y, String anchor, String text) {
    add("<text x=\"%.1f\" y=\"%.1f\" text-anchor=\"%s\">%s</text>", x, y, anchor, text);
  }

  /** Adds a rectangle; the tooltip may be empty. */
  public void rect(String style, double x, double y, double width, double height, String tooltip) {
    String start = "<rect class=\"%s\" x=\"%.1f\" y=\"%.1f\" width=\"%.1f\" height=\"%.1f\"";
    String rest = tooltip.isEmpty() ? "/>" : "><title>%s</title></rect>";
    add(start + rest, style, x, y, width, height, tooltip);
  }

  /** Adds a horizontal line of the grid, with its label on the left. */
  public void gridLine(int left, int right, double y, String label) {
    add("<path class=\"grid\" d=\"M%d %.1fH%d\" stroke=\"#ddd\"/>", left, y, right);
    text(left - 8, y + 4, "end", label);
  }

  /** A point of a curve; a {@code y} of NaN is a gap. */
  public record Point(double x, double y) {}

  /** Adds a line through the points. A point between two gaps is a dot. */
  public void curve(String style, List<Point> points) {
    StringBuilder path = new StringBuilder();
    boolean drawing = false;
    for (Point point : points) {
      boolean known = !Double.isNaN(point.y());
      if (known) {
        path.append(Html.format(drawing ? "L%.1f %.1f" : "M%.1f %.1fh0", point.x(), point.y()));
      }
      drawing = known;
    }
    add("<path class=\"%s\" d=\"%s\"/>", style, path);
  }

  /** The next of 1, 2, 4 or 8 times a power of ten, so that quarters are round numbers. */
  public static double roundUp(double value) {
    double power = value <= 0 ? 1 : Math.pow(10, Math.floor(Math.log10(value)));
    for (int factor : new int[] {1, 2, 4, 8}) {
      if (factor * power >= value) {
        return factor * power;
      }
    }
    return 10 * power;
  }

  /** The markup. */
  @Override
  public String toString() {
    return svg + end;
  }
}
