package io.holdfast.checker.model;

import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import org.jspecify.annotations.Nullable;

/**
 * A lock whose failed tries and releases tell its state; a failed {@code acquire} tells nothing.
 */
interface TriedLock<S> extends Model<S> {
  @Override
  default boolean isReadOnly(Operation operation) {
    return operation.outcome() == Outcome.FAIL;
  }

  @Override
  default boolean isRelevant(Operation operation) {
    return operation.outcome() != Outcome.FAIL
        || !(operation.function().equals("acquire") || isExpiry(operation));
  }

  @Override
  default boolean ignoresOutput(Operation operation) {
    return Answers.saysMoreOfLock(operation)
        || (LockHindsight.isGrant(operation) && LockValue.tokenOf(operation.output()) > 0);
  }

  @Override
  default @Nullable String problem(Operation operation) {
    return switch (operation.function()) {
      case "acquire", "tryAcquire", "release" -> null;
      case "expire" ->
          operation.input() == null
                  || (operation.input() instanceof LockValue lock
                      && (lock.owner() != LockValue.NONE || lock.token() == LockValue.NONE))
              ? null
              : Problems.badInput(operation, "{\"owner\": process}, or no value for any holder");
      default ->
          Problems.unknownFunction(this, operation, "acquire, tryAcquire, release or expire");
    };
  }

  static boolean isExpiry(Operation operation) {
    return operation.function().equals("expire");
  }

  /** The process whose hold an {@code expire} ends; {@link LockValue#NONE} for any holder. */
  static long expired(Operation operation) {
    return operation.input() instanceof LockValue lock ? lock.owner() : LockValue.NONE;
  }
}
