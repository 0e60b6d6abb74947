package io.holdfast.checker.definition;

import static io.holdfast.checker.definition.Definition.isOk;
import static io.holdfast.checker.definition.Definition.isRefused;
import static io.holdfast.checker.definition.Definition.onlyIf;
import static io.holdfast.checker.definition.Definition.token;
import static io.holdfast.checker.definition.Definition.unknownFunction;

import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Operation;
import java.util.ArrayList;
import java.util.List;

/** Locks with many shared holds or one exclusive one, each with a token of its own. */
record SharedLocks(long tokenMax) {
  /** One hold. */
  record Hold(long token, long process, boolean shared) {}

  /** All holds, in the order of their tokens, and the greatest token so far. */
  record Lock(long last, List<Hold> holds) {
    Lock without(Hold hold) {
      return new Lock(last, holds.stream().filter(other -> !other.equals(hold)).toList());
    }

    Lock with(Hold hold) {
      List<Hold> more = new ArrayList<>(holds);
      more.add(hold);
      return new Lock(hold.token(), List.copyOf(more));
    }
  }

  Definition<Lock> definition() {
    return new Definition<>(new Lock(0, List.of()), this::after);
  }

  private List<Lock> after(Lock lock, Operation operation) {
    long named = token(operation.input());
    List<Hold> meant =
        lock.holds().stream().filter(it -> named == 0 || named == it.token()).toList();
    List<Hold> own = meant.stream().filter(it -> it.process() == operation.process()).toList();
    return switch (operation.function()) {
      case "acquire", "tryAcquire" -> acquire(lock, operation);
      case "release" -> end(lock, operation, own, isRefused(operation) && !own.isEmpty());
      case "expire" -> end(lock, operation, meant, false);
      case "keepAlive" -> onlyIf(!own.isEmpty() ? !isRefused(operation) : !isOk(operation), lock);
      case "read" -> onlyIf(!isOk(operation) || isTrue(lock, operation), lock);
      default -> throw unknownFunction(operation);
    };
  }

  /** One of the holds ends; none does when the operation was refused, or when there is none. */
  private static List<Lock> end(
      Lock lock, Operation operation, List<Hold> holds, boolean contradicts) {
    if (isRefused(operation) || holds.isEmpty()) {
      return onlyIf(!contradicts && !isOk(operation), lock);
    }
    return holds.stream().map(lock::without).toList();
  }

  private List<Lock> acquire(Lock lock, Operation operation) {
    if (isRefused(operation)) {
      boolean taken = !lock.holds().isEmpty();
      return onlyIf(taken || operation.function().equals("acquire"), lock);
    }
    boolean shared = operation.input() instanceof LockValue asked && "shared".equals(asked.mode());
    long told = token(operation.output());
    if (lock.holds().contains(new Hold(told, operation.process(), shared))) {
      return List.of(lock);
    }
    boolean fits = lock.holds().stream().allMatch(other -> shared && other.shared());
    List<Lock> after = new ArrayList<>();
    // Beyond the tokens of the history, one is as good as another.
    long most = Math.max(tokenMax, lock.last() + 1);
    for (long token = lock.last() + 1; fits && token <= most; token++) {
      if (told == 0 || told == token) {
        after.add(lock.with(new Hold(token, operation.process(), shared)));
      }
    }
    return after;
  }

  private static boolean isTrue(Lock lock, Operation operation) {
    long told = token(operation.output());
    if (told == 0) {
      return lock.holds().isEmpty();
    }
    long owner = ((LockValue) operation.output()).owner();
    return lock.holds().stream()
        .filter(hold -> hold.token() == told)
        .anyMatch(hold -> owner == LockValue.NONE || owner == hold.process());
  }
}
