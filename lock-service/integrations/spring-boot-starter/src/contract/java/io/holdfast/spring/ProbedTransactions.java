package io.holdfast.spring;

import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.reactive.AbstractReactiveTransactionManager;
import org.springframework.transaction.reactive.GenericReactiveTransaction;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import reactor.core.publisher.Mono;

/** Spring's reactive transaction management over a resource that only reports its commits. */
public final class ProbedTransactions extends AbstractReactiveTransactionManager {
  private static final long serialVersionUID = 1L;

  private final transient Mono<Void> commit;

  public ProbedTransactions(Mono<Void> commit) {
    this.commit = commit;
  }

  @Override
  protected Object doGetTransaction(TransactionSynchronizationManager manager) {
    return manager.isActualTransactionActive();
  }

  @Override
  protected boolean isExistingTransaction(Object transaction) {
    return (Boolean) transaction;
  }

  @Override
  protected Mono<Void> doBegin(
      TransactionSynchronizationManager manager,
      Object transaction,
      TransactionDefinition definition) {
    return Mono.empty();
  }

  @Override
  protected Mono<Void> doCommit(
      TransactionSynchronizationManager manager, GenericReactiveTransaction status) {
    return commit;
  }

  @Override
  protected Mono<Void> doRollback(
      TransactionSynchronizationManager manager, GenericReactiveTransaction status) {
    return Mono.empty();
  }

  @Override
  protected Mono<Void> doSetRollbackOnly(
      TransactionSynchronizationManager manager, GenericReactiveTransaction status) {
    return Mono.empty();
  }
}
