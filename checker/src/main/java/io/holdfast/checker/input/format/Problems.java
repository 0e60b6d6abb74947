package io.holdfast.checker.input.format;

/** Makes the exception for a place in a file. */
public interface Problems {
  /** A line or column of 0 is unknown. */
  RuntimeException at(int line, int column, String text);
}
