package io.holdfast.compatibility;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The exported declarations of a Go file. It relies on gofmt's layout, and so needs no Go. */
final class GoApi {
  private static final Pattern COMMENT = Pattern.compile("(?m)(^|\\s+)//.*");
  private static final Pattern FUNCTION =
      Pattern.compile("(?ms)^func (?:\\(\\w* ?(\\*?[A-Z]\\w*)\\) )?([A-Z]\\w*)(\\(.*?) \\{(?: |$)");
  private static final Pattern TYPE = Pattern.compile("(?m)^type ([A-Z]\\w*) (\\w+)");
  private static final Pattern STRUCT =
      Pattern.compile("(?ms)^type ([A-Z]\\w*) struct \\{$(.*?)^}");
  private static final Pattern FIELD = Pattern.compile("(?m)^\\t(\\w+(?:, \\w+)*) +([^`\\n]+)");
  private static final Pattern VALUES = Pattern.compile("(?ms)^(var|const) (\\($.*?^\\)|[^\\n]*)");
  private static final Pattern VALUE =
      Pattern.compile("(?m)(?:\\A|^\\t)([A-Z]\\w*)[^=\\n]*(= \"[^\"]*\")?");

  private GoApi() {}

  static void list(String file, Consumer<String> facts) {
    String source = COMMENT.matcher(file).replaceAll("");
    for (Matcher it = FUNCTION.matcher(source); it.find(); ) {
      function((it.group(1) == null ? "" : it.group(1) + ".") + it.group(2), it.group(3), facts);
    }
    TYPE.matcher(source).results().forEach(it -> facts.accept(it.group()));
    for (Matcher struct = STRUCT.matcher(source); struct.find(); ) {
      for (Matcher field = FIELD.matcher(struct.group(2)); field.find(); ) {
        for (String name : field.group(1).split(", ", -1)) {
          if (Character.isUpperCase(name.charAt(0))) {
            facts.accept("field " + struct.group(1) + "." + name + " " + field.group(2).strip());
          }
        }
      }
    }
    for (Matcher group = VALUES.matcher(source); group.find(); ) {
      for (Matcher value = VALUE.matcher(group.group(2)); value.find(); ) {
        String text = value.group(2) == null ? "" : " " + value.group(2);
        facts.accept(group.group(1) + " " + value.group(1) + text);
      }
    }
  }

  /** A variadic parameter is a fact of its own, because adding one breaks no call. */
  private static void function(String name, String signature, Consumer<String> facts) {
    List<String> halves = split(signature.replaceAll("\\s+", " "), ' ');
    List<String> parameters = types(halves.get(0));
    if (!parameters.isEmpty() && parameters.get(parameters.size() - 1).startsWith("...")) {
      facts.accept("func " + name + " takes " + parameters.remove(parameters.size() - 1));
    }
    String results = String.join(" ", halves.subList(1, halves.size()));
    List<String> returned = types(results.startsWith("(") ? results : "(" + results + ")");
    facts.accept("func " + name + " takes " + parameters + " and returns " + returned);
  }

  /** Drops the names from a list such as {@code (name, value string)} or {@code (int, error)}. */
  private static List<String> types(String list) {
    List<String> items = split(list.substring(1, list.length() - 1), ',');
    if (items.stream().noneMatch(it -> it.matches("(?!chan )\\w+ .*"))) {
      return items;
    }
    for (int at = items.size() - 1; at >= 0; at--) {
      int space = items.get(at).indexOf(' ');
      items.set(at, space < 0 ? items.get(at + 1) : items.get(at).substring(space + 1));
    }
    return items;
  }

  /** Splits outside parentheses. */
  private static List<String> split(String text, char separator) {
    List<String> parts = new ArrayList<>();
    int depth = 0;
    int start = 0;
    for (int at = 0; at <= text.length(); at++) {
      char next = at < text.length() ? text.charAt(at) : separator;
      depth += next == '(' ? 1 : next == ')' ? -1 : 0;
      if (next == separator && depth == 0) {
        parts.add(text.substring(start, at).strip());
        start = at + 1;
      }
    }
    parts.removeIf(String::isEmpty);
    return parts;
  }
}
