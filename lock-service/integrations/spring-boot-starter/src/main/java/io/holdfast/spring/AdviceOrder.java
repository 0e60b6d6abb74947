package io.holdfast.spring;

import io.holdfast.spring.GuardAdvisor.Role;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.Advisor;
import org.springframework.aop.IntroductionAdvisor;
import org.springframework.aop.Pointcut;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.interceptor.ExposeInvocationInterceptor;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.util.ReflectionUtils;

/**
 * Gives the guards their place among the other advice of a bean, whose own order does not change.
 * It is not {@code Ordered}, so it runs after the post-processors that add advice.
 *
 * <p>For each method, a guard moves inside of security advice, so that a denied call takes no lock.
 * It moves past nothing else, because any other advice may rely on the lock. Each advice inside the
 * guard, and the method, is preceded by a {@link Step}.
 */
final class AdviceOrder implements BeanPostProcessor {
  private static final System.Logger LOG = System.getLogger("io.holdfast.spring");
  private static final String ASPECTS = "org.springframework.aop.aspectj.";
  private static final String SECURITY = "org.springframework.security.";
  private static final boolean KOTLIN_FLOWS =
      Ending.isPresent("kotlinx.coroutines.reactor.ReactorFlowKt");

  @Override
  public Object postProcessAfterInitialization(Object bean, String beanName) {
    for (Object level = bean;
        level instanceof Advised proxy;
        level = AopProxyUtils.getSingletonTarget(level)) {
      List<Advisor> advisors = List.of(proxy.getAdvisors());
      if (!proxy.isFrozen() && advisors.stream().anyMatch(it -> has(Role.UNPLACED, it))) {
        arrange(proxy, advisors);
        Class<?> type = AopProxyUtils.ultimateTargetClass(proxy);
        warnOfSecurityInside(advisors, type);
      }
    }
    return bean;
  }

  /** Works from the inside out, so that the positions of the remaining advisors stay valid. */
  private static void arrange(Advised proxy, List<Advisor> advisors) {
    for (int at = advisors.size() - 1; at >= 0; at--) {
      Advisor advisor = advisors.get(at);
      if (has(Role.BEFORE_METHOD, advisor)) {
        proxy.addAdvisor(advisor);
        proxy.removeAdvisor(at);
        continue;
      }
      List<Advisor> before = new ArrayList<>();
      List<Advisor> after = new ArrayList<>();
      for (int from = 0; from < at; from++) {
        if (advisors.get(from) instanceof GuardAdvisor guard && guard.role() == Role.UNPLACED) {
          if (isSecurity(advisor)) {
            Pointcut moved = placedAt(at, advisors, guard);
            after.add(guard.placed(moved));
            // Aspects find the invocation on their thread, and a reactive guard changes threads.
            after.add(new DefaultPointcutAdvisor(moved, ExposeInvocationInterceptor.INSTANCE));
          } else if (needsLock(advisor)) {
            before.add(
                guard.beforeAdvice(
                    methods((it, type) -> applies(guard, it, type) && applies(advisor, it, type))));
          }
        }
      }
      insert(proxy, at + 1, after);
      Advisor replacement =
          advisor instanceof GuardAdvisor guard && guard.role() == Role.UNPLACED
              ? guard.placed(placedAt(at, advisors, guard))
              : repeatable(advisor);
      if (replacement != advisor) {
        proxy.addAdvisor(at, replacement);
        proxy.removeAdvisor(at + 1);
      }
      insert(proxy, at, before);
    }
    if (KOTLIN_FLOWS) {
      proxy.addAdvisor(FlowWatch.advisor());
    }
  }

  private static void insert(Advised proxy, int at, List<Advisor> advisors) {
    for (int i = 0; i < advisors.size(); i++) {
      proxy.addAdvisor(at + i, advisors.get(i));
    }
  }

  private static Pointcut placedAt(int at, List<Advisor> advisors, GuardAdvisor guard) {
    return methods(
        (method, type) ->
            applies(guard, method, type) && place(guard, advisors, method, type) == at);
  }

  /** The position of the last security advisor that the guard moves past, or else its own. */
  private static int place(Advisor guard, List<Advisor> advisors, Method method, Class<?> type) {
    int place = advisors.indexOf(guard);
    for (int at = place + 1; at < advisors.size(); at++) {
      Advisor advisor = advisors.get(at);
      if (isSecurity(advisor) && applies(advisor, method, type)) {
        place = at;
      } else if (needsLock(advisor) && applies(advisor, method, type)) {
        break;
      }
    }
    return place;
  }

  private static void warnOfSecurityInside(List<Advisor> advisors, Class<?> type) {
    for (Method method : ReflectionUtils.getUniqueDeclaredMethods(type)) {
      if (advisors.stream()
          .filter(guard -> has(Role.UNPLACED, guard) && applies(guard, method, type))
          .flatMap(guard -> advisors.stream().skip(place(guard, advisors, method, type) + 1L))
          .anyMatch(inner -> isSecurity(inner) && applies(inner, method, type))) {
        LOG.log(
            Level.WARNING,
            method
                + " acquires before its security checks, because other advice is ordered before"
                + " them. A call that will be denied waits for the lock, or is skipped. To avoid"
                + " this, order that advice after security");
      }
    }
  }

  /** So that advice which proceeds more than once passes the guards and their steps each time. */
  private static Advisor repeatable(Advisor advisor) {
    // Aspects proceed on clones already, and an introduction would lose its interfaces.
    return (isSecurity(advisor) || needsLock(advisor))
            && !advisor.getClass().getName().startsWith(ASPECTS)
            && !(advisor instanceof IntroductionAdvisor)
            && advisor instanceof PointcutAdvisor selective
            && selective.getAdvice() instanceof MethodInterceptor advice
        ? RepeatableInvocation.advisor(selective.getPointcut(), advice)
        : advisor;
  }

  private static boolean has(Role role, Advisor advisor) {
    return advisor instanceof GuardAdvisor guard && guard.role() == role;
  }

  private static boolean isSecurity(Advisor advisor) {
    return advisor.getClass().getName().startsWith(SECURITY);
  }

  private static boolean needsLock(Advisor advisor) {
    return !isSecurity(advisor)
        && !(advisor instanceof GuardAdvisor)
        && !(advisor.getAdvice() instanceof ExposeInvocationInterceptor);
  }

  /** True also if it depends on the arguments. */
  private static boolean applies(Advisor advisor, Method method, Class<?> type) {
    return !(advisor instanceof PointcutAdvisor selective)
        || (selective.getPointcut().getClassFilter().matches(type)
            && selective.getPointcut().getMethodMatcher().matches(method, type));
  }

  private static Pointcut methods(BiPredicate<Method, Class<?>> selected) {
    return new StaticMethodMatcherPointcut() {
      @Override
      public boolean matches(Method method, Class<?> type) {
        return selected.test(method, type);
      }
    };
  }
}
