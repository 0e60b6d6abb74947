package io.holdfast.checker.vocabulary;

import io.holdfast.checker.history.Values;
import org.jspecify.annotations.Nullable;

/** The types of results, each of which includes those before it. */
public enum ResultType {
  /** No result, or a word such as {@code ok} or {@code timeout}. */
  STATUS,
  /** True or false, yes or no. */
  BOOLEAN,
  /** 1 or 0. */
  BIT,
  /** Anything else. */
  VALUE;

  /** The type of a result that is not empty. */
  public static ResultType of(@Nullable Object result) {
    if (!Values.isFlag(result)) {
      return VALUE;
    }
    return !Values.isWord(result) ? BIT : Values.answers(result) != null ? BOOLEAN : STATUS;
  }

  /** The type that includes both. */
  public ResultType and(ResultType other) {
    return compareTo(other) < 0 ? other : this;
  }
}
