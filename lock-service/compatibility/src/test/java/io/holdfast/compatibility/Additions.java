package io.holdfast.compatibility;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A recording as the lines that it adds to an earlier one. An indented line is a member of the type
 * above it, as in {@link Signatures}. Nothing is removed, since the earlier release still binds.
 */
final class Additions {
  private Additions() {}

  /** The lines of {@code whole} that are new or changed, each member below its type. */
  static List<String> of(List<String> base, Collection<String> whole) {
    Map<String, Map<String, String>> known = groups(base);
    List<String> added = new ArrayList<>();
    groups(whole)
        .forEach(
            (name, group) -> {
              Collection<String> old = known.getOrDefault(name, Map.of()).values();
              if (!old.containsAll(group.values())) {
                group.values().stream()
                    .filter(line -> !isMember(line) || !old.contains(line))
                    .forEach(added::add);
              }
            });
    return added;
  }

  static List<String> apply(List<String> base, List<String> added) {
    List<String> both = new ArrayList<>(base);
    both.addAll(added);
    return groups(both).values().stream().flatMap(group -> group.values().stream()).toList();
  }

  /** Each type with its members, or a fact alone. Of two lines with one name, the later counts. */
  private static Map<String, Map<String, String>> groups(Collection<String> lines) {
    Map<String, Map<String, String>> groups = new LinkedHashMap<>();
    Map<String, String> group = new LinkedHashMap<>();
    for (String line : lines) {
      if (!isMember(line)) {
        group = groups.computeIfAbsent(name(line), unused -> new LinkedHashMap<>());
      }
      group.put(name(line), line);
    }
    return groups;
  }

  private static String name(String line) {
    String[] words = line.strip().split(" ", -1);
    if (isMember(line)) {
      return words[2] + " " + words[3];
    }
    return line.matches("type \\p{XDigit}+ \\w+/.*") ? words[2] : line;
  }

  private static boolean isMember(String line) {
    return line.startsWith("  ");
  }
}
