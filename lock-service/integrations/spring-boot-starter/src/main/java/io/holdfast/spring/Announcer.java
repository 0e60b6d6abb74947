package io.holdfast.spring;

import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ApplicationListener;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.event.SimpleApplicationEventMulticaster;
import org.springframework.context.support.AbstractApplicationContext;

/** Publishes events so that a listener that throws does not harm the others. */
record Announcer(ApplicationEventPublisher publisher) {
  private static final System.Logger LOG = System.getLogger("io.holdfast.spring");

  /**
   * @param current asked before each listener; false leaves it out
   * @return whether no listener has thrown
   */
  boolean publish(Object event, BooleanSupplier current) {
    AtomicBoolean succeeded = new AtomicBoolean(true);
    Executor logging =
        listener -> {
          try {
            listener.run();
          } catch (Throwable thrown) {
            succeeded.set(false);
            LOG.log(Level.WARNING, "a listener of " + event + " threw an exception", thrown);
          }
        };
    deliver(publisher, event, current, logging);
    return succeeded.get();
  }

  /** Spring's default multicaster stops at the first exception. One of the application is kept. */
  private static void deliver(
      ApplicationEventPublisher to, Object event, BooleanSupplier current, Executor logging) {
    if (!(to instanceof AbstractApplicationContext context)
        || context.containsBeanDefinition(
            AbstractApplicationContext.APPLICATION_EVENT_MULTICASTER_BEAN_NAME)) {
      logging.execute(() -> to.publishEvent(event));
      return;
    }
    SimpleApplicationEventMulticaster each =
        new SimpleApplicationEventMulticaster(context.getBeanFactory()) {
          @Override
          protected void invokeListener(ApplicationListener<?> listener, ApplicationEvent payload) {
            if (current.getAsBoolean()) {
              logging.execute(() -> super.invokeListener(listener, payload));
            }
          }
        };
    logging.execute(
        () -> {
          List.copyOf(context.getApplicationListeners()).forEach(each::addApplicationListener);
          for (String bean : context.getBeanNamesForType(ApplicationListener.class, true, false)) {
            each.addApplicationListenerBean(bean);
          }
          each.multicastEvent(new PayloadApplicationEvent<>(context, event));
        });
    ApplicationContext parent = context.getParent();
    if (parent != null) {
      deliver(parent, event, current, logging);
    }
  }
}
