package io.holdfast.checker.input;

import io.holdfast.checker.history.Draft;
import io.holdfast.checker.history.History;
import io.holdfast.checker.history.HistoryBuilder;
import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.history.PlainValues;
import io.holdfast.checker.input.Note.Kind;
import java.util.BitSet;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Makes a history of the rows of one file. All formats share it, so that a field means the same in
 * each. The first row of a client decides whether rows are events or records of whole operations.
 */
final class Assembler {
  private enum Layout {
    UNDECIDED,
    EVENTS,
    RECORDS
  }

  private final String file;
  private final ReadOptions options;
  private final UnaryOperator<String> naming;
  private final Notes notes = new Notes();
  private final HistoryBuilder builder = new HistoryBuilder();
  private final Draft draft = builder.draft();
  private final LockValues lockValues = new LockValues(draft, notes, null);
  private final Events events;
  private final Records records;
  private final BitSet skipped = new BitSet();
  private Layout layout = Layout.UNDECIDED;
  private Rules rules;

  Assembler(
      String file,
      Format format,
      ReadOptions options,
      UnaryOperator<String> naming,
      Results results) {
    this.naming = naming;
    this.file = file;
    this.options = options;
    boolean jepsen =
        switch (format) {
          case JSON_LINES, CSV -> false;
          case EDN, KV_LOG, JEPSEN_LOG, JEPSEN_TEXT, JSON_ARRAY -> true;
        };
    rules = jepsen ? Rules.KNOSSOS : Rules.STRICT;
    Failures failures = new Failures(options.strict().orElse(false));
    if (options.strict().orElse(false)) {
      builder.checkNilInTransactions();
    }
    events = new Events(builder, notes, lockValues, failures, jepsen, naming);
    records =
        new Records(builder, notes, lockValues, new Outputs(notes), failures, naming, results);
  }

  /** Sets the rules that hold unless the options say otherwise. */
  void follow(Rules usual) {
    rules = usual;
  }

  /** The name under which an operation enters the history. */
  String function(String written) {
    return naming.apply(written);
  }

  /** Whether the line was found to hold no operation. */
  boolean isSkipped(int line) {
    return skipped.get(line);
  }

  /** Says that the line is a mark, whose text has no effect on the verdict. */
  void annotates(int line) {
    skipped.set(line);
  }

  void skipLine(int line) {
    skipped.set(line);
    notes.add(Kind.OTHER_LINES, line);
  }

  /** Notes that the file does not end with a line break. */
  void unterminated() {
    notes.add(Kind.UNTERMINATED, 0);
  }

  InputException problem(int line, int column, String text) {
    return new InputException(file, line, column, text);
  }

  void add(Row row) {
    try {
      if (layout == Layout.UNDECIDED && records.recognizes(row)) {
        layout = Layout.RECORDS;
        rules = Rules.STRICT;
      }
      if (layout == Layout.RECORDS) {
        records.add(row);
      } else {
        events.add(row);
        layout = draft.size() > 0 ? Layout.EVENTS : layout;
      }
    } catch (HistoryException e) {
      throw problem(row.line, row.column, String.valueOf(e.getMessage()));
    }
  }

  HistoryReader.Reading finish(Format format) {
    try {
      if (layout == Layout.RECORDS) {
        records.finish();
      }
      if (draft.size() == 0) {
        throw InputException.withoutOperations(
            file, "no operations; expected " + format.explanation() + " (" + format.title() + ")");
      }
      new IndependentKeys(draft, notes).apply(options.independent());
      lockValues.finish();
      review(options.strict().map(is -> is ? Rules.STRICT : Rules.KNOSSOS).orElse(rules));
    } catch (HistoryException e) {
      throw problem(e.line(), 0, String.valueOf(e.getMessage()));
    }
    History history = builder.build();
    if (history.isDisordered()) {
      notes.add(Kind.TIMES, 0, "timestamps sometimes run backwards; the order in the file is used");
    }
    return new HistoryReader.Reading(history, format, notes.all());
  }

  /** Dismisses what the rules do not judge, and notes what looks unintended. */
  private void review(Rules chosen) {
    List<String> keys = draft.keys();
    boolean someKeyless = keys.size() > 1 && keys.contains("");
    boolean effect = false;
    for (int id = 0; id < draft.size(); id++) {
      String function = draft.function(id);
      if (draft.outcome(id) == Outcome.OK) {
        effect = true;
        reviewSuccess(id, function, chosen);
      } else if (draft.outcome(id) == Outcome.FAIL && !chosen.judgesFailureOf(function)) {
        draft.dismiss(id);
      }
      if (someKeyless && draft.key(id).isEmpty()) {
        notes.add(Kind.MISSING_KEYS, draft.invokedLine(id));
      }
    }
    if (!effect) {
      notes.add(Kind.NO_EFFECT, 0);
    }
  }

  private void reviewSuccess(int id, String function, Rules chosen) {
    switch (function) {
      case "read" -> {
        if (!chosen.judgesNilReads() && draft.output(id) == null) {
          draft.dismiss(id);
          notes.add(Kind.NIL_READS, draft.returnedLine(id));
        }
      }
      case "write", "put" -> {
        if (draft.input(id) == null) {
          notes.add(Kind.MISSING_VALUES, draft.invokedLine(id));
        }
      }
      case "add", "remove", "contains" -> readTruth(id, "(?i)true|false");
      default -> {
        if (LockValues.FUNCTIONS.contains(function)) {
          readTruth(id, "(?i)true|yes|ok|success");
        }
      }
    }
  }

  /** Gives every model a boolean for one of these words, unless it repeats the input. */
  private void readTruth(int id, String words) {
    if (draft.output(id) instanceof String word
        && word.strip().matches(words)
        && !word.equals(draft.input(id))) {
      draft.setOutput(id, PlainValues.truth(word));
    }
  }
}
