package io.holdfast.spring;

import java.util.ArrayList;
import java.util.List;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;

/**
 * Rolls back a transaction that would commit inside a guarded method whose lease is lost. Needs
 * spring-tx. Reactive transactions need no listener: the loss cancels their subscription.
 */
enum InnerTransactions implements TransactionExecutionListener {
  LISTENER;

  /** Does nothing unless the bean is a transaction manager for threads. */
  static void watch(Object bean) {
    if (bean instanceof PlatformTransactionManager
        && bean instanceof ConfigurableTransactionManager manager
        && !manager.getTransactionExecutionListeners().contains(LISTENER)) {
      // The application's collection may be immutable.
      List<TransactionExecutionListener> listeners =
          new ArrayList<>(manager.getTransactionExecutionListeners());
      listeners.add(LISTENER);
      manager.setTransactionExecutionListeners(listeners);
    }
  }

  /** The manager rolls back if this throws. */
  @Override
  public void beforeCommit(TransactionExecution transaction) {
    ThreadHolds.requireNoLoss();
  }
}
