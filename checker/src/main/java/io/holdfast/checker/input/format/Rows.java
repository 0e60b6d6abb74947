package io.holdfast.checker.input.format;

/** Receives the rows of one file from its parser. */
public interface Rows {
  /** Takes the next row, which the parser reuses afterwards. */
  void add(Row row);

  /** The exception for a place in the file; a line or column of 0 is unknown. */
  RuntimeException problem(int line, int column, String text);

  /** The line holds no operation. */
  void skipLine(int line);

  /** The line is a mark, whose text has no effect on the verdict. */
  void annotates(int line);

  /** Every dot in a time may be a thousands separator, as in this line. */
  void groupedTimes(int line);

  /** The file is a log of Jepsen from before 2016, as in Porcupine's tests. */
  void oldLog();
}
