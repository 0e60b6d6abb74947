package io.holdfast.checker.sweep;

import static io.holdfast.checker.history.LockValue.NONE;

import io.holdfast.checker.history.History;
import io.holdfast.checker.model.FencedLock;
import io.holdfast.checker.model.LockRules;
import io.holdfast.checker.model.Model;
import io.holdfast.checker.model.Mutex;
import io.holdfast.checker.model.OwnerMutex;
import io.holdfast.checker.model.Semaphore;
import io.holdfast.checker.model.SharedLock;
import java.util.Optional;
import java.util.Set;

/** The lock models, by the rules that this package may rely on. */
enum LockKind {
  /** Any process may release, so all count as one. */
  ANONYMOUS,
  OWNED,
  SEMAPHORE,
  SHARED,
  FENCED,
  REENTRANT_FENCED,
  /** A hold may end without an operation. */
  LEASED;

  private static final Set<String> FUNCTIONS =
      Set.of("acquire", "tryAcquire", "release", "expire", "keepAlive", "read");

  /** Empty for another model, or if an operation does something else than take, end or observe. */
  static Optional<LockKind> of(Model<?> model, History history, int[] ids) {
    for (int id : ids) {
      if (!FUNCTIONS.contains(history.functions().get(history.functionId(id)))) {
        return Optional.empty();
      }
    }
    if (model instanceof FencedLock lock) {
      LockRules rules = lock.forcedOrder();
      return Optional.of(rules == null ? REENTRANT_FENCED : rules.leases() ? LEASED : FENCED);
    }
    if (model instanceof Mutex) {
      return Optional.of(ANONYMOUS);
    }
    if (model instanceof OwnerMutex) {
      return Optional.of(OWNED);
    }
    if (model instanceof Semaphore) {
      return Optional.of(SEMAPHORE);
    }
    return model instanceof SharedLock ? Optional.of(SHARED) : Optional.empty();
  }

  /** Whether a token identifies a hold, and each is greater than all before. */
  boolean ordersTokens() {
    return switch (this) {
      case ANONYMOUS, OWNED, SEMAPHORE -> false;
      case SHARED, FENCED, REENTRANT_FENCED, LEASED -> true;
    };
  }

  /** The token as far as it identifies a hold. */
  long holdToken(long token) {
    return ordersTokens() ? token : NONE;
  }
}
