package io.holdfast.spring;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;

/**
 * Follows the transactions of one manager. Spring itself shows only the innermost transaction of a
 * thread, and one manager may bind several resources to it. Needs spring-tx.
 */
final class OpenTransactions implements TransactionExecutionListener {
  /** The listener of each open transaction. Unset without one, so that it pins no class loader. */
  private static final ThreadLocal<@Nullable Map<TransactionExecution, OpenTransactions>>
      OF_THREAD = new ThreadLocal<>();

  private OpenTransactions() {}

  /**
   * Does nothing unless the bean manages the transactions of threads. A proxy's target is a bean of
   * its own, which may not exist yet outside its scope.
   */
  static void follow(Object bean) {
    if (bean instanceof PlatformTransactionManager
        && !AopUtils.isAopProxy(bean)
        && bean instanceof ConfigurableTransactionManager manager) {
      // A copy, because the application may have set an immutable collection.
      List<TransactionExecutionListener> listeners =
          new ArrayList<>(manager.getTransactionExecutionListeners());
      if (listeners.stream().noneMatch(OpenTransactions.class::isInstance)) {
        listeners.add(new OpenTransactions());
        manager.setTransactionExecutionListeners(listeners);
      }
    }
  }

  /** Whether the thread has transactions of more than one manager. */
  static boolean haveSeveralManagers() {
    Map<TransactionExecution, OpenTransactions> open = OF_THREAD.get();
    return open != null && open.values().stream().distinct().count() > 1;
  }

  @Override
  public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
    if (failure == null) {
      Map<TransactionExecution, OpenTransactions> open = OF_THREAD.get();
      if (open == null) {
        open = new HashMap<>(2);
        OF_THREAD.set(open);
      }
      open.put(transaction, this);
    }
  }

  @Override
  public void afterCommit(TransactionExecution transaction, @Nullable Throwable failure) {
    ended(transaction);
  }

  @Override
  public void afterRollback(TransactionExecution transaction, @Nullable Throwable failure) {
    ended(transaction);
  }

  private static void ended(TransactionExecution transaction) {
    Map<TransactionExecution, OpenTransactions> open = OF_THREAD.get();
    if (open != null) {
      // An earlier listener that throws hides the end of a transaction from this one.
      open.keySet().removeIf(it -> it == transaction || it.isCompleted());
      if (open.isEmpty()) {
        OF_THREAD.remove();
      }
    }
  }
}
