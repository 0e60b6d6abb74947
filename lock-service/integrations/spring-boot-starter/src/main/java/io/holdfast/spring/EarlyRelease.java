package io.holdfast.spring;

import io.holdfast.client.Lease;
import java.util.concurrent.Semaphore;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Notices a lock that is released before the innermost transaction of its acquire ends. Needs
 * spring-tx.
 */
final class EarlyRelease implements TransactionSynchronization {
  /** Bounds the memory of transactions that take many locks. A sample suffices for one warning. */
  private static final int WATCHES_MAX = 4_096;

  private static final Semaphore WATCHES = new Semaphore(WATCHES_MAX);

  private final Lease lease;
  private final Runnable report;

  private EarlyRelease(Lease lease, Runnable report) {
    this.lease = lease;
    this.report = report;
  }

  /** Does nothing unless the thread has a transaction that can write. */
  static void watch(Lease lease, Runnable report) {
    if (ThreadTransaction.isActive()
        && !TransactionSynchronizationManager.isCurrentTransactionReadOnly()
        && WATCHES.tryAcquire()) {
      TransactionSynchronizationManager.registerSynchronization(new EarlyRelease(lease, report));
    }
  }

  @Override
  public void beforeCompletion() {
    if (lease.hasFreedLock()) {
      report.run();
    }
  }

  @Override
  public void afterCompletion(int status) {
    WATCHES.release();
  }
}
