package io.holdfast.spring;

import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.Pointcut;
import org.springframework.aop.support.DefaultPointcutAdvisor;

/** An interceptor of a {@link GuardedMethod}, marked for {@link AdviceOrder}. */
final class GuardAdvisor extends DefaultPointcutAdvisor {
  private static final long serialVersionUID = 1L;

  enum Role {
    /** Acquires, and has not been given its place yet. */
    UNPLACED,
    ACQUIRES,
    BEFORE_ADVICE,
    BEFORE_METHOD
  }

  private final Role role;
  private final transient Supplier<MethodInterceptor> steps;

  /**
   * @param steps makes an interceptor for the place before one advice
   */
  GuardAdvisor(
      Role role,
      Pointcut pointcut,
      MethodInterceptor interceptor,
      Supplier<MethodInterceptor> steps) {
    super(pointcut, interceptor);
    this.role = role;
    this.steps = steps;
  }

  Role role() {
    return role;
  }

  GuardAdvisor placed(Pointcut methods) {
    return new GuardAdvisor(Role.ACQUIRES, methods, (MethodInterceptor) getAdvice(), steps);
  }

  GuardAdvisor beforeAdvice(Pointcut methods) {
    return new GuardAdvisor(Role.BEFORE_ADVICE, methods, steps.get(), steps);
  }
}
