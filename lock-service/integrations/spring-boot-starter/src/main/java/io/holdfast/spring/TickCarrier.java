package io.holdfast.spring;

import io.holdfast.client.JobPeriod;
import java.lang.reflect.Method;
import java.util.Optional;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;

/**
 * Takes a job's tick from the scheduler's thread to its guard, past advice that changes threads or
 * retries. The tick travels with the invocation. A method that returns a publisher is called only
 * once, so there it travels with the subscription. Each bean instance has its own carrier.
 */
final class TickCarrier extends StaticMethodMatcherPointcut {
  private static final String CARRIER = TickCarrier.class.getName();
  private static final String TICK = Tick.class.getName();

  private final JobSchedule job;
  private final Guard.Plan plan;
  private final Class<?> beanType;
  private final @Nullable ReactiveAdapter publisher;

  TickCarrier(JobSchedule job, Guard.Plan plan, Class<?> beanType) {
    this.job = job;
    this.plan = plan;
    this.beanType = beanType;
    ReactiveAdapter adapter =
        ReactiveAdapterRegistry.getSharedInstance().getAdapter(job.method().getReturnType());
    this.publisher = adapter != null && adapter.getDescriptor().isDeferred() ? adapter : null;
  }

  @Override
  public boolean matches(Method method, Class<?> proxied) {
    return AopUtils.getMostSpecificMethod(method, beanType).equals(job.method());
  }

  /** Each proxy around the bean has an invocation of its own. */
  void install(Object bean) {
    for (Object level = bean;
        level instanceof Advised proxy;
        level = AopProxyUtils.getSingletonTarget(level)) {
      if (!proxy.isFrozen()) {
        proxy.addAdvisor(0, new DefaultPointcutAdvisor(this, (MethodInterceptor) this::pickUp));
        if (AopProxyUtils.getSingletonTarget(level) instanceof Advised) {
          proxy.addAdvisor(
              new DefaultPointcutAdvisor(this, (MethodInterceptor) TickCarrier::handOn));
        }
      }
    }
  }

  private @Nullable Object pickUp(MethodInvocation invocation) throws Throwable {
    ProxyMethodInvocation call = (ProxyMethodInvocation) invocation;
    call.setUserAttribute(CARRIER, this);
    if (publisher != null) {
      Object result = call.proceed();
      return result == null ? null : ReactiveTicks.carrying(this, publisher, result);
    }
    tickOfThread().ifPresent(tick -> call.setUserAttribute(TICK, tick));
    return call.proceed();
  }

  private static @Nullable Object handOn(MethodInvocation invocation) throws Throwable {
    if (!(((ProxyMethodInvocation) invocation).getUserAttribute(TICK) instanceof Tick tick)) {
      return invocation.proceed();
    }
    Tick.Scope scope = tick.enter();
    try {
      return invocation.proceed();
    } finally {
      scope.close();
    }
  }

  /**
   * The job's own tick; empty for a run by hand.
   *
   * @throws IllegalStateException if a tick could be mistaken for a run by hand
   */
  Optional<Tick> tickOfThread() {
    Optional<Tick> tick = Tick.ofThread().filter(job::owns);
    if (tick.isEmpty() && !job.isFollowed() && GuardedMethod.isOnSchedulerThread()) {
      throw JobSchedule.refusal(
          job.method(),
          "the time of its tick is unknown, because Spring has not scheduled it as its @Scheduled"
              + " says. Use a cron expression that is the same each time it is resolved, and"
              + " Spring's own ScheduledAnnotationBeanPostProcessor");
    }
    return tick;
  }

  Guard.Plan plan() {
    return plan;
  }

  JobSchedule job() {
    return job;
  }

  /** Empty unless the method runs once per period. */
  static Optional<TickCarrier> of(ProxyMethodInvocation call) {
    return Optional.ofNullable((TickCarrier) call.getUserAttribute(CARRIER));
  }

  /** The period of the tick that travels with an invocation. */
  static Optional<JobPeriod> period(ProxyMethodInvocation call) {
    return call.getUserAttribute(TICK) instanceof Tick tick
        ? of(call).flatMap(carrier -> carrier.job.periodOf(tick))
        : Optional.empty();
  }
}
