package io.holdfast.checker.input.format;

import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.history.Literal;
import io.holdfast.checker.history.PlainValues;
import io.holdfast.checker.history.Values;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads EDN, and the further forms that Clojure prints into Jepsen's files, such as {@code
 * #object[...]}, ratios and regular expressions. Keywords and symbols become texts, sets and lists
 * become lists, tags are left out.
 */
final class Edn {
  /** How deep values and tags may be nested. */
  private static final int DEPTH_MAX = 200;

  private static final int NUMBER_LENGTH_MAX = 1_000;
  private static final int LONG_DIGITS = 18;
  private static final Pattern HEXADECIMAL = Pattern.compile("[+-]?0[xX]\\p{XDigit}+N?");
  private static final Pattern RATIO = Pattern.compile("[+-]?\\d+/0*[1-9]\\d*");
  private static final Pattern DECIMAL =
      Pattern.compile("[+-]?\\d+(\\.\\d*)?([eE][+-]?\\d{1,9})?[NM]?");

  private final Words words = new Words();
  private final Maps maps = new Maps();
  private Reader in;
  private Problems problems;
  private char[] buffer = new char[1024];
  private int position;
  private int limit;
  private int line;
  private int column;
  private int depth;

  Edn(Reader in, Problems problems) {
    this.in = in;
    this.problems = problems;
    line = 1;
  }

  /** Goes on with another text, such as a cell, that begins in this line. */
  void restart(String text, int firstLine, Problems itsProblems) {
    in = new StringReader(text);
    problems = itsProblems;
    line = firstLine;
    position = 0;
    limit = 0;
    column = 0;
    depth = 0;
  }

  int line() {
    return line;
  }

  /** How many characters of the line are taken. */
  int column() {
    return column;
  }

  /** Skips space, comments and discarded values; the next character, not taken, or -1. */
  int peek() throws IOException {
    while (true) {
      int next = look(0);
      if (next == ';') {
        while (look(0) != '\n' && look(0) != '\r' && look(0) != -1) {
          take();
        }
      } else if (next == '#' && look(1) == '_') {
        take();
        take();
        enter();
        read();
        depth--;
      } else if (isSpace(next)) {
        take();
      } else {
        return next;
      }
    }
  }

  /** Takes the character that {@link #peek} showed. */
  void skip() throws IOException {
    take();
  }

  /** The next value; the end of the file is an error here. */
  @Nullable Object read() throws IOException {
    int next = peek();
    if (isAtom(next) && next != '#' && next != '\\' && next != '^') {
      return atomValue();
    }
    take();
    enter();
    Object value =
        switch (next) {
          case -1 -> throw problem("unexpected end of input; expected a value");
          case '{' -> map("");
          case '[' -> list(']');
          case '(' -> list(')');
          case '"' -> text(true);
          case '#' -> dispatch();
          case '\\' -> character();
          case '^' -> {
            read();
            yield read();
          }
          default -> throw problem("found an unmatched " + (char) next + "; expected a value");
        };
    depth--;
    return value;
  }

  RuntimeException problem(String text) {
    return problems.at(line, column, text);
  }

  private @Nullable Object dispatch() throws IOException {
    int next = look(0);
    if (next == '{') {
      take();
      // Equal sets are printed in any order.
      List<@Nullable Object> set = list('}');
      set.sort(Comparator.comparing(element -> String.valueOf(PlainValues.of(element))));
      return set;
    }
    if (next == '"') {
      take();
      return text(false);
    }
    if (next == '<') {
      return unreadable();
    }
    if (!isAtom(next)) {
      throw problem("found # alone; expected a value, or ; before a comment");
    }
    String tag = atom();
    if (tag.startsWith(":") && peek() == '{') {
      take();
      return map(tag.substring(1) + "/");
    }
    return switch (tag) {
      case "#Inf" -> Double.POSITIVE_INFINITY;
      case "#-Inf" -> Double.NEGATIVE_INFINITY;
      case "#NaN" -> Double.NaN;
      default -> tag.startsWith("'") ? tag.substring(1) : read();
    };
  }

  /** An object as Clojure printed it before version 1.7: {@code #<Class text>}. */
  private String unreadable() throws IOException {
    StringBuilder text = new StringBuilder();
    int open = 0;
    do {
      int next = take();
      if (next == -1 || next == '\n') {
        throw problem("the line ends within #<; expected >");
      }
      open += next == '<' ? 1 : next == '>' ? -1 : 0;
      text.append((char) next);
    } while (open > 0);
    return text.toString();
  }

  private String character() throws IOException {
    int first = take();
    if (first == -1) {
      throw problem("unexpected end of input; expected a character");
    }
    return (char) first + (Character.isLetter(first) ? atom() : "");
  }

  private List<@Nullable Object> list(char closing) throws IOException {
    List<@Nullable Object> list = new ArrayList<>();
    while (peek() != closing) {
      list.add(read());
    }
    take();
    return list;
  }

  private Object map(String namespace) throws IOException {
    Row fields = maps.begin(depth);
    readFields(fields, namespace);
    try {
      return Maps.of(fields);
    } catch (HistoryException e) {
      throw problem(e.getMessage() + "; expected one");
    }
  }

