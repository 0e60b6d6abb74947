package io.holdfast.checker.input.format;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.dataformat.csv.CsvFactory;
import com.fasterxml.jackson.dataformat.csv.CsvSchema;
import io.holdfast.checker.history.Literal;
import io.holdfast.checker.history.Values;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Reader;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads a table whose header names the fields. A cell holds a text, or a value in JSON or EDN. */
public final class CsvReader {
  private static final int TITLE_LINES_MAX = 50;
  private static final Set<String> NULLS = Set.of("", "null", "nil", "<nil>", "none");
  private static final int LONG_DIGITS = 18;
  private static final Pattern NUMBER =
      Pattern.compile("[+-]?(0|[1-9]\\d{0,99})(\\.\\d{1,99})?([eE][+-]?\\d{1,3})?");
  private static final Pattern PLACEHOLDER =
      Pattern.compile("(?i)n/?a|nan|-|\\?|\\\\N|#[A-Z/0]+[!?]?");
  private static final Pattern GROUPED = Pattern.compile("[1-9]\\d{0,2}\\.\\d{3}");

  private final Rows rows;
  private final Header header;
  private final int headerLine;
  private final Row row = new Row();
  private final JsonReader json = new JsonReader();
  private final Edn edn;

  /** The first line with a time such as 1.200, which may mean 1200. */
  private int groupedLine;

  private boolean wholeTimes;
  private boolean decimalTimes;

  /** The names of the columns, and what each means. */
  record Header(char separator, List<String> names, List<Optional<Field>> fields) {}

  private CsvReader(Rows rows, Header header, int headerLine) {
    this.rows = rows;
    this.header = header;
    this.headerLine = headerLine;
    edn = new Edn(Reader.nullReader(), rows::problem);
  }

  /** Whether one of the first lines is a header. */
  public static boolean recognizes(String start) {
    return start.lines().limit(TITLE_LINES_MAX).anyMatch(line -> header(line).isPresent());
  }

  private static Optional<Header> header(String line) {
    for (char separator : new char[] {',', ';', '\t', '|'}) {
      if (line.indexOf(separator) == line.lastIndexOf(separator)) {
        continue;
      }
      List<String> names = new ArrayList<>();
      List<Optional<Field>> fields = new ArrayList<>();
      Set<Field> found = EnumSet.noneOf(Field.class);
      for (String cell : line.split(Pattern.quote(String.valueOf(separator)), -1)) {
        String name = trim(cell.replace('"', ' '));
        Optional<Field> field =
            Field.ofEvent(name).or(() -> Field.ofRecord(name)).map(Field.Match::field);
        names.add(name);
        fields.add(field);
        field.ifPresent(found::add);
      }
      if (found.size() >= 3) {
        return Optional.of(new Header(separator, names, fields));
      }
    }
    return Optional.empty();
  }

  public static void read(BufferedReader in, Rows rows) throws IOException {
    for (int line = 1; line <= TITLE_LINES_MAX; line++) {
      String text = in.readLine();
      if (text == null) {
        break;
      }
      Optional<Header> header = header(text);
      if (header.isPresent()) {
        new CsvReader(rows, header.get(), line).readRows(in);
        return;
      }
      if (!text.isBlank()) {
        rows.skipLine(line);
      }
    }
    throw rows.problem(
        1, 0, "no header; expected column names such as client,f,input,output,call,return");
  }

