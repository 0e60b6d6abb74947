package io.holdfast.spring;

import io.holdfast.client.LeaseLostException;
import org.springframework.transaction.reactive.TransactionContext;
import org.springframework.transaction.reactive.TransactionSynchronization;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import reactor.core.publisher.Mono;
import reactor.util.context.ContextView;

/**
 * Keeps a hold until the subscriber's transaction has ended. Not a record, as {@link
 * ThreadTransaction} explains. Needs spring-tx and Reactor.
 */
final class ReactiveTransaction implements TransactionSynchronization {
  private final Hold hold;

  private ReactiveTransaction(Hold hold) {
    this.hold = hold;
  }

  /** Does nothing without a transaction. */
  static void enlist(Hold hold, ContextView context) {
    context
        .<TransactionContext>getOrEmpty(TransactionContext.class)
        .ifPresent(
            transaction -> {
              synchronized (transaction) {
                var manager = new TransactionSynchronizationManager(transaction);
                if (manager.isSynchronizationActive()
                    && manager.isActualTransactionActive()
                    && hold.retain()) {
                  manager.registerSynchronization(new ReactiveTransaction(hold));
                  holds(context).add(hold);
                }
              }
            });
  }

  static TransactionHolds holds(ContextView context) {
    if (!context.hasKey(TransactionContext.class)) {
      return new TransactionHolds();
    }
    TransactionContext transaction = context.get(TransactionContext.class);
    synchronized (transaction) {
      return (TransactionHolds)
          transaction
              .getResources()
              .computeIfAbsent(TransactionHolds.class, key -> new TransactionHolds());
    }
  }

  @Override
  public Mono<Void> beforeCommit(boolean readOnly) {
    return Mono.fromRunnable(hold::requireValid);
  }

  @Override
  public Mono<Void> afterCompletion(int status) {
    if (status != STATUS_COMMITTED) {
      hold.progress().makeVoid();
    }
    // The method's own transaction ends before the call, whose outcome then counts.
    if (status != STATUS_COMMITTED && hold.isFinished()) {
      hold.rolledBack();
    }
    return Mono.fromFuture(hold::leaveAsync, true)
        .onErrorComplete(
            lost -> lost instanceof LeaseLostException && status == STATUS_ROLLED_BACK);
  }
}
