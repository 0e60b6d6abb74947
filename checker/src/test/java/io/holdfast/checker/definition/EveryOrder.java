package io.holdfast.checker.definition;

import io.holdfast.checker.history.History;
import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** Tries every order of a small history. Shares nothing with the checker but the history. */
public final class EveryOrder<S> {
  /** What was tried in vain: the operations placed, as bits, and the state they led to. */
  private record Tried<S>(int placed, S state) {}

  private final Definition<S> definition;
  private final List<Operation> operations;
  private final IntPredicate doubtful;

  /** For each operation those that must come before it, as bits. */
  private final int[] before;

  private final int required;
  private final Set<Tried<S>> tried = new HashSet<>();

  private EveryOrder(Definition<S> definition, List<Operation> operations, IntPredicate doubtful) {
    this.definition = definition;
    this.operations = operations;
    this.doubtful = doubtful;
    before = new int[operations.size()];
    int must = 0;
    for (int i = 0; i < operations.size(); i++) {
      Operation operation = operations.get(i);
      if (!operation.isPending()) {
        must |= 1 << i;
        for (int j = 0; j < operations.size(); j++) {
          before[j] |= operation.returnedAt() < operations.get(j).invokedAt() ? 1 << i : 0;
        }
      }
    }
    required = must;
  }

  /** Whether some order fits the second definition of the model; a history of one key. */
  public static boolean exists(String model, History history) {
    return exists(model, history, id -> false);
  }

  /** The same, where it is doubtful whether these operations had an effect or saw anything. */
  public static boolean exists(String model, History history, IntPredicate doubtful) {
    List<Operation> operations = new ArrayList<>();
    long tokenMax = 0;
    for (Operation operation : history.operations()) {
      if (operation.outcome() != Outcome.NOT_DONE) {
        operations.add(operation);
        tokenMax =
            Math.max(tokenMax, Math.max(token(operation.input()), token(operation.output())));
      }
    }
    long untold =
        operations.stream()
            .filter(it -> it.function().endsWith("cquire") && it.outcome() != Outcome.FAIL)
            .filter(it -> token(it.output()) <= 0)
            .count();
    if (!model.equals("rw-lock")) {
      tokenMax += Math.max(0, untold - Definition.UNTOLD_GRANTS_MAX);
    }
    return exists(Definition.of(model, tokenMax), operations, doubtful);
  }

  private static <S> boolean exists(
      Definition<S> definition, List<Operation> operations, IntPredicate doubtful) {
    return new EveryOrder<>(definition, operations, doubtful).extend(definition.initial(), 0);
  }

  private static long token(@Nullable Object value) {
    return value instanceof LockValue lock ? lock.token() : 0;
  }

  private boolean extend(S state, int placed) {
    if ((required & ~placed) == 0) {
      return true;
    }
    for (int i = 0; i < before.length; i++) {
      if ((placed >> i & 1) == 0 && (before[i] & ~placed) == 0) {
        int more = placed | 1 << i;
        List<S> after = new ArrayList<>(definition.after().apply(state, operations.get(i)));
        if (doubtful.test(operations.get(i).id())) {
          after.add(state);
        }
        for (S next : after) {
          if (tried.add(new Tried<>(more, next)) && extend(next, more)) {
            return true;
          }
        }
      }
    }
    return false;
  }
}
