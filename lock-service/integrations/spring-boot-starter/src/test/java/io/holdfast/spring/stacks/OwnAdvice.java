package io.holdfast.spring.stacks;

import io.holdfast.spring.HoldfastLock;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.aopalliance.intercept.MethodInterceptor;
import org.aspectj.lang.ProceedingJoinPoint;
import org.aspectj.lang.annotation.Around;
import org.aspectj.lang.annotation.Aspect;
import org.springframework.aop.Advisor;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.core.Ordered;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The application's own advice. It expects to run under the lock. */
@Aspect
class OwnAdvice implements Ordered {
  enum Kind {
    CHECKS,
    /** Proceeds on another thread, and stops waiting for it after a time. */
    OFFLOADS,
    /** Ends the method's own future or publisher after a time. */
    LIMITS_THE_RESULT,
    /** A plain interceptor, which proceeds again after an exception. */
    REPEATS
  }

  private final Kind kind;
  private final int order;

  OwnAdvice(Kind kind, int order) {
    this.kind = kind;
    this.order = order;
  }

  @Override
  public int getOrder() {
    return order;
  }

  @Around("execution(* io.holdfast.spring.stacks.Jobs.*(..))")
  public Object around(ProceedingJoinPoint point) throws Throwable {
    Call call = (Call) point.getArgs()[0];
    call.requireLease("the aspect");
    return switch (kind) {
      case CHECKS, REPEATS -> point.proceed();
      case LIMITS_THE_RESULT -> limited(point.proceed());
      case OFFLOADS ->
          CompletableFuture.supplyAsync(() -> proceed(point), Round.THREADS)
              .get(Stack.TIME_LIMIT.toNanos(), TimeUnit.NANOSECONDS);
    };
  }

  private static Object proceed(ProceedingJoinPoint point) {
    try {
      return point.proceed();
    } catch (Throwable thrown) {
      throw new CompletionException(thrown);
    }
  }

  @SuppressWarnings("FutureReturnValueIgnored") // It is returned as an object.
  private static Object limited(Object result) {
    if (result instanceof CompletableFuture<?> future) {
      return future.orTimeout(Stack.TIME_LIMIT.toNanos(), TimeUnit.NANOSECONDS);
    }
    if (result instanceof Mono<?> mono) {
      return mono.timeout(Stack.TIME_LIMIT);
    }
    return result instanceof Flux<?> flux ? flux.timeout(Stack.TIME_LIMIT) : result;
  }

  static Advisor repeating(int order) {
    MethodInterceptor repeat =
        invocation -> {
          ((Call) invocation.getArguments()[0]).requireLease("the interceptor");
          try {
            return invocation.proceed();
          } catch (RuntimeException failed) {
            return invocation.proceed();
          }
        };
    DefaultPointcutAdvisor advisor =
        new DefaultPointcutAdvisor(
            new AnnotationMatchingPointcut(null, HoldfastLock.class, true), repeat);
    advisor.setOrder(order);
    return advisor;
  }
}
