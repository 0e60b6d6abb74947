package io.holdfast.checker.sweep;

import static io.holdfast.checker.history.LockValue.NONE;
import static io.holdfast.checker.history.LockValue.tokenOf;

import io.holdfast.checker.history.LockValue;
import io.holdfast.checker.history.Operation;
import io.holdfast.checker.history.Outcome;

/**
 * An operation of a lock, in terms that all lock models share.
 *
 * @param subject the process whose holds it is about; {@code NONE} if it may be about any
 * @param token the token of the hold that it is about, or {@code NONE}
 */
record Request(Operation operation, Role role, long subject, long token) {
  /** What an operation does or observes. */
  enum Role {
    GRANT,
    /** A release or an expiry. */
    END,
    /** Found the lock taken. */
    BUSY,
    /** Found its process without a hold. */
    NOT_HELD,
    /** Found a hold in force. */
    HELD,
    /** Found the lock free. */
    FREE
  }

  static Request of(LockKind kind, Operation operation) {
    boolean failed = operation.outcome() == Outcome.FAIL;
    long process = kind == LockKind.ANONYMOUS ? LockStates.ANONYMOUS : operation.process();
    long named = kind.holdToken(tokenOf(operation.input()));
    long told = kind.holdToken(tokenOf(operation.output()));
    return switch (operation.function()) {
      case "release" -> new Request(operation, failed ? Role.NOT_HELD : Role.END, process, named);
      case "keepAlive" ->
          new Request(operation, failed ? Role.NOT_HELD : Role.HELD, process, named);
      case "expire" -> {
        long owner =
            !kind.ordersTokens() && operation.input() instanceof LockValue it ? it.owner() : NONE;
        yield new Request(operation, Role.END, kind == LockKind.ANONYMOUS ? process : owner, named);
      }
      case "read" ->
          told == 0
              ? new Request(operation, Role.FREE, NONE, NONE)
              : new Request(
                  operation,
                  Role.HELD,
                  operation.output() instanceof LockValue it ? it.owner() : NONE,
                  told);
      default ->
          new Request(operation, failed ? Role.BUSY : Role.GRANT, process, failed ? NONE : told);
    };
  }

  boolean isReadOnly() {
    return role != Role.GRANT && role != Role.END;
  }

  /** False if the two are certainly about different holds or processes. */
  boolean mayShareHoldWith(Request other) {
    if (token != NONE && other.token != NONE) {
      return token == other.token;
    }
    return subject == NONE || other.subject == NONE || subject == other.subject;
  }

  boolean isShared() {
    return operation.input() instanceof LockValue lock && "shared".equals(lock.mode());
  }

  /** The permits that it takes or gives back, in a semaphore. */
  long permits() {
    if (operation.input() instanceof LockValue lock && lock.permits() != NONE) {
      return lock.permits();
    }
    return operation.input() instanceof Long number ? number : 1;
  }

  /** Whether it is an expiry that takes all permits of a holder. */
  boolean takesAll() {
    return operation.function().equals("expire")
        && !(operation.input() instanceof LockValue lock && lock.permits() != NONE);
  }
}
