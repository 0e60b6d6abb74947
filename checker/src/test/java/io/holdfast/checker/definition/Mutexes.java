package io.holdfast.checker.definition;

import static io.holdfast.checker.definition.Definition.isOk;
import static io.holdfast.checker.definition.Definition.isRefused;
import static io.holdfast.checker.definition.Definition.onlyIf;
import static io.holdfast.checker.definition.Definition.unknownFunction;

import java.util.List;

/** Locks without tokens. */
final class Mutexes {
  /** The holder, and how many releases make the lock free; it is free at 0. */
  record Hold(long process, int releases) {
    static final Hold FREE = new Hold(0, 0);

    boolean isFree() {
      return releases == 0;
    }

    boolean isOf(long other) {
      return !isFree() && process == other;
    }
  }

  private Mutexes() {}

  static Definition<Boolean> anybodys() {
    return new Definition<>(
        false,
        (held, operation) ->
            switch (operation.function()) {
              case "acquire", "tryAcquire" -> {
                if (isRefused(operation)) {
                  yield onlyIf(held || operation.function().equals("acquire"), held);
                }
                yield onlyIf(!held, true);
              }
              case "release" -> isRefused(operation) ? onlyIf(!held, false) : onlyIf(held, false);
              case "expire" -> isRefused(operation) ? List.of(held) : onlyIf(held, false);
              default -> throw unknownFunction(operation);
            });
  }

  static Definition<Hold> owned(boolean reentrant) {
    return new Definition<>(
        Hold.FREE,
        (hold, operation) -> {
          long process = operation.process();
          boolean own = hold.isOf(process);
          boolean mayTake = hold.isFree() || (reentrant && own);
          return switch (operation.function()) {
            case "acquire", "tryAcquire" -> {
              if (isRefused(operation)) {
                yield onlyIf(!mayTake || operation.function().equals("acquire"), hold);
              }
              yield onlyIf(mayTake, new Hold(process, hold.releases() + 1));
            }
            case "release" -> {
              if (isRefused(operation)) {
                yield onlyIf(!own, hold);
              }
              if (!own) {
                yield onlyIf(!isOk(operation), hold);
              }
              yield List.of(
                  hold.releases() == 1 ? Hold.FREE : new Hold(process, hold.releases() - 1));
            }
            case "expire" ->
                isRefused(operation)
                    ? List.of(hold)
                    : onlyIf(
                        !hold.isFree() && Definition.mayMean(operation, hold.process()), Hold.FREE);
            default -> throw unknownFunction(operation);
          };
        });
  }
}
