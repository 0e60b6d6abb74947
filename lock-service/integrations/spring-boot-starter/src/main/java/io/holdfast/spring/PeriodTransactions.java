package io.holdfast.spring;

import io.holdfast.client.HoldfastException;
import io.holdfast.client.JobRun.Outcome;
import io.holdfast.client.Lease;
import java.lang.System.Logger.Level;
import java.util.List;

/**
 * Records the outcome of a period that the application has acquired itself, once the thread's
 * active transactions that can write have ended. A success before a rollback would lose the period
 * for good. For the thread of those transactions. Needs spring-tx.
 */
final class PeriodTransactions extends UndoWatch {
  private static final System.Logger LOG = System.getLogger("io.holdfast.spring");

  private final Lease lease;
  private final Lease reporter;

  private int open;
  private boolean undone;

  private PeriodTransactions(Lease lease, int open) {
    this.lease = lease;
    this.reporter = lease.shareToReport();
    this.open = open;
  }

  static void enlist(Lease lease) {
    List<OpenTransactions.Active> writing = ThreadTransaction.writing(OpenTransactions.active());
    if (!writing.isEmpty()) {
      PeriodTransactions all = new PeriodTransactions(lease, writing.size());
      writing.forEach(transaction -> transaction.register().accept(all));
      all.reporter.scoped(Thread.currentThread());
    }
  }

  @Override
  void undone() {
    undone = true;
  }

  /** A period whose success cannot be recorded runs again, so its writes must not commit. */
  @Override
  public void beforeCommit(boolean readOnly) {
    if (lease.reportedOutcome().orElse(Outcome.SUCCEEDED) == Outcome.SUCCEEDED) {
      reporter.requireValid();
    }
  }

  @Override
  void ended(int status) {
    if (--open > 0) {
      return;
    }
    try {
      if (undone) {
        reporter.release();
      } else {
        reporter.succeed();
      }
    } catch (HoldfastException failure) {
      LOG.log(Level.WARNING, "after the transaction of a job: " + failure.getMessage());
    }
  }
}
