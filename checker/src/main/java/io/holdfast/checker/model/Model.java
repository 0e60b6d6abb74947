package io.holdfast.checker.model;

import io.holdfast.checker.history.ArrayView;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.history.PlainValues;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The sequential specification of an object: a pure value, safe for use by many threads.
 *
 * <p>A model needs {@link #name}, {@link #initial} and {@link #step}; the rest has defaults. States
 * must be immutable and have {@code equals} and {@code hashCode}; records do. Equal states must
 * behave alike, because the search keeps only one of them. A step that leads {@linkplain Step.ToAny
 * to one of several states} makes the model non-deterministic: the check then follows all of them
 * at once.
 *
 * <p>A model gets names, outcomes and values as they were recorded, and failed operations too, with
 * their {@linkplain Operation#error errors}. From a file, whole numbers are {@code Long} or {@code
 * BigInteger}, other numbers {@code BigDecimal}, and objects {@code Map}s.
 *
 * @param <S> type of the states
 */
public interface Model<S> {
  /**
   * A model of one object per key.
   *
   * @param step as {@link #step}; it must not modify the state that it is given
   */
  static <S> Model<S> of(S initial, BiFunction<S, Operation, Step<S>> step) {
    return of(initial, Set.of(), step);
  }

  /**
   * The same, with the names of the operations that {@linkplain #isReadOnly only read}, which can
   * make the search much shorter.
   */
  static <S> Model<S> of(S initial, Set<String> reads, BiFunction<S, Operation, Step<S>> step) {
    Objects.requireNonNull(step, "step");
    Set<String> readOnly = Set.copyOf(reads);
    return new Model<>() {
      @Override
      public String name() {
        return "custom";
      }

      @Override
      public S initial() {
        return initial;
      }

      @Override
      public Step<S> step(S state, Operation operation) {
        return Objects.requireNonNull(
            step.apply(state, operation), () -> "it returned no step for " + describe(operation));
      }

      @Override
      public boolean isReadOnly(Operation operation) {
        return readOnly.contains(operation.function());
      }

      /** Unlike a file's, a recorded result that equals the input is no mere repetition. */
      @Override
      public String describe(Operation operation) {
        Object output = operation.outcome() == Outcome.OK ? operation.output() : null;
        return Model.super.describe(operation)
            + (output != null && output.equals(operation.input())
                ? " returned " + PlainValues.shown(output)
                : "");
      }
    };
  }

  /** Its name, as on the command line. */
  String name();

  /** The state before the first operation. */
  S initial();

  /**
   * What the operation does in this state. For an operation of unknown outcome: what it does if it
   * takes effect; whether it does is not the model's concern.
   */
  Step<S> step(S state, Operation operation);

  /**
   * Whether the operation, as it was asked and answered, never changes the object, in any state.
   * Such an operation is placed as soon as it fits, and never tried elsewhere. It is not enough
   * that it did not change the state this time.
   */
  default boolean isReadOnly(Operation operation) {
    return false;
  }

  /**
   * Whether the operation has an effect or has observed anything. The check leaves out those that
   * have not, and never asks for those that were {@link Outcome#NOT_DONE}. By default all count,
   * including failures.
   */
  default boolean isRelevant(Operation operation) {
    return true;
  }

  /**
   * Whether the operation succeeded with a result that {@link #step} does not check. The history
   * then cannot be valid.
   */
  default boolean ignoresOutput(Operation operation) {
    return false;
  }

  /**
   * Whether the model gets values in {@linkplain PlainValues#of normal form}, in which {@code
   * List.of(1, 2)} equals the {@code [1, 2]} of a file. By default, only the built-in models do;
   * others get the objects that were recorded.
   */
  default boolean usesPlainValues() {
    return false;
  }

  /**
   * A value that is equal for operations that {@link #step} treats alike in every state, so that
   * the search can take one for another. By default no two operations are alike. Overriding this
   * only saves calls of {@code step}, and makes verdicts wrong if the value omits anything that
   * {@code step} reads.
   */
  default Object signature(Operation operation) {
    return operation;
  }

  /** Whether the operations of each key form a history of their own. */
  default boolean isPartitionedByKey() {
    return true;
  }

  /**
   * The problem with the operation's form, in the words "found ...; expected ..."; {@code null}
   * when nothing is. A history with such an operation is bad input, not an invalid history.
   */
  default @Nullable String problem(Operation operation) {
    return null;
  }

  /** The operation in words. */
  default String describe(Operation operation) {
    Object output = operation.outcome() == Outcome.OK ? operation.output() : null;
    return operation.function()
        + (operation.input() == null ? "" : " " + PlainValues.shown(operation.input()))
        + (output == null || output.equals(operation.input())
            ? ""
            : " returned " + PlainValues.shown(output))
        + Texts.ending(operation);
  }

  /** The state in words. */
  default String describeState(S state) {
    return ArrayView.of(state) == null ? Objects.toString(state) : PlainValues.shown(state);
  }

  /** Roughly how many bytes of heap the state takes, for the memory budget. */
  default long estimatedBytes(S state) {
    return 64;
  }
}
