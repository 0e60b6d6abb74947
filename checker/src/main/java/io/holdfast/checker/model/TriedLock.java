package io.holdfast.checker.model;

import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import io.holdfast.checker.vocabulary.BuiltIn;
import io.holdfast.checker.vocabulary.Returns;
import io.holdfast.checker.vocabulary.Vocabulary;
import org.jspecify.annotations.Nullable;

/**
 * A lock whose failed tries and releases tell its state; a failed {@code acquire} tells nothing.
 */
interface TriedLock<S> extends Model<S>, BuiltIn {
  Vocabulary WITHOUT_TOKENS =
      Vocabulary.NONE
          .with("acquire", Returns.GRANT)
          .with("tryAcquire", Returns.GRANT)
          .with("release", Returns.HOLD)
          .with("expire", Returns.NOTHING);

  @Override
  default Vocabulary vocabulary() {
    return WITHOUT_TOKENS;
  }

  @Override
  default boolean isReadOnly(Operation operation) {
    return operation.outcome() == Outcome.FAIL;
  }

  @Override
  default boolean isRelevant(Operation operation) {
    return operation.outcome() != Outcome.FAIL
        || !(operation.function().equals("acquire") || LockHindsight.isExpiry(operation));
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
      default -> Problems.unknownFunction(name(), vocabulary(), operation);
    };
  }
}
