package io.holdfast.spring;

import io.holdfast.spring.GuardAdvisor.Side;
import java.util.ArrayList;
import java.util.List;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.Advisor;
import org.springframework.aop.IntroductionAdvisor;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.interceptor.ExposeInvocationInterceptor;
import org.springframework.beans.factory.config.BeanPostProcessor;

/**
 * Gives the guards their place among the other advice of a bean, whose own order does not change.
 * It is not {@code Ordered}, so it runs after the post-processors that add advice.
 */
final class AdviceOrder implements BeanPostProcessor {
  private static final String ASPECTS = "org.springframework.aop.aspectj.";
  private static final String SECURITY = "org.springframework.security.";
  private static final String TRANSACTION = "org.springframework.transaction.";
  private static final boolean KOTLIN_FLOWS =
      Ending.isPresent("kotlinx.coroutines.reactor.ReactorFlowKt");

  @Override
  public Object postProcessAfterInitialization(Object bean, String beanName) {
    for (Object level = bean;
        level instanceof Advised proxy;
        level = AopProxyUtils.getSingletonTarget(level)) {
      moveInsideSecurity(proxy);
      makeOuterAdviceRepeatable(proxy);
      List<Advisor> inner = remove(proxy, Side.INSIDE, proxy.getAdvisors().length);
      inner.forEach(proxy::addAdvisor);
      if (KOTLIN_FLOWS && !inner.isEmpty()) {
        proxy.addAdvisor(FlowWatch.advisor());
      }
    }
    return bean;
  }

  /** Never inside a transaction: its snapshot must not be older than the lock. */
  private static void moveInsideSecurity(Advised proxy) {
    Advisor[] advisors = proxy.getAdvisors();
    int end = 0;
    for (int at = 0; at < advisors.length && !isFrom(TRANSACTION, advisors[at]); at++) {
      if (isFrom(SECURITY, advisors[at])) {
        end = at + 1;
      }
    }
    List<Advisor> guards = remove(proxy, Side.OUTSIDE, end);
    int at = end - guards.size();
    for (Advisor guard : guards) {
      proxy.addAdvisor(at++, guard);
    }
    // Aspects find the invocation on their thread, and a reactive guard continues on another one.
    if (!guards.isEmpty() && proxy.indexOf(ExposeInvocationInterceptor.ADVISOR) >= 0) {
      proxy.addAdvisor(at, ExposeInvocationInterceptor.ADVISOR);
    }
  }

  /** So that advice which proceeds more than once reaches the guards each time. */
  private static void makeOuterAdviceRepeatable(Advised proxy) {
    Advisor[] advisors = proxy.getAdvisors();
    boolean outer = false;
    for (int at = advisors.length - 1; at >= 0 && !proxy.isFrozen(); at--) {
      if (advisors[at] instanceof GuardAdvisor guard) {
        outer |= guard.side() == Side.OUTSIDE;
      } else if (outer
          && advisors[at] instanceof PointcutAdvisor advisor
          && isReplaceable(advisor)
          && advisor.getAdvice() instanceof MethodInterceptor advice) {
        proxy.removeAdvisor(at);
        proxy.addAdvisor(at, RepeatableInvocation.advisor(advisor.getPointcut(), advice));
      }
    }
  }

  /** Aspects proceed on clones already, and an introduction would lose its interfaces. */
  private static boolean isReplaceable(Advisor advisor) {
    return !isFrom(ASPECTS, advisor)
        && !advisor.equals(ExposeInvocationInterceptor.ADVISOR)
        && !(advisor instanceof IntroductionAdvisor);
  }

  private static boolean isFrom(String library, Advisor advisor) {
    return advisor.getClass().getName().startsWith(library);
  }

  /** Removes the guards of one side from the advisors before {@code end}; returns them in order. */
  private static List<Advisor> remove(Advised proxy, Side side, int end) {
    Advisor[] advisors = proxy.getAdvisors();
    List<Advisor> removed = new ArrayList<>();
    for (int at = 0; at < end && !proxy.isFrozen(); at++) {
      if (advisors[at] instanceof GuardAdvisor guard && guard.side() == side) {
        proxy.removeAdvisor(at - removed.size());
        removed.add(guard);
      }
    }
    return removed;
  }
}
