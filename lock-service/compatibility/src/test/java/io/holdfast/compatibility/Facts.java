package io.holdfast.compatibility;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/** Observations of a build, one a line. A later build may add lines, and must keep these. */
final class Facts {
  /** Fields on whose values programs branch. */
  private static final Set<String> CODES =
      Set.of("result", "error", "conclusion", "mode", "change", "definite", "retry");

  /** Fields that depend on the moment of a read. */
  private static final Set<String> TIMES = Set.of("heldMillis", "waitedMillis", "silentMillis");

  private final Set<String> lines = new TreeSet<>();

  Set<String> all() {
    return lines;
  }

  void add(String subject, Object fact) {
    lines.add(subject + ": " + fact);
  }

  /** The path and the type of each field, and the values of codes. */
  void addShape(String subject, JsonNode json) {
    walk(subject, "", "", json, false);
  }

  /** The path and the value of each field. */
  void addValues(String subject, JsonNode json) {
    walk(subject, "", "", json, true);
  }

  private void walk(String subject, String path, String field, JsonNode json, boolean values) {
    if (TIMES.contains(field)) {
      return;
    }
    if (json.isObject()) {
      json.properties()
          .forEach(
              it -> walk(subject, path + "/" + it.getKey(), it.getKey(), it.getValue(), values));
    } else if (json.isArray() && !json.isEmpty()) {
      for (int at = 0; at < json.size(); at++) {
        walk(
            subject, path + "/" + (values ? String.valueOf(at) : "*"), field, json.get(at), values);
      }
    } else if (values || CODES.contains(field)) {
      add(subject, path + " = " + json);
    } else {
      add(subject, path + " " + json.getNodeType().name().toLowerCase(Locale.ROOT));
    }
  }
}
