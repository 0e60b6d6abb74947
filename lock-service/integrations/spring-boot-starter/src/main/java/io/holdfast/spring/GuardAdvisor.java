package io.holdfast.spring;

import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.Pointcut;
import org.springframework.aop.support.DefaultPointcutAdvisor;

/** One of the two interceptors of a {@link GuardedMethod}, marked for {@link AdviceOrder}. */
final class GuardAdvisor extends DefaultPointcutAdvisor {
  private static final long serialVersionUID = 1L;

  enum Side {
    OUTSIDE,
    INSIDE
  }

  private final Side side;

  GuardAdvisor(Side side, Pointcut pointcut, MethodInterceptor interceptor) {
    super(pointcut, interceptor);
    this.side = side;
  }

  Side side() {
    return side;
  }
}
