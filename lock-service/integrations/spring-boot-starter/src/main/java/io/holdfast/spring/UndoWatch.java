package io.holdfast.spring;

import java.util.HashSet;
import java.util.Set;
import org.springframework.transaction.support.TransactionSynchronization;

/** Learns whether a transaction undoes the work that follows its registration. Needs spring-tx. */
abstract class UndoWatch implements TransactionSynchronization {
  /** A rollback to one of these does not undo the work. */
  private final Set<Object> laterSavepoints = new HashSet<>();

  /** May be called several times. */
  abstract void undone();

  /** Follows {@link #undone} unless the transaction has committed. */
  abstract void ended(int status);

  @Override
  public final void savepoint(Object savepoint) {
    laterSavepoints.add(savepoint);
  }

  @Override
  public final void savepointRollback(Object savepoint) {
    if (!laterSavepoints.contains(savepoint)) {
      undone();
    }
  }

  @Override
  public final void afterCompletion(int status) {
    if (status != STATUS_COMMITTED) {
      undone();
    }
    ended(status);
  }
}
