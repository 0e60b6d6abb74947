package io.holdfast.spring;

import io.holdfast.client.Lease;
import io.holdfast.client.LeaseLostException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;

/**
 * Keeps a hold until one transaction of the thread has ended, and rolls that back if a lock is lost
 * before the commit, which could overwrite the next holder's update. Not a record: Spring would
 * drop an equal one, which then never leaves the hold. Needs spring-tx.
 */
final class ThreadTransaction extends UndoWatch {
  private static final System.Logger LOG = System.getLogger("io.holdfast.spring");

  private final Hold hold;

  /** Whether it is part of the hold's call, which a closing client stops and a rollback fails. */
  private final boolean isOfCall;

  private ThreadTransaction(Hold hold, boolean isOfCall) {
    this.hold = hold;
    this.isOfCall = isOfCall;
  }

  /** Keeps the hold of a guarded method until the thread's active transactions have ended. */
  static void enlist(Hold hold) {
    if (enlist(hold, OpenTransactions.active(), true)) {
      TransactionHolds.ofThread().add(hold);
    }
  }

  /**
   * Keeps the lock of a lease that the application has acquired itself, until the thread's active
   * transactions that can write have ended.
   */
  static void enlist(Lease lease) {
    List<OpenTransactions.Active> writing = writing(OpenTransactions.active());
    if (!writing.isEmpty()) {
      Hold hold = new Hold(List.of(new Hold.Part(lease.share(), Duration.ZERO)), false, it -> {});
      enlist(hold, writing, false);
      TransactionHolds kept = TransactionHolds.ofThread();
      kept.add(hold);
      hold.abandon(); // The transactions are its only users.
      kept.lendTo(lease);
      hold.beginWork(Thread.currentThread());
    }
  }

  /**
   * For a hold that is reused. The transaction that keeps it may lie inside one of another manager,
   * which was suspended when the hold was taken.
   */
  static void prolong(Hold hold) {
    enlist(hold, writing(OpenTransactions.hidden()), false);
  }

  static List<OpenTransactions.Active> writing(List<OpenTransactions.Active> all) {
    return all.stream().filter(it -> !it.readOnly()).toList();
  }

  private static boolean enlist(
      Hold hold, List<OpenTransactions.Active> transactions, boolean isOfCall) {
    for (OpenTransactions.Active transaction : transactions) {
      if (!hold.retain()) {
        return false;
      }
      transaction.register().accept(new ThreadTransaction(hold, isOfCall));
    }
    return !transactions.isEmpty();
  }

  @Override
  public void beforeCommit(boolean readOnly) {
    if (isOfCall) {
      hold.requireValid();
    } else {
      hold.leases().stream().filter(it -> !it.isReleased()).forEach(Lease::requireHeld);
    }
  }

  /** Inside the guard it is the method's own transaction, and the call's outcome counts. */
  @Override
  void undone() {
    if (!isOfCall) {
      return;
    }
    hold.undone();
    hold.progress().makeVoid();
    if (hold.isCalledBy(Thread.currentThread()) && !ThreadHolds.contains(hold)) {
      hold.rolledBack();
    }
  }

  @Override
  void ended(int status) {
    try {
      hold.leave();
    } catch (LeaseLostException lost) {
      if (status != STATUS_ROLLED_BACK) {
        LOG.log(Level.WARNING, "a transaction ended without its lock: " + lost.getMessage());
      }
    }
  }
}
