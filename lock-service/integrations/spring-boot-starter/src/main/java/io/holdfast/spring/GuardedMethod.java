package io.holdfast.spring;

import io.holdfast.client.CurrentLease;
import io.holdfast.client.Lease;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.core.MethodParameter;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.scheduling.annotation.Async;

/**
 * A method that asks for a guard. Those that would run without it are refused.
 *
 * <p>A call passes two interceptors. {@link #outside} gets the leases, before other advice. {@link
 * #inside} comes after that advice, where it sees the transaction that the work really runs in.
 */
final class GuardedMethod {
  static final boolean TRANSACTIONS =
      Ending.isPresent("org.springframework.transaction.support.TransactionSynchronizationManager");

  /** Spring's own retry advice, which is outside the guard. */
  private static final String RETRYABLE = "org.springframework.resilience.annotation.Retryable";

  private final Method method;
  private final Class<? extends Annotation> annotation;
  private final Ending ending;
  private final Class<?> resultType;
  private final boolean openResult;
  private final Guard.Plan plan;
  private final RunningCalls running;
  private final Risks risks;
  private final boolean retried;
  private final String attemptsKey;

  /**
   * @throws IllegalStateException if calls cannot be guarded
   */
  GuardedMethod(
      Method method,
      Class<? extends Annotation> annotation,
      Supplier<Guard.Plan> plan,
      RunningCalls running,
      Risks risks) {
    this.risks = risks;
    this.method = method;
    this.annotation = annotation;
    int modifiers = method.getModifiers() & (Modifier.PRIVATE | Modifier.STATIC | Modifier.FINAL);
    if (modifiers != 0) {
      throw refusal(
          method,
          annotation,
          "Spring's proxies do not see calls of "
              + Modifier.toString(modifiers)
              + " methods. Make it a public instance method that is not final, and call it from another bean");
    }
    this.plan = plan.get();
    this.ending =
        Ending.of(
            method,
            isAsync(method),
            this.plan.releaseOnReturn(),
            risk -> risks.report(method, annotation, risk),
            why -> refusal(method, annotation, why));
    this.resultType = new MethodParameter(method, -1).getParameterType();
    this.openResult = Ending.isOpen(ResolvableType.forMethodReturnType(method));
    this.running = running;
    this.retried =
        hasAnnotation(method, RETRYABLE) || hasAnnotation(method.getDeclaringClass(), RETRYABLE);
    this.attemptsKey = annotation.getName() + ".attempts";
  }

  private static boolean hasAnnotation(AnnotatedElement element, String name) {
    return MergedAnnotations.from(element, SearchStrategy.TYPE_HIERARCHY).isPresent(name);
  }

  static boolean isAsync(Method method) {
    return AnnotatedElementUtils.hasAnnotation(method, Async.class)
        || AnnotatedElementUtils.hasAnnotation(method.getDeclaringClass(), Async.class);
  }

  /**
   * @throws IllegalStateException if a call that is skipped could give no result
   */
  static void requireSkippable(Method method) {
    Class<?> result = method.getReturnType();
    if (result.isPrimitive() && result != void.class) {
      throw new IllegalStateException(
          "calls of " + method + " cannot be skipped: its result cannot be null");
    }
  }

  Ending ending() {
    return ending;
  }

  /** For a suspend function, the type that it has in Kotlin. */
  Class<?> resultType() {
    return resultType;
  }

  boolean canReturnFuture() {
    return resultType.isAssignableFrom(CompletableFuture.class);
  }

  /** Whether the declared type, such as {@code T} or {@code List<?>}, may hide later work. */
  boolean hasOpenResult() {
    return openResult;
  }

  Guard.Plan plan() {
    return plan;
  }

  RunningCalls running() {
    return running;
  }

  Attempts attempts(ProxyMethodInvocation invocation) {
    return Attempts.of(invocation, attemptsKey);
  }

  /** Nothing is kept for a call that other advice rejected, or whose retry needs the lock. */
  void failed(Attempts attempts, Hold hold, Throwable failure) {
    if (attempts.hasEntered() && !retried) {
      hold.keepAfter(failure);
    } else {
      hold.keepNothing();
    }
  }

  /**
   * @throws IllegalStateException if {@code holdfast.strict} is set
   */
  void report(String risk) {
    risks.report(method, annotation, risk);
  }

  private boolean isReactive() {
    return ending == Ending.PUBLISHER || ending == Ending.SUSPENDED;
  }

  @Nullable Object outside(ProxyMethodInvocation invocation) throws Throwable {
    return isReactive() ? ReactiveCall.run(this, invocation) : LeasedCall.run(this, invocation);
  }

  /** Goes on with the leases in the arguments and on the thread. */
  @Nullable Object proceed(ProxyMethodInvocation invocation, Hold hold) throws Throwable {
    @Nullable Object[] arguments = invocation.getArguments().clone();
    Class<?>[] types = method.getParameterTypes();
    for (int i = 0; i < types.length; i++) {
      if (arguments[i] == null && types[i] == Lease.class) {
        arguments[i] = hold.leases().get(0);
      } else if (arguments[i] == null
          && types[i] == List.class
          && ResolvableType.forMethodParameter(method, i).resolveGeneric(0) == Lease.class) {
        arguments[i] = hold.leases();
      }
    }
    ProxyMethodInvocation call = (ProxyMethodInvocation) invocation.invocableClone(arguments);
    // Clones share their attributes, so subscribers carry their holds in Reactor's context.
    if (!isReactive()) {
      call.setUserAttribute(annotation.getName(), hold);
    }
    return proceedUnder(hold, call);
  }

  private static @Nullable Object proceedUnder(Hold hold, MethodInvocation invocation)
      throws Throwable {
    List<CurrentLease.Scope> scopes = hold.leases().stream().map(CurrentLease::enter).toList();
    ThreadHolds.enter(hold);
    try {
      return invocation.proceed();
    } finally {
      ThreadHolds.leave();
      scopes.forEach(CurrentLease.Scope::close);
    }
  }

  @Nullable Object inside(ProxyMethodInvocation invocation) throws Throwable {
    Attempts attempts = attempts(invocation);
    boolean again = attempts.hasEntered();
    attempts.enter();
    if (isReactive()) {
      return ReactiveCall.enlisted(this, invocation.proceed());
    }
    if (!(invocation.getUserAttribute(annotation.getName()) instanceof Hold hold)
        || !hold.isInUse()) {
      throw refusal(
          "other advice ran it after the release. Move the annotation to a method that it calls");
    }
    if (again) { // Retry advice inside the guard.
      ThreadHolds.requireNoLoss();
    }
    if (TRANSACTIONS) {
      ThreadTransaction.enlist(hold);
    }
    return invocation.proceed();
  }

  IllegalStateException refusal(String why) {
    return refusal(method, annotation, why);
  }

  static IllegalStateException refusal(
      Method method, Class<? extends Annotation> guard, String why) {
    return new IllegalStateException(
        "@" + guard.getSimpleName() + " on " + method + " has no effect: " + why);
  }

  @Override
  public String toString() {
    return method.toString();
  }
}
