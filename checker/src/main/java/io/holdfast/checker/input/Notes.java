package io.holdfast.checker.input;

import io.holdfast.checker.history.Values;
import io.holdfast.checker.input.Note.Kind;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Counts what is ignored or assumed while one file is read, and puts it into words. */
final class Notes {
  private static final int EXAMPLES_MAX = 8;
  private static final int FIELD_NAMES_MAX = 100;

  private final Map<Kind, Tally> tallies = new EnumMap<>(Kind.class);

  private static final class Tally {
    private final Set<String> examples = new LinkedHashSet<>();
    private final Set<String> advice = new LinkedHashSet<>();
    private long count;
    private boolean more;

    private int line;
  }

  /** Counts one occurrence at this line. */
  void add(Kind kind, int line) {
    add(kind, line, "");
  }

  /** Counts one occurrence, with a name or value that the note lists. */
  void add(Kind kind, int line, String example) {
    Tally tally = tallies.computeIfAbsent(kind, first -> new Tally());
    if (tally.count++ == 0 || (line > 0 && line < tally.line)) {
      tally.line = line;
    }

    boolean names = kind == Kind.UNKNOWN_FIELDS || kind == Kind.UNUSED_FIELDS;
    if (tally.examples.size() < (names ? FIELD_NAMES_MAX : EXAMPLES_MAX)) {
      tally.examples.add(example);
    } else if (!tally.examples.contains(example)) {
      tally.more = true;
    }
  }

  /** Ends a note that was added with advice that applies to this history. */
  void advise(Kind kind, String advice) {
    Objects.requireNonNull(tallies.get(kind)).advice.add(advice);
  }

  /** The unknown fields so far, as the end of a message about a missing one. */
  String unknownFields() {
    Tally tally = tallies.get(Kind.UNKNOWN_FIELDS);
    return tally == null ? "" : " (unknown fields: " + String.join(", ", tally.examples) + ")";
  }

  List<Note> all() {
    List<Note> all = new ArrayList<>();
    tallies.forEach((kind, tally) -> all.add(new Note(kind, tally.count, text(kind, tally))));
    return all;
  }

  Notes copy() {
    Notes copy = new Notes();

    tallies.forEach(
        (kind, tally) -> {
          Tally same = new Tally();
          same.examples.addAll(tally.examples);
          same.advice.addAll(tally.advice);
          same.count = tally.count;
          same.more = tally.more;

          same.line = tally.line;
          copy.tallies.put(kind, same);
        });
    return copy;
  }

  private String text(Kind kind, Tally tally) {
    String line = (tally.count == 1 ? " (line " : " (the first at line ") + tally.line + ")";
    StringBuilder text = new StringBuilder(kind.template());

    for (int from = text.indexOf("|"); from >= 0; from = text.indexOf("|")) {
      int open = text.lastIndexOf("[", from);
      int close = text.indexOf("]", from);
      text.replace(
          open,
          close + 1,
          tally.count == 1 ? text.substring(open + 1, from) : text.substring(from + 1, close));
    }
    tally.advice.forEach(advice -> text.append("; ").append(advice));
    return text.toString()
        .replace("$count", Values.grouped(tally.count))
        .replace("$line", tally.line == 0 ? "" : line)
        .replace("$examples", String.join(", ", tally.examples) + (tally.more ? ", ..." : ""));
  }
}
