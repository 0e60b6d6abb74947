package io.holdfast.spring.boot;

import java.util.Arrays;
import java.util.List;
import org.springframework.aop.Advisor;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.aspectj.AbstractAspectJAdvice;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.interceptor.ExposeInvocationInterceptor;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.Pointcuts;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.Ordered;

/**
 * Moves {@code @SchedulerLock} outside of transactions and retries. The lock must outlast the
 * commit, and a retry outside of it would find its own {@code lockAtLeastFor} and be skipped. To
 * reach a retry it passes no other advice of its jobs, which may reject a call, change threads or
 * prepare what the lock needs.
 */
final class SchedulerLockOrder implements BeanPostProcessor, Ordered {
  private static final String LOCK =
      "net.javacrumbs.shedlock.spring.aop.MethodProxyScheduledLockAdvisor";

  private static final List<String> TRANSACTIONS = List.of("org.springframework.transaction.");

  private static final List<String> RETRIES =
      List.of(
          "org.springframework.resilience.annotation.Retry",
          "org.springframework.retry.",
          "io.github.resilience4j.spring6.retry.");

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
      for (int at = lock - 1; at >= 0; at--) {
        if (isAny(TRANSACTIONS, advisors[at])) {
          place = at;
        }
      }
      for (int at = place - 1; at >= 0; at--) {
        if (isAny(RETRIES, advisors[at])) {
          place = at;
        } else if (!(advisors[at].getAdvice() instanceof ExposeInvocationInterceptor)
            && shareAMethod(advisors[at], advisors[lock], proxy)) {
          break;
        }
      }
      if (place != lock) {
        proxy.removeAdvisor(lock);
        proxy.addAdvisor(place, advisors[lock]);
      }
    }
    return bean;
  }

  private static boolean shareAMethod(Advisor one, Advisor other, Advised proxy) {
    return !(one instanceof PointcutAdvisor first && other instanceof PointcutAdvisor second)
        || AopUtils.canApply(
            Pointcuts.intersection(first.getPointcut(), second.getPointcut()),
            AopProxyUtils.ultimateTargetClass(proxy));
  }

  private static boolean isAny(List<String> prefixes, Advisor advisor) {
    Class<?> source =
        advisor.getAdvice() instanceof AbstractAspectJAdvice aspect
            ? aspect.getAspectJAdviceMethod().getDeclaringClass()
            : advisor.getAdvice().getClass();
    return prefixes.stream().anyMatch(source.getName()::startsWith);
  }
}
