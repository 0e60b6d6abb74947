package io.holdfast.checker.model;

import static io.holdfast.checker.history.LockValue.NONE;
import static io.holdfast.checker.history.LockValue.tokenOf;
import static io.holdfast.checker.model.KnownLock.fields;

import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import java.util.function.IntPredicate;

/**
 * How a {@code FencedLock} describes operations and states. It changes no verdict.
 *
 * @param showsTokens false if the recorder made the tokens up, to give the order of the grants
 * @param isClaim whether the operation with this id is a {@code keepAlive} that nobody sent, and
 *     only records that its client still relied on the lock
 */
public record LockWording(boolean showsTokens, IntPredicate isClaim) {
  static final LockWording AS_RECORDED = new LockWording(true, id -> false);

  String describe(Operation operation) {
    long input = showsTokens ? tokenOf(operation.input()) : NONE;
    if (isClaim.test(operation.id())) {
      return (operation.output() == null ? "reliance" : "client still relied")
          + " on the lock"
          + (input == NONE ? "" : " with token " + input)
          + (operation.outcome() == Outcome.OK ? "" : " ended");
    }
    String asked =
        operation.function()
            + (input == NONE || operation.function().contains("cquire")
                ? ""
                : " of token " + input);
    long output = tokenOf(operation.output());
    if (operation.outcome() != Outcome.OK || output == NONE) {
      return asked + Texts.ending(operation);
    }
    return switch (operation.function()) {
      case "read" -> {
        long owner = fields(operation.output()).owner();
        yield output == 0
            ? "read found the lock free"
            : "read found token " + output + (owner == NONE ? "" : " of process " + owner);
      }
      case "acquire", "tryAcquire" ->
          asked + (showsTokens ? " got token " + output : " got the lock");
      default -> asked;
    };
  }
}
