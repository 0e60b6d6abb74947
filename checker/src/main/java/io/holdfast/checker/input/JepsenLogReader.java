package io.holdfast.checker.input;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.StringReader;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads operations that Jepsen prints in columns: process, type, function, value and perhaps an
 * error, as in {@code 0 :fail :cas [1 2] :timeout}. They are the lines of {@code history.txt}, and
 * follow the name of a logger in {@code jepsen.log}.
 */
final class JepsenLogReader {
  /** The beginning of an operation. */
  static final Pattern OPERATION = Pattern.compile("\\h*\\S+\\h+:(?:invoke|ok|fail|info)\\b");

  /** What must be an operation, so that a damaged one is refused and not skipped. */
  private static final Pattern CLIENT =
      Pattern.compile("\\h*-?\\d+(?:\\t|\\h*$|\\h+(?::|(?:invoke|ok|fail|info)\\b))");

  private static final Pattern LOGGER = Pattern.compile("jepsen\\.(?:util|print)(:| -|)\\h+");
  private static final Pattern COLOR = Pattern.compile("\\e\\[[\\d;]*m");
  private static final Pattern SPACE = Pattern.compile("\\h+");
  private static final Pattern NUMBER = Pattern.compile("-?\\d{1,18}");

  private final Assembler assembler;
  private final Row row = new Row();
  private int line;

  /** Whether the last operation has an error, which may go on in the next lines. */
  private boolean inError;

  private JepsenLogReader(Assembler assembler) {
    this.assembler = assembler;
  }

  static void readLog(BufferedReader in, Assembler assembler) throws IOException {
    JepsenLogReader reader = new JepsenLogReader(assembler);
    for (String text = in.readLine(); text != null; text = in.readLine()) {
      reader.logLine(reader.next(text));
    }
  }

  static void readText(BufferedReader in, Assembler assembler) throws IOException {
    JepsenLogReader reader = new JepsenLogReader(assembler);
    for (String text = in.readLine(); text != null; text = in.readLine()) {
      reader.textLine(reader.next(text));
    }
  }

  private String next(String text) {
    line++;
    return text.indexOf('\033') < 0 ? text : COLOR.matcher(text).replaceAll("");
  }

  private void logLine(String text) throws IOException {
    Matcher logger = LOGGER.matcher(text);
    if (logger.find() && isOperation(text.substring(logger.end()))) {
      boolean old = " -".equals(logger.group(1));
      if (old) {
        assembler.follow(Rules.PORCUPINE);
      }
      operation(text.substring(logger.end()), logger.end() + 1, old);
    } else if (row.line > 0 && text.contains("jepsen.core: Running test")) {
      throw assembler.problem(line, 0, "a second test begins; expected the log of one run");
    } else if (!text.isBlank()) {
      assembler.skipLine(line);
    }
  }

  private void textLine(String text) throws IOException {
    if (text.isBlank()) {
      return;
    }
    if (inError && !isOperation(text)) {
      assembler.skipLine(line);
    } else {
      operation(text, 0, false);
    }
  }

  private static boolean isOperation(String text) {
    return OPERATION.matcher(text).lookingAt() || CLIENT.matcher(text).lookingAt();
  }

  private void operation(String text, int column, boolean valueOptional) throws IOException {
    String[] parts = SPACE.split(text.strip(), 4);
    row.begin(line, column);
    boolean client = NUMBER.matcher(parts[0]).matches();
    if (parts.length < (valueOptional || !client ? 3 : 4)) {
      throw assembler.problem(
          line, column, "unexpected end of line; expected process, :type, :function and value");
    }
    String type = keyword(parts[1]);
    String rest = parts.length < 4 ? "nil" : parts[3];
    row.put("process", client ? (Object) Long.valueOf(parts[0]) : parts[0].replaceFirst("^:", ""));
    row.put("type", type);
    if (client) {
      row.put("f", keyword(parts[2]));
      readValue(type, rest);
    } else {
      row.put("f", parts[2].replaceFirst("^:", ""));
      row.put("value", rest.equals("nil") ? null : rest);
      inError = true;
      assembler.annotates(line);
    }
    assembler.add(row);
  }

  private void readValue(String type, String rest) throws IOException {
    Edn edn =
        new Edn(new StringReader(rest), line, (at, column, why) -> assembler.problem(at, 0, why));
    Object value = edn.read();
    String after = rest.substring(edn.column());
    String error = after.strip();
    boolean failed = type.equals("fail") || type.equals("info");
    if (!failed && !error.isEmpty() && !after.matches("(?s) *\\t.*| +:.*")) {
      throw assembler.problem(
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
      throw assembler.problem(
          line, row.column, "found " + Values.brief(text) + "; expected a keyword such as :invoke");
    }
    return text.substring(1);
  }
}
