package io.holdfast.checker.input;

import io.holdfast.checker.history.HistoryBuilder;
import io.holdfast.checker.history.HistoryException;
import io.holdfast.checker.input.Note.Kind;
import io.holdfast.checker.input.format.Row;
import io.holdfast.checker.input.format.Rows;
import java.util.BitSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes a recording of the rows of one file. All formats share it, so that a field means the same
 * in each. The first row of a client decides whether rows are events or records of whole
 * operations.
 */
final class Assembler implements Rows {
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

    events = new Events(builder, recording, jepsen);
    records = new Records(builder, recording, byKey);
  }

  @Override
  public void oldLog() {
    recording.isOldLog = true;
  }

  /** Whether the line was found to hold no operation. */
  boolean isSkipped(int line) {
    return skipped.get(line);
  }

  @Override
  public void annotates(int line) {
    skipped.set(line);
  }

  @Override
  public void skipLine(int line) {
    skipped.set(line);
    recording.notes.add(Kind.OTHER_LINES, line);
  }

  @Override
  public void groupedTimes(int line) {
    recording.groupedTimesLine = line;
  }

  /** Notes that the file does not end with a line break. */
  void unterminated() {
    recording.notes.add(Kind.UNTERMINATED, 0);
  }

  @Override
  public InputException problem(int line, int column, String text) {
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

  @Override
  public void add(Row row) {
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
        builder.withoutEchoes();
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

  int groupedTimesLine() {
    return recording.groupedTimesLine;
  }
}
