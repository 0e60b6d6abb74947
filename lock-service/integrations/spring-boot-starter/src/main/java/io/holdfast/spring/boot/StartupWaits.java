package io.holdfast.spring.boot;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextRefreshedEvent;

/**
 * Ends Holdfast's waits at startup when the JVM shuts down: for the cluster, for a peer's response,
 * for a migration's lock. Spring's shutdown hook waits until the context has started or failed.
 * Other startup code is not interrupted.
 */
final class StartupWaits
    implements BeanFactoryPostProcessor,
        ApplicationListener<ContextRefreshedEvent>,
        DisposableBean {
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final Thread starter = Thread.currentThread();
  private final Thread hook = new Thread(this::watch, "holdfast-startup-hook");
  private volatile @Nullable ConfigurableListableBeanFactory ownBeans;
  private volatile boolean over;

  /** Runs before any other bean is created. */
  @Override
  public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
    ownBeans = beans;
    try {
      Runtime.getRuntime().addShutdownHook(hook);
    } catch (IllegalStateException shuttingDown) {
      watch();
    }
  }

  Thread hook() {
    return hook;
  }

  /** On a thread of its own, because the JVM waits for its hooks. */
  private void watch() {
    Thread watcher = new Thread(this::interruptTheNextWait, "holdfast-startup-watch");
    watcher.setDaemon(true);
    watcher.start();
  }

  private void interruptTheNextWait() {
    while (!over) {
      if (waitsInHoldfast()) {
        starter.interrupt();
        return;
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  private boolean waitsInHoldfast() {
    Thread.State state = starter.getState();
    return (state == Thread.State.WAITING || state == Thread.State.TIMED_WAITING)
        && Arrays.stream(starter.getStackTrace())
            .filter(frame -> !"java.base".equals(frame.getModuleName()))
            .limit(1)
            .anyMatch(frame -> frame.getClassName().startsWith("io.holdfast."));
  }

  @Override
  public void onApplicationEvent(ContextRefreshedEvent event) {
    // The events of child contexts arrive here too.
    if (event.getApplicationContext().getAutowireCapableBeanFactory() == ownBeans) {
      destroy();
    }
  }

  @Override
  public void destroy() {
    over = true;
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException shuttingDown) {
      // The hook has run, and its watcher ends now.
    }
  }
}
