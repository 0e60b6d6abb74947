package io.holdfast.checker.input;

import io.holdfast.checker.input.Note.Kind;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Counts what is ignored or assumed while one file is read, and puts it into words. */
final class Notes {
  private static final int EXAMPLES_MAX = 8;

  private final Map<Kind, Tally> tallies = new EnumMap<>(Kind.class);

  private static final class Tally {
    private final Set<String> examples = new LinkedHashSet<>();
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
    if (tally.examples.size() < EXAMPLES_MAX) {
      tally.examples.add(example);
    } else if (!tally.examples.contains(example)) {
      tally.more = true;
    }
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

  boolean has(Kind kind) {
    return tallies.containsKey(kind);
  }

  Notes copy() {
    Notes copy = new Notes();
    tallies.forEach(
        (kind, tally) -> {
          Tally same = new Tally();
          same.examples.addAll(tally.examples);
          same.count = tally.count;
          same.more = tally.more;
          same.line = tally.line;
          copy.tallies.put(kind, same);
        });
    return copy;
  }

  private String text(Kind kind, Tally tally) {
    String examples = String.join(", ", tally.examples) + (tally.more ? ", ..." : "");
    String first =
        tally.line == 0
            ? ""
            : (tally.count == 1 ? " (line " : " (the first at line ") + tally.line + ")";
    return switch (kind) {
      case NO_EFFECT ->
          "the history shows no operation that took effect, so the verdict says little about"
              + " the service"
              + (tallies.containsKey(Kind.ERRORS) ? "; check the error field" : "");
      case INDEPENDENT_KEYS ->
          "values are read as Jepsen's independent [key value] pairs; --no-independent reads them"
              + " as values of one object";
      case UNSPLIT_PAIRS ->
          "values that may be [key value] pairs are treated as values of one object; --independent"
              + " splits them by key";
      case NIL_READS ->
          counted(tally, "read of nil was", "reads of nil were")
              + " not checked, as in Knossos; with --strict, nil is a value like any other";
      case FAILURES ->
          counted(tally, "failure without an error was", "failures without an error were")
              + " not checked ("
              + examples
              + "); with --strict, a failure is an observation";
      case FAILURES_WITH_ERROR ->
          counted(tally, "failure with an error was", "failures with an error were")
              + " not checked"
              + first
              + ": "
              + examples
              + "; record a refusal by the service without an error";
      case REFUSALS ->
          counted(tally, "failure with an error was", "failures with an error were")
              + " not checked"
              + first
              + ": "
              + examples
              + "; with --strict, these errors are observations";
      case ERRORS ->
          counted(tally, "operation is", "operations are")
              + " of unknown outcome because of the error field"
              + first
              + ": "
              + examples
              + "; leave it empty if there was no error, or add an \"outcome\" field";
      case ASSUMED_OUTPUTS ->
          counted(tally, "outcome was", "outcomes were")
              + " taken from the output"
              + first
              + ": "
              + examples
              + "; --result OPERATION=MEANING overrides this";
      case UNREAD_OUTPUTS ->
          counted(tally, "result was", "results were")
              + " not checked"
              + first
              + ": "
              + examples
              + "; the operation counts as successful; for a built-in model, --result"
              + " OPERATION=MEANING states what its results mean";
      case UNTERMINATED ->
          "the last line has no line break; if the file was truncated, its last value may be"
              + " incomplete and the verdict wrong: remove that line";
      case FENCES -> "\"fence\" in a value is read as the fencing token";
      case MISPLACED_FIELDS ->
          "fields outside the value of a lock operation were not checked"
              + first
              + ": "
              + examples
              + "; they count only inside the value, input or output, as {\"token\": n}";
      case UNREAD_VALUES ->
          counted(tally, "value of a lock operation was", "values of lock operations were")
              + " not understood and not checked"
              + first
              + ": "
              + examples
              + "; expected fields such as {\"token\": n}; a bare number needs --model semaphore or"
              + " fenced-lock, and a bare shared or exclusive --model rw-lock";
      case POSSIBLE_TOKENS ->
          "a grant has a smaller number than an earlier one"
              + first
              + ": "
              + examples
              + "; if these are fencing tokens, write them as the value {\"token\": n}; if a number"
              + " means a refusal, record the operation as fail";
      case UNKNOWN_FIELDS -> "unknown fields were ignored: " + examples;
      case MARKS ->
          counted(tally, "event", "events")
              + " of "
              + examples
              + (tally.count == 1 ? " is an annotation" : " are annotations")
              + " and not checked";
      case OTHER_LINES ->
          counted(tally, "line without an operation was", "lines without an operation were")
              + " skipped"
              + first;
      case MISSING_KEYS ->
          counted(tally, "operation without a key is", "operations without a key are")
              + " treated as a separate object"
              + first;
      case MISSING_VALUES ->
          counted(tally, "write without a value is", "writes without a value are")
              + " treated as writing null"
              + first;
      case OK_WITH_ERROR ->
          counted(tally, "ok event with an error is", "ok events with an error are")
              + " treated as successful"
              + first;
      case FALSE_OUTCOMES ->
          counted(tally, "operation is", "operations are")
              + " treated as failed because of the answer"
              + first
              + ": "
              + examples
              + "; --result OPERATION=ignored treats such an answer as a success";
      case IGNORED_FAILURES ->
          counted(tally, "failure was", "failures were")
              + " not checked, because the model takes no observation from them"
              + first
              + ": "
              + examples
              + "; record an answer such as \"not found\" as ok, with the value that it stands for";
      case NIL_IN_TRANSACTIONS ->
          counted(tally, "transaction has", "transactions have")
              + " reads of nil that were not checked, as in Knossos"
              + first
              + "; with --strict, nil is a value like any other";
      case DOUBTFUL_RESULTS ->
          examples
              + first
              + ", which may be a status instead of a value; record the value that was read, or none"
              + " for an absent key, and the status as ok, fail or info in \"outcome\"";
      case CHECKED_RESULTS ->
          "results were checked, assuming that "
              + examples
              + "; --result OPERATION=MEANING overrides this";
      case CLIENT_TIES ->
          counted(tally, "operation starts", "operations start")
              + " at the time at which the same client's previous one returns"
              + first
              + ", and may be ordered before it; "
              + examples;
      case VALUES_OF_FAILURES ->
          counted(tally, "result of a failure was", "results of failures were")
              + " not checked"
              + first
              + ": "
              + examples
              + "; record such an operation as ok to have its result interpreted";
      case APPENDED_LISTS ->
          counted(tally, "list was", "lists were")
              + " appended as text"
              + first
              + "; kv does not concatenate lists, so record strings";
      case REENTRY, TIMES, INITIAL_VALUE -> examples;
    };
  }

  private static String counted(Tally tally, String one, String many) {
    return String.format(Locale.ROOT, "%,d %s", tally.count, tally.count == 1 ? one : many);
  }
}