  private void readRows(BufferedReader in) throws IOException {
    List<String> cells = new ArrayList<>();
    int line = headerLine + 1;
    try (JsonParser parser = new CsvFactory().createParser(in)) {
      parser.setSchema(CsvSchema.emptySchema().withColumnSeparator(header.separator()));
      for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
        if (token == JsonToken.END_ARRAY) {
          addRow(cells, line);
          line++;
          for (String cell : cells) {
            for (int at = cell.indexOf('\n'); at >= 0; at = cell.indexOf('\n', at + 1)) {
              line++;
            }
          }
          cells.clear();
        } else if (token != JsonToken.START_ARRAY) {
          cells.add(parser.getText());
        }
      }
    } catch (JsonProcessingException e) {
      throw rows.problem(line, 0, e.getOriginalMessage() + "; expected a row of CSV");
    }
    if (groupedLine > 0 && wholeTimes && !decimalTimes) {
      throw rows.problem(
          groupedLine,
          0,
          "the dot in this time may be a thousands separator; expected times without separators, or"
              + " all with decimals");
    }
    if (groupedLine > 0 && !decimalTimes) {
      rows.groupedTimes(groupedLine);
    }
  }

  private void addRow(List<String> cells, int line) throws IOException {
    int filled = cells.size();
    while (filled > 0 && trim(cells.get(filled - 1)).isEmpty()) {
      filled--;
    }
    if (filled == 0) {
      return;
    }
    List<String> names = header.names();
    if (cells.get(0).startsWith("#") && cells.size() != names.size()) {
      rows.skipLine(line);
      return;
    }
    int named = names.size();
    while (names.get(named - 1).isEmpty()) {
      named--;
    }
    if (cells.size() < named || filled > names.size()) {
      throw rows.problem(
          line,
          0,
          "a row of %s cells; expected %s as in the header, with quotes around a cell that has a '%s'"
              .formatted(cells.size(), named, header.separator()));
    }
    row.begin(line, 0);
    for (int i = 0; i < named; i++) {
      row.put(names.get(i), cell(i, cells.get(i)));
    }
    rows.add(row);
  }

  private @Nullable Object cell(int column, String cell) throws IOException {
    String text = trim(cell);
    Field field = header.fields().get(column).orElse(null);
    if (field == null || field == Field.KEY) {
      return text.isEmpty() ? null : text;
    }
    if (text.isEmpty()) {
      return null;
    }
    boolean time = field == Field.CALL || field == Field.RETURN || field == Field.TIME;
    if (isPlainInteger(text)) {
      wholeTimes |= time && text.length() <= 3 && !text.equals("0") && !text.equals("-1");
      return Long.valueOf(text);
    }
    char first = text.charAt(0);
    boolean value = field == Field.VALUE || field == Field.INPUT || field == Field.OUTPUT;
    if (value && "[{\"".indexOf(first) >= 0) {
      return structured(column, text);
    }
    String lower = text.toLowerCase(Locale.ROOT);
    if (NULLS.contains(lower)) {
      return null;
    }
    if ("nN-?\\#".indexOf(first) >= 0 && PLACEHOLDER.matcher(text).matches()) {
      throw problem(column, text, "an empty cell for no value, or a quoted JSON string");
    }
    if (lower.equals("true") || lower.equals("false")) {
      Boolean truth = Boolean.valueOf(lower);
      return lower.equals(text) ? truth : new Literal(text, truth);
    }
    if (first > '9' || !NUMBER.matcher(text).matches()) {
      return text;
    }
    if (time) {
      checkTime(column, lower);
    }
    return new Literal(text, new BigDecimal(text));
  }

  /** Whether the text is what a {@code long} prints. */
  private static boolean isPlainInteger(String text) {
    int sign = text.charAt(0) == '-' ? 1 : 0;
    int digits = text.length() - sign;
    for (int i = sign; i < text.length(); i++) {
      if (text.charAt(i) < '0' || text.charAt(i) > '9') {
        return false;
      }
    }
    return digits > 0
        && (text.charAt(sign) != '0' || text.length() == 1)
        && (digits <= LONG_DIGITS || (digits == LONG_DIGITS + 1 && text.charAt(sign) < '9'));
  }

  private void checkTime(int column, String text) {
    if (text.contains("e+")) {
      throw problem(column, text, "all digits: spreadsheets round numbers in scientific notation");
    }
    if (GROUPED.matcher(text).matches()) {
      groupedLine = groupedLine == 0 ? row.line : groupedLine;
    } else {
      decimalTimes |= text.contains(".");
    }
  }

  private @Nullable Object structured(int column, String text) throws IOException {
    try {
      return json.parse(text);
    } catch (JsonProcessingException notJson) {
      edn.restart(text, 1, (line, at, why) -> problem(column, text, "JSON or EDN"));
      Object value = edn.read();
      // JSON with a slip would often pass as EDN of another meaning.
      if (edn.peek() != -1 || text.contains("\":") || text.contains("'") || text.contains("=")) {
        throw problem(column, text, "JSON or EDN");
      }
      return value;
    }
  }

  private RuntimeException problem(int column, String text, String expected) {
    return rows.problem(
        row.line,
        0,
        "\"%s\" is %s; expected %s"
            .formatted(header.names().get(column), Values.brief(text), expected));
  }

  private static String trim(String cell) {
    return cell.replace('\u00a0', ' ').strip();
  }
}
