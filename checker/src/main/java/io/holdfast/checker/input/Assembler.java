package io.holdfast.checker.input;

import io.holdfast.checker.history.HistoryBuilder;
import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.input.Note.Kind;
import java.util.BitSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes a recording of the rows of one file. All formats share it, so that a field means the same
 * in each. The first row of a client decides whether rows are events or records of whole
 * operations.
 */
final class Assembler {
  private final String file;
  private final Format format;
  private final Recording recording;
  private final HistoryBuilder builder = new HistoryBuilder();
  private final Events events;
  private final Records records;
  private final BitSet skipped = new BitSet();
  private boolean decided;
  private @Nullable Consumer<Row> diverted;

  /**
   * Makes it for one file.
   *
   * @param byKey whether only operations of the same key are compared with each other
   */
  Assembler(String file, Format format, ReadOptions options, boolean byKey) {
    this.file = file;
    this.format = format;
    recording = new Recording(format, options);
    boolean jepsen =
        switch (format) {
          case JSON_LINES, CSV -> false;
          case EDN, KV_LOG, JEPSEN_LOG, JEPSEN_TEXT, JSON_ARRAY -> true;
        };
    follow(jepsen ? Rules.KNOSSOS : Rules.STRICT);
    if (options.strict().orElse(false)) {
      builder.checkNilInTransactions();
    }
    events = new Events(builder, recording, jepsen);
    records = new Records(builder, recording, byKey);
  }

  /** Sets the rules that hold unless the options say otherwise. */
  void follow(Rules usual) {
    recording.rules =
        recording.options.strict().map(is -> is ? Rules.STRICT : Rules.KNOSSOS).orElse(usual);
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
    recording.notes.add(Kind.OTHER_LINES, line);
  }

  /** Notes that every dot in a time may be a thousands separator. */
  void groupedTimes(int line) {
    recording.notes.add(Kind.GROUPED_TIMES, line);
  }

  /** Notes that the file does not end with a line break. */
  void unterminated() {
    recording.notes.add(Kind.UNTERMINATED, 0);
  }

  InputException problem(int line, int column, String text) {
    return new InputException(file, line, column, text);
  }

  /** Passes rows on instead of adding them, for a file that is only a part of a history. */
  void divertTo(Consumer<Row> collector) {
    diverted = collector;
  }

  /** Whether the row is a record of a whole operation, rather than an event. */
  boolean isRecord(Row row) {
    return records.recognizes(row);
  }

  Format format() {
    return format;
  }

  Notes notes() {
    return recording.notes;
  }

  void add(Row row) {
    if (diverted != null) {
      diverted.accept(row);
      return;
    }
    try {
      addOrThrow(row);
    } catch (HistoryException e) {
      throw problem(row.line, row.column, String.valueOf(e.getMessage()));
    }
  }

  /** Adds the row, or throws a {@link HistoryException} with its line. */
  void addOrThrow(Row row) {
    try {
      if (!decided && records.recognizes(row)) {
        recording.records = true;
        follow(Rules.STRICT);
      }
      if (recording.records) {
        records.add(row);
      } else {
        events.add(row);
      }
      decided = decided || recording.records || builder.draft().size() > 0;
    } catch (HistoryException e) {
      throw new HistoryException(String.valueOf(e.getMessage()), row.line);
    }
  }

  Recording finish() {
    if (recording.records) {
      records.finish();
    }
    recording.history = builder.build();
    if (recording.history.size() == 0) {
      throw InputException.withoutOperations(
          file, "no operations; expected " + format.explanation() + " (" + format.title() + ")");
    }
    if (recording.history.isDisordered()) {
      recording.notes.add(
          Kind.TIMES, 0, "timestamps sometimes run backwards; the order in the file is used");
    }
    return recording;
  }
}
