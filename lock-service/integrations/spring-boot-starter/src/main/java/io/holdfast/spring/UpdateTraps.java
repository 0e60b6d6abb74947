package io.holdfast.spring;

import io.holdfast.client.AcquireListener;
import io.holdfast.client.HoldMode;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DestructionAwareBeanPostProcessor;
import org.springframework.core.PriorityOrdered;
import org.springframework.core.env.Environment;
import org.springframework.web.context.request.RequestContextHolder;

/**
 * Deals with the two ways to lose an update under a lock. A release before the commit is deferred.
 * A read before the acquire can be harmless, so it gets a warning: once for a guarded method, and
 * once for all direct uses of the client. It is refused if it comes from open-in-view that nobody
 * has chosen. Safe for use by many threads.
 */
final class UpdateTraps implements DestructionAwareBeanPostProcessor, PriorityOrdered {
  static final String BEAN = "holdfastUpdateTraps";

  private static final System.Logger LOG = System.getLogger("io.holdfast.spring");
  private static final boolean HIBERNATE =
      Ending.isPresent("org.springframework.orm.jpa.EntityManagerHolder")
          && Ending.isPresent("org.hibernate.Session");

  /** The configurations by which Spring Boot 4 and 3 turn open-in-view on. */
  private static final List<String> OPEN_IN_VIEW =
      List.of(
          "org.springframework.boot.jpa.autoconfigure.JpaBaseConfiguration$JpaWebConfiguration",
          "org.springframework.boot.autoconfigure.orm.jpa.JpaBaseConfiguration$JpaWebConfiguration");

  /** Set while a guard acquires. It has its own check, and keeps its locks until the commit. */
  private static final ThreadLocal<@Nullable Boolean> IN_GUARD = new ThreadLocal<>();

  /** A blocking acquire. */
  interface Acquire<T> {
    T run() throws InterruptedException;
  }

  /** Methods, and the listener for direct uses. */
  private final Set<Object> warned = ConcurrentHashMap.newKeySet();

  private final AcquireListener listener = new DirectAcquires();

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
    if (hasDefaultOpenInView() && JobSchedule.annotations(method).isEmpty()) {
      throw openInViewRefusal("@HoldfastLock on " + method);
    }
  }

  private boolean hasDefaultOpenInView() {
    return OPEN_IN_VIEW.stream().anyMatch(beans::containsBeanDefinition)
        && !environment.containsProperty("spring.jpa.open-in-view");
  }

  private static IllegalStateException openInViewRefusal(String lock) {
    return new IllegalStateException(
        lock
            + " can lose updates: Spring Boot turns open-in-view on by default, so JPA returns"
            + " the old state of an entity that the request has read before the lock. Add this"
            + " line to application.properties:\n\n    spring.jpa.open-in-view=false\n\nIf you"
            + " need lazy loading outside transactions, set it to true, and refresh entities"
            + " under the lock");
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
    if (GuardedMethod.TRANSACTIONS) {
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
    };
  }

  /** The application's own blocking calls of the client. */
  private final class DirectAcquires implements AcquireListener {
    @Override
    public Optional<Lease> reusable(String lock, Duration wait) {
      return IN_GUARD.get() != null
          ? Optional.empty()
          : TransactionHolds.ofThread().find(lock, wait).map(idle -> idle.part().lease());
    }

    /** Startup cannot see direct uses, and must admit applications whose requests take no lock. */
    @Override
    public void beforeAcquire(String lock, HoldMode mode) {
      if (HIBERNATE
          && mode == HoldMode.EXCLUSIVE
          && IN_GUARD.get() == null
          && hasDefaultOpenInView()
          && RequestContextHolder.getRequestAttributes() != null
          && !PersistenceContexts.withEntities().isEmpty()) {
        throw openInViewRefusal("acquiring lock '" + lock + "' after a read");
      }
    }

    @Override
    public void accept(Lease lease) {
      // The holders of a semaphore do not exclude each other, so it protects no update.
      if (IN_GUARD.get() != null
          || lease.mode() == HoldMode.SEMAPHORE
          || TransactionHolds.ofThread().lendTo(lease)) {
        return;
      }
      if (lease.period().isPresent()) {
        PeriodTransactions.enlist(lease);
      } else if (lease.mode() == HoldMode.EXCLUSIVE) {
        ThreadTransaction.enlist(lease);
      }
      if (!loadedContexts(this).isEmpty()) {
        warnOfStaleRead(this, "lock '" + lease.lock() + "'");
      }
    }
  }

  private List<Object> loadedContexts(Object subject) {
    return HIBERNATE && !warned.contains(subject) ? PersistenceContexts.withEntities() : List.of();
  }

  private void warnOfStaleRead(Object subject, String lock) {
    if (warned.add(subject)) {
      LOG.log(
          Level.WARNING,
          lock
              + " was acquired while the persistence context had entities. Reading one again returns"
              + " its old state, so an update of it can be lost. Lock before the transaction begins,"
              + " with spring.jpa.open-in-view=false. This is harmless if you refresh the entity under"
              + " the lock, or update only entities that are first read under it. See the tutorial"
              + " 'Protect an update'; this is logged once");
    }
  }
}
