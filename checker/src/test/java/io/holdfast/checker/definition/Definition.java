package io.holdfast.checker.definition;

import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * An object as a plain state machine.
 *
 * @param after all states in which an operation can leave the object when it takes effect and is
 *     answered as it was; none when the object could not have answered so. An operation of unknown
 *     outcome may have had any answer
 * @param <S> type of the states, comparable by equality
 */
public record Definition<S>(S initial, BiFunction<S, Operation, List<S>> after) {
  /** Tokens beyond those of a history, for grants without an answer, which may have had any. */
  static final int UNTOLD_GRANTS_MAX = 3;

  /** The definition of the model with this name, for histories with tokens up to the given one. */
  public static Definition<?> of(String model, long tokenMax) {
    long guessMax = tokenMax + UNTOLD_GRANTS_MAX;
    return switch (model) {
      case "register", "cas-register" -> Values.register();
      case "multi-register" -> Values.registers();
      case "unordered-queue" -> Values.bag();
      case "kv" -> Values.text();
      case "queue" -> Values.queue();
      case "set" -> Values.set();
      case "counter" -> Values.counter();
      case "mutex" -> Mutexes.anybodys();
      case "owner-mutex" -> Mutexes.owned(false);
      case "reentrant-mutex" -> Mutexes.owned(true);
      case "fenced-lock" -> new FencedLocks(false, false, false, guessMax).definition();
      case "dense-fenced-lock" -> new FencedLocks(true, false, false, guessMax).definition();
      case "reentrant-fenced-lock" -> new FencedLocks(false, true, false, guessMax).definition();
      case "leased-lock" -> new FencedLocks(false, false, true, guessMax).definition();
      case "rw-lock" -> new SharedLocks(tokenMax + 1).definition();
      case "semaphore" -> Semaphores.definition();
      default -> throw new IllegalArgumentException(model + " has no second definition");
    };
  }

  static boolean isOk(Operation operation) {
    return operation.outcome() == Outcome.OK;
  }

  static boolean isRefused(Operation operation) {
    return operation.outcome() == Outcome.FAIL;
  }

  static <S> List<S> onlyIf(boolean possible, S next) {
    return possible ? List.of(next) : List.of();
  }

  /** The token in a value; 0 when there is none. */
  static long token(@Nullable Object value) {
    return value instanceof LockValue lock && lock.token() != LockValue.NONE ? lock.token() : 0;
  }

  /** Whether an {@code expire} may mean the holds of this process. */
  static boolean mayMean(Operation expire, long process) {
    return !(expire.input() instanceof LockValue named)
        || named.owner() == LockValue.NONE
        || named.owner() == process;
  }

  static IllegalArgumentException unknownFunction(Operation operation) {
    return new IllegalArgumentException("not in the page: " + operation.function());
  }
}
