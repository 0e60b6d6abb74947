package io.holdfast.spring;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DestructionAwareBeanPostProcessor;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;

/**
 * Connects the methods with {@link HoldfastLock#oncePerPeriod} to Spring's scheduler. A {@link
 * StampedTask} puts each tick on its thread, and a {@link TickCarrier} takes it from there to the
 * guard. Until there is such a method, the scheduler is left alone.
 *
 * <p>Spring resolves a schedule for each bean instance, so each instance has its own job. A bean
 * that is created again, as after a refresh of its scope, may have another schedule and lock.
 *
 * <p>It is not {@code Ordered}, so it sees a bean after the post-processors that add advice.
 */
final class ScheduledJobs implements DestructionAwareBeanPostProcessor, SmartInitializingSingleton {
  static final String BEAN = "holdfastScheduledJobs";

  private record Job(String lock, Guard.Plan plan, JobSchedule schedule) {}

  private record Ticks(Method method, String schedule) {}

  private record Owner(String bean, Method method) {
    @Override
    public String toString() {
      return method + " of the bean '" + bean + "'";
    }
  }

  private final ConfigurableListableBeanFactory beans;

  /** As resolved for the newest bean instance with that method. */
  private final Map<Method, Job> jobs = new ConcurrentHashMap<>();

  /** Instances with the same ticks share a schedule, so prototypes add nothing here. */
  private final Map<Ticks, JobSchedule> schedules = new ConcurrentHashMap<>();

  private final Map<String, Owner> ownersByLock = new ConcurrentHashMap<>();

  /** The proxies of the jobs in custom scopes, by their targets. */
  private final Map<Object, Object> scoped = Collections.synchronizedMap(new IdentityHashMap<>());

  /** By bean name, the proxy of a destroyed instance that no other has replaced yet. */
  private final Map<String, Object> destroyed = new ConcurrentHashMap<>();

  private final List<ScheduledTaskRegistrar> registrars = new ArrayList<>();

  ScheduledJobs(ConfigurableListableBeanFactory beans) {
    this.beans = beans;
  }

  /**
   * Adds a job of the bean instance that is being created.
   *
   * @throws IllegalStateException if the method's schedule has no periods
   */
  void add(Method method, String lock, Guard.Plan plan) {
    EmbeddedValueResolver values = new EmbeddedValueResolver(beans);
    JobSchedule resolved =
        new JobSchedule(
            method, text -> Objects.requireNonNullElse(values.resolveStringValue(text), ""));
    Ticks ticks = new Ticks(method, resolved.describe());
    jobs.put(method, new Job(lock, plan, schedules.computeIfAbsent(ticks, unused -> resolved)));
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
        registrar.setTaskScheduler(new StampingScheduler(scheduler, schedules.values()));
      }
    }
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String beanName) {
    // A scoped proxy only forwards to the current instance.
    if (!jobs.isEmpty() && bean instanceof Advised && !(bean instanceof ScopedObject)) {
      Class<?> type = AopProxyUtils.ultimateTargetClass(bean);
      jobs.forEach(
          (method, job) -> {
            if (method.getDeclaringClass().isAssignableFrom(type)
                && AopUtils.getMostSpecificMethod(method, type).equals(method)) {
              new TickCarrier(job.schedule, job.plan, type).install(bean);
              requireOwnLock(job, new Owner(beanName, method));
              if (isDefinedAs(beanName, it -> !it.isSingleton() && !it.isPrototype())) {
                scoped.put(target(bean), bean);
                cancelTasks(destroyed.remove(beanName), beanName);
              }
            }
          });
    }
    return bean;
  }

  private void requireOwnLock(Job job, Owner owner) {
    if (!isDefinedAs(owner.bean, BeanDefinition::isPrototype)) {
      ownersByLock.values().remove(owner); // This instance replaces the earlier one.
    }
    Owner first = job.schedule.isDisabled() ? null : ownersByLock.putIfAbsent(job.lock, owner);
    if (first != null) {
      throw JobSchedule.refusal(
          owner.method,
          ("the bean '%s' shares the periods of '%s' with %s, so only one of them would run in each."
                  + " Give each job its own lock name. Jobs that must exclude each other can take a"
                  + " second lock inside")
              .formatted(
                  owner.bean, job.lock, first.equals(owner) ? "another instance of it" : first));
    }
  }

  private boolean isDefinedAs(String beanName, Predicate<BeanDefinition> kind) {
    return beans.containsBeanDefinition(beanName)
        && kind.test(beans.getMergedBeanDefinition(beanName));
  }

  private static Object target(Object bean) {
    Object inner = AopProxyUtils.getSingletonTarget(bean);
    return inner == null ? bean : target(inner);
  }

  @Override
  public boolean requiresDestruction(Object bean) {
    return scoped.containsKey(bean);
  }

  /**
   * Before version 7.1, Spring files a bean's tasks under its proxy, but looks for them under its
   * target when the bean is destroyed, so they keep running. They are cancelled only when another
   * instance takes over, because a scope creates none until the bean is used.
   */
  @Override
  public void postProcessBeforeDestruction(Object bean, String beanName) {
    Object proxy = scoped.remove(bean);
    if (proxy != null) {
      cancelTasks(destroyed.put(beanName, proxy), beanName);
    }
  }

  private void cancelTasks(@Nullable Object proxy, String beanName) {
    if (proxy == null) {
      return;
    }
    // Its name depends on the version of Spring.
    for (String name :
        beans.getBeanNamesForType(ScheduledAnnotationBeanPostProcessor.class, false, false)) {
      if (beans.getSingleton(name) instanceof ScheduledAnnotationBeanPostProcessor scheduling) {
        scheduling.postProcessBeforeDestruction(proxy, beanName);
      }
    }
  }
}
