package io.holdfast.chaos.descriptor;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Checks the values of a {@link Descriptor}. Each method takes a path, such as {@code ready.expect}
 * or {@code command[2]}, for its {@link IllegalArgumentException}. A null value is missing.
 */
final class Fields {
  private static final Pattern PLACEHOLDER = Pattern.compile("\\{\\{[^{}]*}}");
  static final int PORT_MAX = 65_535;

  private Fields() {}

  static <T> T required(String path, @Nullable T value, String meaning) {
    if (value == null) {
      throw expected(path, null, meaning);
    }
    return value;
  }

  /** A string that matches {@code regex}, which {@code meaning} describes. */
  static String text(String path, @Nullable String value, String regex, String meaning) {
    if (value == null || !value.matches(regex)) {
      throw expected(path, value, meaning);
    }
    return value;
  }

  static String shellCommand(String path, @Nullable String value) {
    return text(path, value, "(?s)(?=.*\\S)[^\\x00]*", "a shell command in one string");
  }

  /** The string with each {@code {{name}}} replaced. */
  static String expand(String path, String text, Map<String, String> values) {
    return PLACEHOLDER
        .matcher(text)
        .replaceAll(found -> Matcher.quoteReplacement(placeholder(path, found.group(), values)));
  }

  /** The value of one {@code {{name}}} in this field. */
  static String placeholder(String path, String braced, Map<String, String> values) {
    String replacement = values.get(braced.substring(2, braced.length() - 2));
    if (replacement == null) {
      throw wrong(
          path,
          "has the unknown placeholder %s; expected one of %s"
              .formatted(braced, String.join(", ", values.keySet())));
    }
    return replacement;
  }

  static int number(String path, @Nullable Integer value, int min, int max) {
    if (value == null || value < min || value > max) {
      throw expected(path, value, "a whole number from " + min + " to " + max);
    }
    return value;
  }

  static int port(String path, @Nullable Integer value) {
    return number(path, value, 1, PORT_MAX);
  }

  static String member(String path, String name) {
    return path.isEmpty() ? name : path + "." + name;
  }

  static String element(String path, int index) {
    return path + "[" + index + "]";
  }

  static IllegalArgumentException expected(String path, @Nullable Object value, String what) {
    String found = value == null ? "missing" : new ObjectMapper().valueToTree(value).toString();
    return wrong(path, "is " + found + "; expected " + what);
  }

  static IllegalArgumentException wrong(String path, String how) {
    return new IllegalArgumentException(
        (path.isEmpty() ? "the content " : "the field '" + path + "' ") + how);
  }
}
