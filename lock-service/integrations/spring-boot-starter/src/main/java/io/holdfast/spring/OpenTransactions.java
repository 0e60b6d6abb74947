package io.holdfast.spring;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.ResourceTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionSynchronizationUtils;

/**
 * Follows the transactions of one manager. Spring itself shows only the innermost transaction of a
 * thread: it suspends the synchronizations of an outer one also if that belongs to another manager,
 * and so stays active. Needs spring-tx.
 */
final class OpenTransactions implements TransactionExecutionListener {
  /** The outermost is first. Unset without a transaction, so that it pins no class loader. */
  private static final ThreadLocal<@Nullable List<Open>> OF_THREAD = new ThreadLocal<>();

  private final Object manager;

  private OpenTransactions(Object manager) {
    this.manager = manager;
  }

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
        listeners.add(
            0, new OpenTransactions(bean)); // One that throws hides an event from the rest.
        manager.setTransactionExecutionListeners(listeners);
      }
    }
  }

  /** The thread's transactions that are not suspended, whatever their manager. */
  static List<Active> active() {
    List<Active> active = new ArrayList<>();
    if (TransactionSynchronizationManager.isSynchronizationActive()
        && TransactionSynchronizationManager.isActualTransactionActive()) {
      active.add(
          new Active(
              TransactionSynchronizationManager.isCurrentTransactionReadOnly(),
              TransactionSynchronizationManager::registerSynchronization));
    }
    active.addAll(hidden());
    return active;
  }

  /** The active transactions that Spring does not show. */
  static List<Active> hidden() {
    return open().stream()
        .filter(open -> !open.shown && open.isActive())
        .map(open -> new Active(open.execution.isReadOnly(), open.members::add))
        .toList();
  }

  /**
   * @param register adds a synchronization to the transaction
   */
  record Active(boolean readOnly, Consumer<TransactionSynchronization> register) {}

  private static List<Open> open() {
    return Objects.requireNonNullElse(OF_THREAD.get(), List.of());
  }

  @Override
  public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
    if (failure == null && !transaction.isNested()) {
      Open begun = new Open(transaction);
      OF_THREAD.set(Stream.concat(open().stream(), Stream.of(begun)).toList());
      if (begun.synchronizes) {
        TransactionSynchronizationManager.registerSynchronization(begun);
      }
    }
  }

  @Override
  public void beforeCommit(TransactionExecution transaction) {
    unsynchronized(transaction).ifPresent(it -> it.beforeCommit(transaction.isReadOnly()));
  }

  @Override
  public void afterCommit(TransactionExecution transaction, @Nullable Throwable failure) {
    int status = failure == null ? Open.STATUS_COMMITTED : Open.STATUS_UNKNOWN;
    unsynchronized(transaction).ifPresent(it -> it.afterCompletion(status));
  }

  @Override
  public void afterRollback(TransactionExecution transaction, @Nullable Throwable failure) {
    unsynchronized(transaction).ifPresent(it -> it.afterCompletion(Open.STATUS_ROLLED_BACK));
  }

  private static Optional<Open> unsynchronized(TransactionExecution transaction) {
    return open().stream()
        .filter(it -> !it.synchronizes && it.execution.equals(transaction))
        .findAny();
  }

  /** What the manager has bound to the thread for its present transaction, if it says so. */
  private @Nullable Object boundResource() {
    return manager instanceof ResourceTransactionManager resources
        ? TransactionSynchronizationManager.getResource(resources.getResourceFactory())
        : null;
  }

  /** A transaction, with the synchronizations that it got while Spring did not show it. */
  private final class Open implements TransactionSynchronization {
    private final TransactionExecution execution;
    private final Object owner = manager;
    private final @Nullable Object resource = boundResource();
    private final List<TransactionSynchronization> members = new ArrayList<>();

    /** False if its manager has synchronization disabled, as that of Kafka does. */
    private final boolean synchronizes;

    /** Whether Spring would register a synchronization with this transaction. */
    private boolean shown;

    Open(TransactionExecution execution) {
      this.execution = execution;
      this.synchronizes =
          execution instanceof DefaultTransactionStatus status && status.isNewSynchronization();
      this.shown = synchronizes;
    }

    /**
     * A manager unbinds the resource of a transaction that it suspends. Without a resource, what
     * counts is whether another manager is the reason that it is not shown.
     */
    boolean isActive() {
      if (resource != null) {
        return resource.equals(boundResource());
      }
      List<Open> inner = open().subList(open().indexOf(this) + 1, open().size());
      return inner.stream().noneMatch(it -> it.owner.equals(owner))
          && (!synchronizes || !inner.isEmpty());
    }

    @Override
    public void suspend() {
      shown = false;
    }

    @Override
    public void resume() {
      shown = true;
      members.forEach(TransactionSynchronizationManager::registerSynchronization);
      members.clear();
    }

    @Override
    public void beforeCommit(boolean readOnly) {
      members.forEach(it -> it.beforeCommit(readOnly));
    }

    @Override
    public void afterCompletion(int status) {
      List<Open> rest = open().stream().filter(it -> !it.equals(this)).toList();
      if (rest.isEmpty()) {
        OF_THREAD.remove();
      } else {
        OF_THREAD.set(rest);
      }
      TransactionSynchronizationUtils.invokeAfterCompletion(members, status);
    }
  }
}
