package io.holdfast.checker.meaning;

import java.util.Map;

/** What the form of a recording says about its values, besides the values themselves. */
public interface Source {
  /** Where the values come from. */
  enum Kind {
    /** A Java program passed them. */
    OBJECTS,
    /** A file has them with their types. */
    PARSED,
    /** They are the cells of a table, and so are texts too. */
    CELLS
  }

  /** Where the values come from. */
  Kind kind();

  /** Whether each operation was one row, rather than two events. */
  boolean hasRecords();

  /** Whether the operation's outcome was recorded apart from its result. */
  boolean statesOutcome(int id);

  /** Whether the operation's input is what a record has in its field {@code value}. */
  boolean hasValueAsInput(int id);

  /** The same of its output. */
  boolean hasValueAsOutput(int id);

  /** Whether the output of a read is its {@code value}, since its result only said "ok". */
  boolean hasValueForStatus(int id);

  /** By operation, the fields of a lock's value that were recorded beside the value. */
  Map<Integer, Map<String, Object>> lockFields();
}
