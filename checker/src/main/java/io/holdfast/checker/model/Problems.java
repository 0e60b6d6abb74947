package io.holdfast.checker.model;

import static io.holdfast.checker.history.PlainValues.shown;

import io.holdfast.checker.history.Operation;
import io.holdfast.checker.vocabulary.Meaning;
import io.holdfast.checker.vocabulary.Observed;
import io.holdfast.checker.vocabulary.Vocabulary;

/** Sentences about operations that a model does not understand, shared by several models. */
final class Problems {
  private Problems() {}

  static String unknownFunction(String model, Vocabulary vocabulary, Operation operation) {
    return "unknown operation \"%s\" for model %s; expected %s"
        .formatted(operation.function(), model, vocabulary.listed());
  }

  static String badInput(Operation operation, String expected) {
    return "%s is invoked with value %s; expected %s"
        .formatted(operation.function(), shown(operation.input()), expected);
  }

  static String badOutput(Operation operation, String expected) {
    return "%s completes with value %s; expected %s"
        .formatted(operation.function(), shown(operation.output()), expected);
  }

  /** The same as {@link #ending}, after a result that the model checks. */
  static String result(Operation operation) {
    return operation.output() instanceof Observed result && result.meaning() != Meaning.IGNORED
        ? " returned " + result
        : ending(operation);
  }

  /** The end of an operation's description if it did not simply succeed. */
  static String ending(Operation operation) {
    return switch (operation.outcome()) {
      case OK -> "";
      case FAIL -> " was refused";
      case NOT_DONE -> " had no effect";
      case UNKNOWN -> " of unknown outcome";
    };
  }
}
