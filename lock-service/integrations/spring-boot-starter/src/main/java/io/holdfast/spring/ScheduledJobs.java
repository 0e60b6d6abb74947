package io.holdfast.spring;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;

/**
 * Connects the methods with {@link HoldfastLock#oncePerPeriod} to Spring's scheduler. A {@link
 * StampedTask} puts each tick on its thread, and a {@link TickCarrier} takes it from there to the
 * guard. Until there is such a method, the scheduler is left alone.
 *
 * <p>It is not {@code Ordered}, so it sees a bean after the post-processors that add advice.
 */
final class ScheduledJobs implements BeanPostProcessor, SmartInitializingSingleton {
  static final String BEAN = "holdfastScheduledJobs";

  private final ConfigurableBeanFactory beans;
  private final Map<Method, JobSchedule> jobs = new ConcurrentHashMap<>();
  private final List<ScheduledTaskRegistrar> registrars = new ArrayList<>();

  ScheduledJobs(ConfigurableBeanFactory beans) {
    this.beans = beans;
  }

  /**
   * @throws IllegalStateException if the method's schedule has no periods
   */
  void add(Method method) {
    EmbeddedValueResolver values = new EmbeddedValueResolver(beans);
    jobs.putIfAbsent(
        method,
        new JobSchedule(
            method, text -> Objects.requireNonNullElse(values.resolveStringValue(text), "")));
    stampTicks();
  }

  /**
   * Any other configurer may set a scheduler, so this one must be the last. No order is lower than
   * none, but among equals a registered singleton follows all bean definitions.
   */
  @Override
  public void afterSingletonsInstantiated() {
    beans.registerSingleton("holdfastSchedulingConfigurer", (SchedulingConfigurer) this::configure);
  }

  private synchronized void configure(ScheduledTaskRegistrar registrar) {
    registrars.add(registrar);
    stampTicks();
  }

  private synchronized void stampTicks() {
    for (ScheduledTaskRegistrar registrar : registrars) {
      TaskScheduler scheduler = registrar.getScheduler();
      if (!jobs.isEmpty() && scheduler != null && !(scheduler instanceof StampingScheduler)) {
        registrar.setTaskScheduler(new StampingScheduler(scheduler, jobs.values()));
      }
    }
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String beanName) {
    if (!jobs.isEmpty() && bean instanceof Advised) {
      Class<?> type = AopProxyUtils.ultimateTargetClass(bean);
      jobs.forEach(
          (method, job) -> {
            if (method.getDeclaringClass().isAssignableFrom(type)
                && AopUtils.getMostSpecificMethod(method, type).equals(method)) {
              new TickCarrier(job, type).install(bean);
            }
          });
    }
    return bean;
  }
}
