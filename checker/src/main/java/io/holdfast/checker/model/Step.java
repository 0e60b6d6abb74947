package io.holdfast.checker.model;

import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.verdict.Violation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The answer of a model about one operation in one state.
 *
 * @param <S> type of the states
 */
public sealed interface Step<S> {
  /**
   * The operation fits and leads to this state.
   *
   * @param state the state after it
   */
  record To<S>(S state) implements Step<S> {}

  /**
   * The operation fits and leads to one of these states; later operations show which.
   *
   * @param states the possible states after it; with none, the operation does not fit
   */
  record ToAny<S>(List<S> states) implements Step<S> {
    /** Keeps its own copy of the list. */
    public ToAny {
      states = Collections.unmodifiableList(new ArrayList<>(states)); // A state may be null.
    }
  }

  /**
   * The operation does not fit.
   *
   * @param violation the name of what would be wrong
   * @param explanation makes the reason on demand, because a search meets a million refusals and
   *     needs one reason
   */
  record Refused<S>(Violation violation, Supplier<String> explanation) implements Step<S> {
    /** The reason in words, to follow "because". */
    public String reason() {
      return explanation.get();
    }
  }

  /** The operation leads to this state. */
  static <S> Step<S> to(S state) {
    return new To<>(state);
  }

  /**
   * The operation leads to the state {@code next} if it returned the expected output or its outcome
   * is unknown. Otherwise it does not fit. Arrays are compared by content, all else by {@code
   * equals}.
   */
  static <S> Step<S> expect(Operation operation, @Nullable Object expected, S next) {
    Object output = operation.output();
    if (operation.outcome() == Outcome.FAIL) {
      return refused(() -> "it must succeed");
    }
    return operation.isPending() || Objects.deepEquals(expected, output)
        ? to(next)
        : refused(() -> "it must return " + Texts.contrasted(expected, output));
  }

  /** The operation leads to one of these states. */
  static <S> Step<S> toAny(List<S> states) {
    return new ToAny<>(states);
  }

  /** The operation does not fit, for a reason in the model's own words. */
  static <S> Step<S> refused(Supplier<String> explanation) {
    return refused(Violation.NOT_LINEARIZABLE, explanation);
  }

  /** The operation does not fit. */
  static <S> Step<S> refused(Violation violation, Supplier<String> explanation) {
    return new Refused<>(violation, explanation);
  }
}
