package io.holdfast.spring;

import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.ForkJoinPool;
import java.util.function.BooleanSupplier;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ApplicationListener;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.event.SimpleApplicationEventMulticaster;
import org.springframework.context.support.AbstractApplicationContext;

/**
 * Publishes events so that a listener that throws or blocks harms neither others nor the client.
 */
record Announcer(ApplicationEventPublisher publisher) {
  private static final System.Logger LOG = System.getLogger("io.holdfast.spring");

  /**
   * @param current asked before each listener; false leaves it out
   */
  void publish(Object event, BooleanSupplier current) {
    try {
      // Lets the client's pool of callback threads replace this one meanwhile.
      ForkJoinPool.managedBlock(
          new ForkJoinPool.ManagedBlocker() {
            @Override
            public boolean block() {
              deliver(publisher, event, current);
              return true;
            }

            @Override
            public boolean isReleasable() {
              return false;
            }
          });
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      deliver(publisher, event, current);
    }
  }

  /** Spring's default multicaster stops at the first exception. One of the application is kept. */
  private static void deliver(ApplicationEventPublisher to, Object event, BooleanSupplier current) {
    if (!(to instanceof AbstractApplicationContext context)
        || context.containsBeanDefinition(
            AbstractApplicationContext.APPLICATION_EVENT_MULTICASTER_BEAN_NAME)) {
      logging(event, () -> to.publishEvent(event));
      return;
    }
    SimpleApplicationEventMulticaster each =
        new SimpleApplicationEventMulticaster(context.getBeanFactory()) {
          @Override
          protected void invokeListener(ApplicationListener<?> listener, ApplicationEvent payload) {
            if (current.getAsBoolean()) {
              logging(event, () -> super.invokeListener(listener, payload));
            }
          }
        };
    logging(
        event,
        () -> {
          List.copyOf(context.getApplicationListeners()).forEach(each::addApplicationListener);
          for (String bean : context.getBeanNamesForType(ApplicationListener.class, true, false)) {
            each.addApplicationListenerBean(bean);
          }
          each.multicastEvent(new PayloadApplicationEvent<>(context, event));
        });
    ApplicationContext parent = context.getParent();
    if (parent != null) {
      deliver(parent, event, current);
    }
  }

  private static void logging(Object event, Runnable listener) {
    try {
      listener.run();
    } catch (Throwable thrown) {
      LOG.log(Level.WARNING, "a listener of " + event + " threw an exception", thrown);
    }
  }
}