  /** Reads the rest of a map whose opening brace is taken. */
  void readFields(Row fields, String namespace) throws IOException {
    while (peek() != '}') {
      Object key = PlainValues.of(read());
      if (peek() == '}') {
        throw problem("a map ends after the key " + Values.shown(key) + "; expected its value");
      }
      fields.put(namespace.isEmpty() ? String.valueOf(key) : namespace + key, read());
    }
    take();
  }

  private void enter() {
    if (++depth > DEPTH_MAX) {
      throw problem("values or tags nested too deeply; expected at most " + DEPTH_MAX + " levels");
    }
  }

  /** A text up to its closing quote; that of a regular expression keeps its backslashes. */
  private String text(boolean unescape) throws IOException {
    StringBuilder text = new StringBuilder();
    for (int next = take(); next != '"'; next = take()) {
      if (next == -1) {
        throw problem("unterminated string; expected \"");
      }
      if (next == '\\' && !unescape) {
        text.append('\\').append((char) take());
      } else {
        text.append((char) (next == '\\' ? escaped() : next));
      }
    }
    return text.toString();
  }

  private int escaped() throws IOException {
    int next = take();
    return switch (next) {
      case 'n' -> '\n';
      case 't' -> '\t';
      case 'r' -> '\r';
      case 'b' -> '\b';
      case 'f' -> '\f';
      case '"', '\\' -> next;
      case 'u' -> {
        int code = 0;
        for (int i = 0; i < 4; i++) {
          int digit = Character.digit(take(), 16);
          if (digit < 0) {
            throw problem("an invalid \\u escape; expected four hexadecimal digits");
          }
          code = code * 16 + digit;
        }
        yield code;
      }
      default -> throw problem("found \\" + (char) next + "; expected a known escape");
    };
  }

  /** Takes an atom, which then ends at {@code position} in the buffer; its length. */
  private int takeAtom() throws IOException {
    int length = 0;
    while (isAtom(look(length))) {
      length++;
    }
    position += length;
    column += length;
    return length;
  }

  private String atom() throws IOException {
    int length = takeAtom();
    return words.of(buffer, position - length, length);
  }

  /** Keywords and small integers, which are most of a history, need no intermediate string. */
  private @Nullable Object atomValue() throws IOException {
    int length = takeAtom();
    int from = position - length;
    if (buffer[from] == ':') {
      return words.of(buffer, from + 1, length - 1);
    }
    long number = 0;
    int end = from;
    for (; end < position && buffer[end] >= '0' && buffer[end] <= '9'; end++) {
      number = 10 * number + buffer[end] - '0';
    }
    return end == position && length <= LONG_DIGITS
        ? (Object) number
        : value(words.of(buffer, from, length));
  }

  private static boolean isSpace(int next) {
    return (next > ' ' && next < 0x80)
        ? next == ','
        : next == ' ' || Character.isWhitespace(next) || Character.isSpaceChar(next);
  }

  private static boolean isAtom(int next) {
    return switch (next) {
      case -1, ';', '"', '{', '}', '[', ']', '(', ')' -> false;
      default -> !isSpace(next);
    };
  }

  private @Nullable Object value(String text) {
    char first = text.charAt(0);
    int sign = (first == '-' || first == '+') && text.length() > 1 ? 1 : 0;
    if (Character.isDigit(text.charAt(sign))) {
      return number(text, sign);
    }
    return switch (text) {
      case "nil" -> null;
      case "true" -> true;
      case "false" -> false;
      case "..." ->
          throw problem("found ..., where Clojure truncated a value; expected the whole value");
      default -> text;
    };
  }

  private Object number(String text, int sign) {
    int end = sign;
    while (end < text.length() && text.charAt(end) >= '0' && text.charAt(end) <= '9') {
      end++;
    }
    if (end == text.length() && end <= LONG_DIGITS) {
      return Long.valueOf(text);
    }
    if (text.length() <= NUMBER_LENGTH_MAX) {
      if (DECIMAL.matcher(text).matches()) {
        String digits = text.replaceFirst("[NM]$", "");
        return new Literal(digits, new BigDecimal(digits));
      }
      if (HEXADECIMAL.matcher(text).matches()) {
        return PlainValues.ofNumber(new BigInteger(text.replaceAll("0[xX]|N", ""), 16));
      }
      if (RATIO.matcher(text).matches()) {
        BigDecimal divisor = new BigDecimal(text.substring(end + 1));
        return new Literal(
            text, new BigDecimal(text.substring(0, end)).divide(divisor, MathContext.DECIMAL128));
      }
    }
    throw problem("found " + Values.brief(text) + "; expected a number");
  }

  /** The character so many places ahead, without taking it; -1 at the end. */
  private int look(int ahead) throws IOException {
    return position + ahead < limit ? buffer[position + ahead] : refill(ahead);
  }

  private int refill(int ahead) throws IOException {
    while (position + ahead >= limit) {
      boolean grows = limit == buffer.length && (limit < 1 << 14 || position == 0);
      char[] next = grows ? new char[4 * limit] : buffer;
      System.arraycopy(buffer, position, next, 0, limit - position);
      buffer = next;
      limit -= position;
      position = 0;
      int count = in.read(buffer, limit, buffer.length - limit);
      if (count < 0) {
        return -1;
      }
      limit += count;
    }
    return buffer[position + ahead];
  }

  private int take() throws IOException {
    int next = look(0);
    if (next != -1) {
      position++;
      column = next == '\n' ? 0 : column + 1;
      line += next == '\n' ? 1 : 0;
    }
    return next;
  }
}
