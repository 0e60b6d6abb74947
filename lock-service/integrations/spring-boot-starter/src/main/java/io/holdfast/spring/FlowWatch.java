package io.holdfast.spring;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Objects;
import kotlin.coroutines.Continuation;
import kotlin.coroutines.CoroutineContext;
import kotlin.coroutines.EmptyCoroutineContext;
import kotlinx.coroutines.Job;
import kotlinx.coroutines.flow.Flow;
import kotlinx.coroutines.reactor.MonoKt;
import kotlinx.coroutines.reactor.ReactorFlowKt;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.core.KotlinDetector;
import org.springframework.core.MethodParameter;
import org.springframework.util.ReflectionUtils;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The last advice of a guarded method that returns Kotlin's {@code Flow}. It collects the flow
 * under a {@link CoroutineWatch} of every enclosing guard, so that a cancellation releases only
 * after the flow's finally blocks. Needs kotlinx-coroutines-reactor.
 */
final class FlowWatch implements MethodInterceptor {
  private FlowWatch() {}

  static Advisor advisor() {
    return new DefaultPointcutAdvisor(
        new StaticMethodMatcherPointcut() {
          @Override
          public boolean matches(Method method, Class<?> type) {
            return new MethodParameter(method, -1).getParameterType() == Flow.class;
          }
        },
        new FlowWatch());
  }

  /** Returns a publisher, which {@link GuardedMethod#beforeMethod} converts back. */
  @Override
  public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
    if (!ReactiveCall.guards((ProxyMethodInvocation) invocation)) {
      return invocation.proceed();
    }
    Mono<Object> flow =
        KotlinDetector.isSuspendingFunction(invocation.getMethod())
            ? resultOfSuspending(invocation)
            : Mono.justOrEmpty(invocation.proceed());
    return flow.flatMapMany(it -> watched((Flow<?>) it));
  }

  private static Flux<?> watched(Flow<?> flow) {
    return Flux.deferContextual(
        context -> {
          CoroutineContext watches = EmptyCoroutineContext.INSTANCE;
          for (Hold hold : ReactiveCall.holds(context)) {
            watches = watches.plus(new CoroutineWatch(hold.activity()));
          }
          return ReactorFlowKt.asFlux(flow, watches);
        });
  }

  /** Calls the function as Spring does, except that Spring would also collect the flow. */
  private static Mono<Object> resultOfSuspending(MethodInvocation invocation) {
    @Nullable Object[] arguments = invocation.getArguments();
    int last = arguments.length - 1;
    Continuation<?> caller = (Continuation<?>) Objects.requireNonNull(arguments[last]);
    Method method = invocation.getMethod();
    ReflectionUtils.makeAccessible(method);
    return MonoKt.mono(
        caller.getContext().minusKey(Job.Key),
        (scope, continuation) -> {
          @Nullable Object[] own = arguments.clone();
          own[last] = continuation;
          try {
            return method.invoke(invocation.getThis(), own);
          } catch (InvocationTargetException failed) {
            throw FlowWatch.<RuntimeException>rethrow(failed.getTargetException());
          } catch (IllegalAccessException refused) {
            throw new IllegalStateException(refused);
          }
        });
  }

  /** Kotlin has no checked exceptions. */
  @SuppressWarnings("unchecked")
  private static <T extends Throwable> RuntimeException rethrow(Throwable thrown) throws T {
    throw (T) thrown;
  }
}
