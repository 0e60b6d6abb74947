package io.holdfast.checker.input;

import java.util.Optional;

/**
 * How to read a history. What is left empty is recognized from the file.
 *
 * @param format the format
 * @param independent whether values are Jepsen's {@code [key value]} pairs
 * @param strict whether reads of nil and failures without an error are judged; by default they are
 *     in all formats but Jepsen's
 */
public record ReadOptions(
    Optional<Format> format, Optional<Boolean> independent, Optional<Boolean> strict) {
  /** Recognizes everything from the file. */
  public static ReadOptions defaults() {
    return new ReadOptions(Optional.empty(), Optional.empty(), Optional.empty());
  }
}
