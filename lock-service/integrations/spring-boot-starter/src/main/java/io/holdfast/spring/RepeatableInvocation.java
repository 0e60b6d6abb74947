package io.holdfast.spring;

import java.util.List;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.Pointcut;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.ReflectiveMethodInvocation;
import org.springframework.aop.support.DefaultPointcutAdvisor;

/**
 * The invocation for advice beside a guard. Spring's own skips one more interceptor each time it
 * proceeds, and reactive security and caching proceed once per subscription. This one passes all
 * later advice every time. It extends Spring's class because some advice casts to that.
 */
final class RepeatableInvocation extends ReflectiveMethodInvocation {
  private final ProxyMethodInvocation call;

  private RepeatableInvocation(ProxyMethodInvocation call) {
    super(call.getProxy(), call.getThis(), call.getMethod(), call.getArguments(), null, List.of());
    this.call = call;
  }

  static Advisor advisor(Pointcut pointcut, MethodInterceptor advice) {
    MethodInterceptor repeatable =
        call -> advice.invoke(new RepeatableInvocation((ProxyMethodInvocation) call));
    return new DefaultPointcutAdvisor(pointcut, repeatable);
  }

  @Override
  protected @Nullable Object invokeJoinpoint() throws Throwable {
    return call.invocableClone(getArguments().clone()).proceed();
  }

  @Override
  public void setUserAttribute(String key, @Nullable Object value) {
    call.setUserAttribute(key, value);
  }

  @Override
  public @Nullable Object getUserAttribute(String key) {
    return call.getUserAttribute(key);
  }
}
