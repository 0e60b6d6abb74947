package io.holdfast.spring;

import io.holdfast.client.LeaseLostException;
import java.lang.System.Logger.Level;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Keeps a hold until the transaction of the thread has ended. Needs spring-tx. */
record ThreadTransaction(Hold hold) implements TransactionSynchronization {
  private static final System.Logger LOG = System.getLogger("io.holdfast.spring");

  /** Does nothing without a transaction. */
  static void enlist(Hold hold) {
    if (TransactionSynchronizationManager.isSynchronizationActive()
        && TransactionSynchronizationManager.isActualTransactionActive()
        && hold.retain()) {
      TransactionSynchronizationManager.registerSynchronization(new ThreadTransaction(hold));
      TransactionHolds.ofThread().add(hold);
    }
  }

  @Override
  public void beforeCommit(boolean readOnly) {
    hold.requireValid();
  }

  @Override
  public void afterCompletion(int status) {
    try {
      hold.leave();
    } catch (LeaseLostException lost) {
      if (status != STATUS_ROLLED_BACK) {
        LOG.log(Level.WARNING, "a transaction ended without its lock: " + lost.getMessage());
      }
    }
  }
}
