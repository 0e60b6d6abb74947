package io.holdfast.pages;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** Pieces of pages. A parameter is plain text unless it is said to be HTML. */
public final class Html {
  private Html() {}

  /** Escapes text for a page, attributes included. */
  public static String text(String raw) {
    return raw.replace("&", "&amp;")
        .replace("<", "&lt;")
        .replace(">", "&gt;")
        .replace("\"", "&quot;")
        .replace("'", "&#39;");
  }

  /** As {@link String#format} in the root locale, with every string among the values escaped. */
  public static String format(String markup, Object... values) {
    Object[] escaped =
        Arrays.stream(values).map(it -> it instanceof String raw ? text(raw) : it).toArray();
    return String.format(Locale.ROOT, markup, escaped);
  }

  /** A page that loads nothing: the common style sheet, further CSS, and the body's HTML. */
  public static String page(String title, String css, String body) {
    return "<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n"
        + "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n<title>"
        + text(title)
        + "</title>\n<link rel=\"icon\" href=\"data:,\">\n<style>\n"
        + resource(Html.class, "holdfast.css")
        + resource(Html.class, "reports.css")
        + css
        + "</style>\n</head>\n<body>\n"
        + body
        + "<script>\n"
        + resource(Html.class, "commands.js")
        + "</script>\n</body>\n</html>\n";
  }

  /** The text of a resource in the package of a class. */
  public static String resource(Class<?> beside, String name) {
    try (InputStream in = beside.getResourceAsStream(name)) {
      if (in == null) {
        throw new IllegalStateException("the jar is missing the resource " + name);
      }
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** A verdict in the colour of a style. */
  public static String word(String style, String label) {
    return format("<span class=\"word %s\">%s</span>", style, label);
  }

  /** A large figure with its caption. */
  public static String tile(String figure, String what) {
    return format("<div class=\"tile\"><b>%s</b><span>%s</span></div>\n", figure, what);
  }

  /** A row of a table of the style {@code facts}. */
  public static String fact(String name, String value) {
    return format("<tr><th scope=\"row\">%s</th><td>%s</td></tr>\n", name, value);
  }

  /** A link around HTML. */
  public static String link(String target, String html) {
    return "<a href=\"" + text(target) + "\">" + html + "</a>";
  }

  /** A legend entry in a style of the page. */
  public static String swatch(String kind, String what) {
    return format("<span><i class=\"%s\"></i>%s</span> ", kind, what);
  }

  /** A column of a table; the style is a class of the style sheet, or empty. */
  public record Column(String title, String style) {
    public static Column of(String title) {
      return new Column(title, "");
    }

    public static Column number(String title) {
      return new Column(title, "number nowrap");
    }

    public static Column nowrap(String title) {
      return new Column(title, "nowrap");
    }
  }

  /** A table of cells that are HTML already. */
  public static String table(List<Column> columns, List<List<String>> rows) {
    StringBuilder html = new StringBuilder("<div class=\"wide\"><table><tr>");
    columns.forEach(column -> html.append(cell("th", column, text(column.title()))));
    html.append("</tr>\n");
    for (List<String> row : rows) {
      html.append("<tr>");
      for (int at = 0; at < row.size(); at++) {
        html.append(cell("td", columns.get(at), row.get(at)));
      }
      html.append("</tr>\n");
    }
    return html.append("</table></div>\n").toString();
  }

  private static String cell(String tag, Column column, String html) {
    return "<" + tag + " class=\"" + column.style() + "\">" + html + "</" + tag + ">";
  }

  /** A point on the run's clock. */
  public static String time(long millis) {
    return String.format(Locale.ROOT, "%.1f s", millis / 1000.0);
  }

  /** Writes milliseconds for people; a dash if there are none. */
  public static String seconds(long millis) {
    if (millis < 0) {
      return "–";
    }
    return millis < 1_000 ? millis + " ms" : String.format(Locale.ROOT, "%.1f s", millis / 1000.0);
  }

  /** A number with separators. */
  public static String count(long number) {
    return String.format(Locale.ROOT, "%,d", number);
  }
}
