package io.holdfast.checker.model;

import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.verdict.Violation;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A lock that knows its holders. Their later operations tell of grants that had no answer. */
interface KnownLock<S> extends Hindsight<S> {
  @Override
  default List<Operation> withoutNames(List<Operation> operations) {
    return LockHindsight.withoutNames(operations);
  }

  /** By the tokens that they name. */
  @Override
  default List<Operation> informed(List<Operation> operations, IntPredicate certain) {
    return LockHindsight.withTokens(operations, certain);
  }

  /** The step to one of the states that unknown tokens leave possible, or a refusal if none is. */
  static <S> Step<S> toAnyOf(List<S> states, Violation violation, Supplier<String> explanation) {
    if (states.isEmpty()) {
      return Step.refused(violation, explanation);
    }
    return states.size() == 1 ? Step.to(states.get(0)) : Step.toAny(states);
  }

  /** The fields of a value; all are absent if it is no lock's. */
  static LockValue fields(@Nullable Object value) {
    return value instanceof LockValue lock ? lock : LockValue.token(LockValue.NONE);
  }
}
