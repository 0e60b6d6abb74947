package io.holdfast.checker.vocabulary;

/** A model whose histories the checker interprets by the model's own declaration. */
public interface BuiltIn {
  /** Its operations, and what their results may mean. */
  Vocabulary vocabulary();
}
