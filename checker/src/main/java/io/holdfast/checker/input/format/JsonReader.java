package io.holdfast.checker.input.format;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.history.Literal;
import io.holdfast.checker.history.Values;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads JSON objects, one after another or in arrays. */
public final class JsonReader {
  private static final int DEPTH_MAX = 200;

  /** Python writes NaN and Infinity. The encoding is known already. */
  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
          .disable(JsonFactory.Feature.CHARSET_DETECTION)
          .build();

  private final Words words = new Words();
  private final Maps maps = new Maps();

  /** Jackson is fastest on bytes, and finds malformed UTF-8 itself. */
  public void read(TextInput text, Rows rows) throws IOException {
    Row row = new Row();
    boolean inRow = false;
    InputStream bytes = text.utf8();
    try (JsonParser parser =
        bytes == null ? FACTORY.createParser(text.reader()) : FACTORY.createParser(bytes)) {
      try {
        for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
          boolean outermost = parser.getParsingContext().getNestingDepth() <= 1;
          if (token == JsonToken.END_ARRAY || (token == JsonToken.START_ARRAY && outermost)) {
            continue;
          }
          JsonLocation at = parser.currentTokenLocation();
          row.begin(at.getLineNr(), at.getColumnNr() > 1 ? at.getColumnNr() : 0);
          if (token != JsonToken.START_OBJECT) {
            throw rows.problem(
                row.line,
                row.column,
                "found " + Values.brief(parser.getText()) + "; expected a JSON object");
          }
          inRow = true;
          fields(parser, row, 0);
          inRow = false;
          rows.add(row);
        }
      } catch (JsonProcessingException e) {
        JsonLocation at = Objects.requireNonNullElse(e.getLocation(), parser.currentLocation());
        int line = at.getLineNr();
        throw refusal(
            rows, e.getOriginalMessage(), line, at.getColumnNr(), inRow ? row.line : line);
      }
    }
  }

  private static RuntimeException refusal(
      Rows rows, String message, int line, int column, int rowLine) {
    String cause = message.replaceAll("\\s*\\((start marker|for \\w+ starting) at .*", "");
    if (cause.startsWith("Unexpected end-of-input")) {
      return rows.problem(
          rowLine, 0, "unexpected end of file; expected complete JSON objects and arrays");
    }
    if (cause.startsWith("Invalid UTF-8")) {
      return rows.problem(line, 0, "invalid UTF-8; expected a UTF-8 text file");
    }
    if (line == rowLine && cause.contains("CTRL-CHAR, code 10")) {
      return rows.problem(rowLine, 0, "unterminated string; expected a complete JSON object");
    }
    String open = line > rowLine ? " in the object that begins at line " + rowLine : "";
    return rows.problem(line, column, cause + open + "; expected JSON objects");
  }

  /**
   * The one value in the text.
   *
   * @throws JsonProcessingException if the text is anything else
   */
  @Nullable Object parse(String text) throws IOException {
    try (JsonParser parser = FACTORY.createParser(text)) {
      parser.nextToken();
      Object value = value(parser, 0);
      if (parser.nextToken() != null) {
        throw new JsonParseException(parser, "text after the value");
      }
      return value;
    }
  }

  /** The value that begins at the current token. */
  private @Nullable Object value(JsonParser parser, int depth) throws IOException {
    JsonToken token = parser.currentToken();
    if (token == null || depth > DEPTH_MAX) {
      throw new JsonParseException(
          parser, token == null ? "no value" : "values nested deeper than " + DEPTH_MAX);
    }
    return switch (token) {
      case VALUE_NULL -> null;
      case VALUE_TRUE -> true;
      case VALUE_FALSE -> false;
      case VALUE_STRING ->
          words.of(parser.getTextCharacters(), parser.getTextOffset(), parser.getTextLength());
      case VALUE_NUMBER_INT ->
          parser.getNumberType() == JsonParser.NumberType.BIG_INTEGER
              ? parser.getBigIntegerValue()
              : (Object) parser.getLongValue();
      case VALUE_NUMBER_FLOAT -> decimal(parser);
      case START_ARRAY -> {
        List<@Nullable Object> list = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          list.add(value(parser, depth + 1));
        }
        yield list;
      }
      case START_OBJECT -> map(parser, depth);
      default -> throw new JsonParseException(parser, "found " + token + " in place of a value");
    };
  }

  private static Object decimal(JsonParser parser) throws IOException {
    try {
      return parser.isNaN()
          ? (Object) parser.getDoubleValue()
          : new Literal(parser.getText(), parser.getDecimalValue());
    } catch (NumberFormatException e) {
      throw new JsonParseException(parser, "a number out of range", e);
    }
  }

  private Object map(JsonParser parser, int depth) throws IOException {
    Row fields = maps.begin(depth);
    fields(parser, fields, depth + 1);
    try {
      return Maps.of(fields);
    } catch (HistoryException e) {
      throw new JsonParseException(parser, e.getMessage(), e);
    }
  }

  private void fields(JsonParser parser, Row row, int depth) throws IOException {
    for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
      parser.nextToken();
      row.put(name, value(parser, depth));
    }
  }
}
