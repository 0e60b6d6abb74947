package io.holdfast.spring;

import io.holdfast.client.LeaseLostException;
import java.lang.System.Logger.Level;
import java.util.HashSet;
import java.util.Set;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Keeps a hold until the innermost transaction of the thread has ended. Not a record: Spring would
 * drop an equal one, which then never leaves the hold. Needs spring-tx.
 */
final class ThreadTransaction implements TransactionSynchronization {
  private static final System.Logger LOG = System.getLogger("io.holdfast.spring");

  private final Hold hold;

  /** A rollback to one of these does not undo the work. */
  private final Set<Object> laterSavepoints = new HashSet<>();

  private ThreadTransaction(Hold hold) {
    this.hold = hold;
  }

  static boolean isActive() {
    return TransactionSynchronizationManager.isSynchronizationActive()
        && TransactionSynchronizationManager.isActualTransactionActive();
  }

  /** Does nothing without a transaction. */
  static void enlist(Hold hold) {
    if (isActive() && hold.retain()) {
      TransactionSynchronizationManager.registerSynchronization(new ThreadTransaction(hold));
      TransactionHolds.ofThread().add(hold);
    }
  }

  @Override
  public void beforeCommit(boolean readOnly) {
    hold.requireValid();
  }

  @Override
  public void savepoint(Object savepoint) {
    laterSavepoints.add(savepoint);
  }

  @Override
  public void savepointRollback(Object savepoint) {
    if (!laterSavepoints.contains(savepoint)) {
      undone();
    }
  }

  /** Inside the guard it is the method's own transaction, and the call's outcome counts. */
  private void undone() {
    hold.undone();
    hold.progress().makeVoid();
    if (hold.isCalledBy(Thread.currentThread()) && !ThreadHolds.contains(hold)) {
      hold.rolledBack();
    }
  }

  @Override
  public void afterCompletion(int status) {
    if (status != STATUS_COMMITTED) {
      undone();
    }
    try {
      hold.leave();
    } catch (LeaseLostException lost) {
      if (status != STATUS_ROLLED_BACK) {
        LOG.log(Level.WARNING, "a transaction ended without its lock: " + lost.getMessage());
      }
    }
  }
}
