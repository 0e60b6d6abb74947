package io.holdfast.chaos.report;

import io.holdfast.checker.report.HtmlReport;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;

/** Pieces of pages. */
final class Html {
  private Html() {}

  /** Escapes text for a page, attributes included. */
  static String text(String raw) {
    return raw.replace("&", "&amp;")
        .replace("<", "&lt;")
        .replace(">", "&gt;")
        .replace("\"", "&quot;")
        .replace("'", "&#39;");
  }

  /** A page with everything it needs inside it. */
  static String page(String title, String body) {
    return "<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n"
        + "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n<title>"
        + text(title)
        + "</title>\n<link rel=\"icon\" href=\"data:,\">\n<style>\n"
        + style()
        + "</style>\n</head>\n<body>\n"
        + body
        + "<script>\n"
        + resource(HtmlReport.class, "commands.js")
        + "</script>\n</body>\n</html>\n";
  }

  /** The checker's pages and these are read side by side, so they look alike. */
  private static String style() {
    return resource(HtmlReport.class, "holdfast.css")
        + resource(HtmlReport.class, "reports.css")
        + resource(Html.class, "page.css");
  }

  private static String resource(Class<?> beside, String name) {
    try (InputStream in = beside.getResourceAsStream(name)) {
      if (in == null) {
        throw new IllegalStateException("the jar is missing the resource " + name);
      }
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static String word(String conclusion) {
    return "<span class=\"word " + conclusion + "\">" + conclusion + "</span>";
  }

  static String tile(String figure, String what) {
    return "<div class=\"tile\"><b>" + text(figure) + "</b><span>" + text(what) + "</span></div>\n";
  }

  static String link(String target, String html) {
    return "<a href=\"" + text(target) + "\">" + html + "</a>";
  }

  /** A legend entry in a style of the page. */
  static String swatch(String kind, String what) {
    return "<span><i class=\"" + kind + "\"></i>" + what + "</span> ";
  }

  /** A column of a table; the style is a class of the style sheet, or empty. */
  record Column(String title, String style) {
    static Column of(String title) {
      return new Column(title, "");
    }

    static Column number(String title) {
      return new Column(title, "number nowrap");
    }

    static Column nowrap(String title) {
      return new Column(title, "nowrap");
    }
  }

  /** A table of cells that are HTML already. */
  static String table(List<Column> columns, List<List<String>> rows) {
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
  static String time(long millis) {
    return String.format(Locale.ROOT, "%.1f s", millis / 1000.0);
  }

  /** Writes milliseconds for people; a dash if there are none. */
  static String seconds(long millis) {
    if (millis < 0) {
      return "–";
    }
    return millis < 1_000 ? millis + " ms" : String.format(Locale.ROOT, "%.1f s", millis / 1000.0);
  }

  static String count(long number) {
    return String.format(Locale.ROOT, "%,d", number);
  }
}
