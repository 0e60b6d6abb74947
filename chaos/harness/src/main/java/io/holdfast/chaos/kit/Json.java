package io.holdfast.chaos.kit;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A request of the harness: an object of scalars and arrays. A JSON library could clash. */
final class Json {
  private static final Pattern TOKEN =
      Pattern.compile("\"((?:[^\"\\\\]++|\\\\.)*+)\"(\\s*:)?|[{}]|[-+.\\w]+");
  private static final Pattern ESCAPE = Pattern.compile("\\\\(u....|.)");

  private final Map<String, List<String>> fields = new HashMap<>();

  /** Nested objects are skipped. */
  Json(String line) {
    List<String> values = new ArrayList<>();
    int depth = 0;
    for (Matcher token = TOKEN.matcher(line); token.find(); ) {
      if (token.group().equals("{")) {
        depth++;
      } else if (token.group().equals("}")) {
        depth--;
      } else if (depth == 1 && token.group(2) != null) {
        values = new ArrayList<>();
        fields.put(token.group(1), values);
      } else if (depth == 1) {
        values.add(token.group(1) == null ? token.group() : unescape(token.group(1)));
      }
    }
  }

  List<String> texts(String field) {
    List<String> values = fields.getOrDefault(field, List.of());
    if (values.isEmpty()) {
      throw new IllegalArgumentException("the request lacks the field '" + field + "'");
    }
    return List.copyOf(values);
  }

  boolean has(String field) {
    return fields.containsKey(field);
  }

  String text(String field) {
    return texts(field).get(0);
  }

  long number(String field) {
    return Long.parseLong(text(field));
  }

  private static String unescape(String text) {
    return ESCAPE.matcher(text).replaceAll(it -> Matcher.quoteReplacement(escaped(it.group(1))));
  }

  private static String escaped(String code) {
    return switch (code.charAt(0)) {
      case 'u' -> Character.toString(Integer.parseInt(code.substring(1), 16));
      case '/' -> code;
      default -> ("\\" + code).translateEscapes();
    };
  }

  /** In ASCII, so that the platform's encoding does not matter. */
  static String write(Map<String, ?> message) {
    return message.entrySet().stream()
        .map(it -> literal(it.getKey()) + ":" + literal(it.getValue()))
        .collect(Collectors.joining(",", "{", "}"));
  }

  private static String literal(Object value) {
    if (value instanceof List<?> list) {
      return list.stream().map(Json::literal).collect(Collectors.joining(",", "[", "]"));
    }
    return value instanceof String text
        ? text.chars().mapToObj(Json::escape).collect(Collectors.joining("", "\"", "\""))
        : value.toString();
  }

  private static String escape(int c) {
    boolean plain = c >= ' ' && c <= '~' && c != '"' && c != '\\';
    return plain ? Character.toString(c) : "\\u%04x".formatted(c);
  }
}
