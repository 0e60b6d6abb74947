package io.holdfast.spring.boot;

import java.util.Arrays;
import java.util.List;
import org.springframework.aop.Advisor;
import org.springframework.aop.aspectj.AbstractAspectJAdvice;
import org.springframework.aop.framework.Advised;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.Ordered;

/**
 * Moves {@code @SchedulerLock} outside of transactions and retries. The lock must outlast the
 * commit, and a retry outside of it would find its own {@code lockAtLeastFor} and be skipped. It
 * never moves outside of advice that changes threads, which would return before the job has ended.
 */
final class SchedulerLockOrder implements BeanPostProcessor, Ordered {
  private static final String LOCK =
      "net.javacrumbs.shedlock.spring.aop.MethodProxyScheduledLockAdvisor";

  private static final List<String> INSIDE =
      List.of(
          "org.springframework.transaction.",
          "org.springframework.resilience.annotation.Retry",
          "org.springframework.retry.",
          "io.github.resilience4j.spring6.retry.");

  private static final List<String> CHANGES_THREADS =
      List.of(
          "org.springframework.scheduling.annotation.AnnotationAsync",
          "io.github.resilience4j.spring6.bulkhead.");

  /** After Spring has added its retry advice, and before the guards wrap other advice. */
  @Override
  public int getOrder() {
    return LOWEST_PRECEDENCE;
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String beanName) {
    if (bean instanceof Advised proxy && !proxy.isFrozen()) {
      Advisor[] advisors = proxy.getAdvisors();
      int lock = Arrays.stream(advisors).map(it -> it.getClass().getName()).toList().indexOf(LOCK);
      int place = lock;
      for (int at = lock - 1; at >= 0 && !isAny(CHANGES_THREADS, advisors[at]); at--) {
        if (isAny(INSIDE, advisors[at])) {
          place = at;
        }
      }
      if (place != lock) {
        proxy.removeAdvisor(lock);
        proxy.addAdvisor(place, advisors[lock]);
      }
    }
    return bean;
  }

  private static boolean isAny(List<String> prefixes, Advisor advisor) {
    Class<?> source =
        advisor.getAdvice() instanceof AbstractAspectJAdvice aspect
            ? aspect.getAspectJAdviceMethod().getDeclaringClass()
            : advisor.getAdvice().getClass();
    return prefixes.stream().anyMatch(source.getName()::startsWith);
  }
}
