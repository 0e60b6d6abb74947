package io.holdfast.checker.input.format;

import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Values;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Reader;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Reads operations that Jepsen prints in columns: process, type, function, value and perhaps an
 * error, as in {@code 0 :fail :cas [1 2] :timeout}. They are the lines of {@code history.txt}, and
 * follow the name of a logger in {@code jepsen.log}.
 */
public final class JepsenLogReader {
  /** The beginning of an operation. */
  public static final Pattern OPERATION =
      Pattern.compile("\\h*\\S+\\h+:(?:invoke|ok|fail|info)\\b");

  /** What must be an operation, so that a damaged one is refused and not skipped. */
  private static final Pattern CLIENT =
      Pattern.compile("\\h*-?\\d+(?:\\t|\\h*$|\\h+(?::|(?:invoke|ok|fail|info)\\b))");

  private static final List<String> LOGGERS = List.of("jepsen.util", "jepsen.print");
  private static final Set<String> TYPES = Set.of(":invoke", ":ok", ":fail", ":info");
  private static final Pattern COLOR = Pattern.compile("\\e\\[[\\d;]*m");

  private final Rows rows;
  private final Row row = new Row();
  private final Edn edn;
  private final Problems problems;
  private int line;

  /** Whether the last operation has an error, which may go on in the next lines. */
  private boolean inError;

  public JepsenLogReader(Rows rows) {
    this.rows = rows;
    problems = (at, column, why) -> rows.problem(at, 0, why);
    edn = new Edn(Reader.nullReader(), problems);
  }

  public void read(BufferedReader in, boolean isLog) throws IOException {
    for (String raw = in.readLine(); raw != null; raw = in.readLine()) {
      line++;
      String text = raw.indexOf('\033') < 0 ? raw : COLOR.matcher(raw).replaceAll("");
      if (isLog) {
        logLine(text);
      } else {
        textLine(text);
      }
    }
  }

  private void logLine(String text) throws IOException {
    int start = afterLogger(text);
    String[] parts = start < 0 ? null : columns(text.substring(start));
    if (parts != null && isOperation(text.substring(start), parts)) {
      boolean old = text.substring(0, start).stripTrailing().endsWith(" -");
      if (old) {
        rows.oldLog();
      }
      operation(parts, start + 1, old);
    } else if (row.line > 0 && text.contains("jepsen.core: Running test")) {
      throw rows.problem(line, 0, "a second test begins; expected the log of one run");
    } else if (!text.isBlank()) {
      rows.skipLine(line);
    }
  }

  private void textLine(String text) throws IOException {
    if (text.isBlank()) {
      return;
    }
    String[] parts = columns(text);
    if (inError && !isOperation(text, parts)) {
      rows.skipLine(line);
    } else {
      operation(parts, 0, false);
    }
  }

  /** Where the message begins after a logger's name, and its ":" or " -"; -1 without a logger. */
  private static int afterLogger(String text) {
    for (int at = text.indexOf("jepsen."); at >= 0; at = text.indexOf("jepsen.", at + 1)) {
      for (String logger : LOGGERS) {
        int end = at + logger.length();
        end += text.startsWith(":", end) ? 1 : 0;
        end += text.startsWith(" -", end) && skipSpace(text, end + 2) > end + 2 ? 2 : 0;
        if (text.startsWith(logger, at) && skipSpace(text, end) > end) {
          return skipSpace(text, end);
        }
      }
    }
    return -1;
  }

  private static int skipSpace(String text, int from) {
    int at = from;
    while (at < text.length() && isSpace(text.charAt(at))) {
      at++;
    }
    return at;
  }

  private static boolean isSpace(char one) {
    return one == ' ' || one == '\t' || (one > 0x7F && Character.isSpaceChar(one));
  }

  /** Process, type, function and the rest, or as many of them as the line has. */
  private static String[] columns(String line) {
    String text = line.strip();
    String[] parts = new String[4];
    int count = 0;
    for (int at = skipSpace(text, 0), end; at < text.length(); at = skipSpace(text, end)) {
      end = count == 3 ? text.length() : at;
      while (end < text.length() && !isSpace(text.charAt(end))) {
        end++;
      }
      parts[count++] = text.substring(at, end);
    }
    return Arrays.copyOf(parts, count);
  }

  private static boolean isOperation(String text, String[] parts) {
    return (parts.length > 1 && TYPES.contains(parts[1]))
        || OPERATION.matcher(text).lookingAt()
        || CLIENT.matcher(text).lookingAt();
  }

  private void operation(String[] parts, int column, boolean valueOptional) throws IOException {
    row.begin(line, column);
    long process = parts.length == 0 ? LockValue.NONE : Values.integer(parts[0]);
    boolean client = process != LockValue.NONE;
    if (parts.length < (valueOptional || !client ? 3 : 4)) {
      throw rows.problem(
          line, column, "unexpected end of line; expected process, :type, :function and value");
    }
    String type = keyword(parts[1]);
    String rest = parts.length < 4 ? "nil" : parts[3];
    row.put("process", client ? (Object) process : parts[0].replaceFirst("^:", ""));
    row.put("type", type);
    if (client) {
      row.put("f", keyword(parts[2]));
      readValue(type, rest);
    } else {
      row.put("f", parts[2].replaceFirst("^:", ""));
      row.put("value", rest.equals("nil") ? null : rest);
      inError = true;
      rows.annotates(line);
    }
    rows.add(row);
  }

  private void readValue(String type, String rest) throws IOException {
    edn.restart(rest, line, problems);
    Object value = edn.read();
    String after = rest.substring(edn.column());
    String error = after.strip();
    boolean failed = type.equals("fail") || type.equals("info");
    if (!failed && !error.isEmpty() && !after.matches("(?s) *\\t.*| +:.*")) {
      throw rows.problem(
          line, 0, "found " + Values.brief(error) + " after the value; expected the line to end");
    }
    inError = !error.isEmpty();
    if (failed && !inError && rest.startsWith(":")) {
      // Jepsen once wrote the error in place of the value.
      row.put("error", rest);
      return;
    }
    row.put("value", value);
    row.put("error", error.equals("nil") ? null : error);
  }

  private String keyword(String text) {
    if (!text.startsWith(":")) {
      throw rows.problem(
          line, row.column, "found " + Values.brief(text) + "; expected a keyword such as :invoke");
    }
    return text.substring(1);
  }
}
