package io.holdfast.spring;

import io.holdfast.client.HoldMode;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DestructionAwareBeanPostProcessor;
import org.springframework.core.PriorityOrdered;
import org.springframework.core.env.Environment;

/**
 * Warns of the two ways to lose an update under a lock: reading before the acquire, and releasing
 * before the commit. Each warning comes once for a guarded method, and once for all direct uses of
 * the client. It only observes, because either order can be harmless. Safe for use by many threads.
 */
final class UpdateTraps implements DestructionAwareBeanPostProcessor, PriorityOrdered {
  static final String BEAN = "holdfastUpdateTraps";

  private static final System.Logger LOG = System.getLogger("io.holdfast.spring");
  private static final boolean HIBERNATE =
      Ending.isPresent("org.springframework.orm.jpa.EntityManagerHolder")
          && Ending.isPresent("org.hibernate.Session");
  private static final boolean LISTENERS =
      Ending.isPresent("org.springframework.transaction.TransactionExecutionListener");

  /** The configurations by which Spring Boot 4 and 3 turn open-in-view on. */
  private static final List<String> OPEN_IN_VIEW =
      List.of(
          "org.springframework.boot.jpa.autoconfigure.JpaBaseConfiguration$JpaWebConfiguration",
          "org.springframework.boot.autoconfigure.orm.jpa.JpaBaseConfiguration$JpaWebConfiguration");

  /** Set while a guard acquires. It has its own check, and keeps its locks until the commit. */
  private static final ThreadLocal<@Nullable Boolean> IN_GUARD = new ThreadLocal<>();

  private enum Kind {
    STALE_READ,
    EARLY_RELEASE,
    SEVERAL_MANAGERS
  }

  /** A blocking acquire. */
  interface Acquire<T> {
    T run() throws InterruptedException;
  }

  /** Methods and kinds. */
  private final Set<Object> warned = ConcurrentHashMap.newKeySet();

  private final Consumer<Lease> listener = this::acquired;

  private final ConfigurableListableBeanFactory beans;
  private final Environment environment;

  UpdateTraps(ConfigurableListableBeanFactory beans, Environment environment) {
    this.beans = beans;
    this.environment = environment;
  }

  /**
   * @throws IllegalStateException if a web request may call the method with entities that it has
   *     read before, and the application has not chosen that
   */
  void refuseDefaultOpenInView(Method method) {
    if (!environment.containsProperty("spring.jpa.open-in-view")
        && OPEN_IN_VIEW.stream().anyMatch(beans::containsBeanDefinition)
        && JobSchedule.annotations(method).isEmpty()) {
      throw new IllegalStateException(
          "@HoldfastLock on "
              + method
              + " can lose updates: Spring Boot turns open-in-view on by default, so JPA returns"
              + " the old state of an entity that the request has read before the lock. Add this"
              + " line to application.properties:\n\n    spring.jpa.open-in-view=false\n\nIf you"
              + " need lazy loading outside transactions, set it to true, and refresh entities"
              + " under the lock");
    }
  }

  @Override
  public int getOrder() {
    return LOWEST_PRECEDENCE;
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String beanName) {
    if (GuardedMethod.TRANSACTIONS && bean instanceof HoldfastClient client) {
      client.addAcquireListener(listener);
    }
    if (LISTENERS) {
      OpenTransactions.follow(bean);
    }
    return bean;
  }

  @Override
  public boolean requiresDestruction(Object bean) {
    return bean instanceof HoldfastClient;
  }

  /** The client may outlive this application. */
  @Override
  public void postProcessBeforeDestruction(Object bean, String beanName) {
    if (bean instanceof HoldfastClient client) {
      client.removeAcquireListener(listener);
    }
  }

  static <T> T byGuard(Acquire<T> acquire) throws InterruptedException {
    IN_GUARD.set(true);
    try {
      return acquire.run();
    } finally {
      IN_GUARD.remove();
    }
  }

  /**
   * Notes what the calling thread has loaded before a guard acquires.
   *
   * @return the check for the start of the method, whose transaction may have a new context
   */
  Runnable beforeAcquire(Method method) {
    List<Object> before = loadedContexts(method);
    return () -> {
      if (!before.isEmpty() && !Collections.disjoint(before, loadedContexts(method))) {
        warnOfStaleRead(method, "@HoldfastLock on " + method + ": the lock");
      }
      if (hasSeveralManagers()) {
        warnOfSeveralManagers("@HoldfastLock on " + method + ": the lock");
      }
    };
  }

  private void acquired(Lease lease) {
    // The holders of a semaphore do not exclude each other, so it protects no update.
    if (IN_GUARD.get() != null || lease.mode() == HoldMode.SEMAPHORE) {
      return;
    }
    if (!loadedContexts(Kind.STALE_READ).isEmpty()) {
      warnOfStaleRead(Kind.STALE_READ, "lock '" + lease.lock() + "'");
    }
    if (hasSeveralManagers()) {
      warnOfSeveralManagers("lock '" + lease.lock() + "'");
    }
    if (!warned.contains(Kind.EARLY_RELEASE)) {
      EarlyRelease.watch(lease, () -> warnOfEarlyRelease(lease));
    }
  }

  private List<Object> loadedContexts(Object subject) {
    return HIBERNATE && !warned.contains(subject) ? PersistenceContexts.withEntities() : List.of();
  }

  private void warnOfStaleRead(Object subject, String lock) {
    warnOnce(
        subject,
        lock
            + " was acquired while the persistence context had entities. Reading one again returns"
            + " its old state, so an update of it can be lost. Lock before the transaction begins,"
            + " with spring.jpa.open-in-view=false. This is harmless if you refresh the entity under"
            + " the lock, or update only entities that are first read under it");
  }

  private boolean hasSeveralManagers() {
    return LISTENERS
        && !warned.contains(Kind.SEVERAL_MANAGERS)
        && OpenTransactions.haveSeveralManagers();
  }

  private void warnOfSeveralManagers(String lock) {
    warnOnce(
        Kind.SEVERAL_MANAGERS,
        lock
            + " is used in transactions of several transaction managers. The starter follows only"
            + " the innermost one, so the lock can be released before an outer one commits, and an"
            + " update can be lost. Lock before the outermost transaction begins");
  }

  private void warnOfEarlyRelease(Lease lease) {
    warnOnce(
        Kind.EARLY_RELEASE,
        "lock '"
            + lease.lock()
            + "' was released before its enclosing transaction ended. The next holder does not see"
            + " uncommitted changes, so an update can be lost. Begin and commit the transaction"
            + " under the lock, or use @HoldfastLock, which keeps the lock until the commit");
  }

  private void warnOnce(Object subject, String warning) {
    if (warned.add(subject)) {
      LOG.log(
          Level.WARNING, warning + ". See the tutorial 'Protect an update'; this is logged once");
    }
  }
}
