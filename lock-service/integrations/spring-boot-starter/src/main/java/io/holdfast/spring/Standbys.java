package io.holdfast.spring;

import io.holdfast.client.ClientClosedException;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.Ordered;

/**
 * Withdraws the ticks that wait for a period as soon as the application begins to stop. Spring
 * would otherwise wait for them as for running tasks. Safe for use by many threads.
 */
final class Standbys implements ApplicationListener<ContextClosedEvent>, Ordered {
  static final String BEAN = "holdfastStandbys";

  private final BeanFactory beans;
  private final Set<Runnable> withdrawals = ConcurrentHashMap.newKeySet();
  private volatile boolean stopping;

  Standbys(BeanFactory beans) {
    this.beans = beans;
  }

  boolean isStopping() {
    return stopping;
  }

  /** Whether a wait failed because of the shutdown, which the client may notice before Spring. */
  boolean isWithdrawal(Throwable failure) {
    if (failure instanceof ClientClosedException) {
      return stopping || isJvmStopping();
    }
    return stopping
        && (failure instanceof InterruptedException || failure instanceof CancellationException);
  }

  private static boolean isJvmStopping() {
    try {
      Runtime.getRuntime().removeShutdownHook(Thread.currentThread());
      return false;
    } catch (IllegalStateException shuttingDown) {
      return true;
    }
  }

  /** The withdrawal runs at once if the application is stopping, and may run twice. */
  void add(Runnable withdrawal) {
    withdrawals.add(withdrawal);
    if (stopping) {
      withdrawal.run();
    }
  }

  void remove(Runnable withdrawal) {
    withdrawals.remove(withdrawal);
  }

  @Override
  public void onApplicationEvent(ContextClosedEvent event) {
    // The events of child contexts arrive here too.
    if (event.getApplicationContext().getAutowireCapableBeanFactory().equals(beans)) {
      stopping = true;
      withdrawals.forEach(Runnable::run);
    }
  }

  @Override
  public boolean supportsAsyncExecution() {
    return false;
  }

  /** Other listeners may block, for instance until a load balancer has drained. */
  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE;
  }
}
