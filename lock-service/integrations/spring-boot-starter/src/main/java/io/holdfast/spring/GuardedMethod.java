package io.holdfast.spring;

import io.holdfast.client.JobPeriod;
import io.holdfast.client.Lease;
import java.lang.System.Logger.Level;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.core.MethodParameter;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;

/**
 * A method that asks for a guard. Those that would run without it are refused.
 *
 * <p>{@link #outside} gets the leases, before other advice. {@link #beforeAdvice} and {@link
 * #beforeMethod} keep them for whatever runs inside; see {@link Step}.
 */
final class GuardedMethod {
  static final boolean TRANSACTIONS =
      Ending.isPresent("org.springframework.transaction.support.TransactionSynchronizationManager");

  /** The classes by which Spring's scheduler calls a method, or subscribes to its result. */
  private static final List<String> SCHEDULER =
      List.of(
          "org.springframework.scheduling.support.ScheduledMethodRunnable",
          "org.springframework.scheduling.annotation.ScheduledAnnotationReactiveSupport");

  private final Method method;
  private final Class<? extends Annotation> annotation;
  private final Ending ending;
  private final Class<?> resultType;
  private final boolean openResult;
  private final Guard.Plan plan;
  private final RunningCalls running;
  private final HoldfastSkips skips;
  private final boolean scheduled;

  /**
   * @throws IllegalStateException if calls cannot be guarded
   */
  GuardedMethod(
      Method method,
      Class<? extends Annotation> annotation,
      Supplier<Guard.Plan> plan,
      RunningCalls running,
      HoldfastSkips skips) {
    this.skips = skips;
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
            why -> refusal(method, annotation, why));
    if (this.plan.oncePerPeriod() && ending == Ending.RETURN_ONLY) {
      throw JobSchedule.refusal(
          method,
          "its success would be recorded before its work has ended. Remove releaseOnReturn, and"
              + " return void, Mono or Flux");
    }
    this.resultType = new MethodParameter(method, -1).getParameterType();
    this.openResult = Ending.isOpen(ResolvableType.forMethodReturnType(method));
    this.running = running;
    this.scheduled =
        MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY).isPresent(Scheduled.class);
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

  /** A job keeps the values that its placeholders had when its bean instance was created. */
  Guard.Plan planOf(ProxyMethodInvocation call) {
    return plan.oncePerPeriod() ? TickCarrier.of(call).map(TickCarrier::plan).orElse(plan) : plan;
  }

  RunningCalls running() {
    return running;
  }

  /**
   * Whether the scheduler makes the present call. An {@code @Async} method without a period cannot
   * tell.
   */
  boolean isTick(Optional<JobPeriod> period) {
    return period.isPresent() || (scheduled && (isAsync(method) || isOnSchedulerThread()));
  }

  static boolean isOnSchedulerThread() {
    return StackWalker.getInstance()
        .walk(
            frames ->
                frames.anyMatch(
                    frame -> SCHEDULER.stream().anyMatch(frame.getClassName()::startsWith)));
  }

  /** What a blocking call returns if it is skipped. */
  @SuppressWarnings("FutureReturnValueIgnored") // The proxy returns futures as objects.
  @Nullable Object skipped() {
    if (Ending.isStage(resultType)) {
      return CompletableFuture.<@Nullable Object>completedFuture(null);
    }
    return Map.<Class<?>, Object>of(
            Optional.class, Optional.empty(),
            OptionalInt.class, OptionalInt.empty(),
            OptionalLong.class, OptionalLong.empty(),
            OptionalDouble.class, OptionalDouble.empty())
        .get(resultType);
  }

  String problem(String what) {
    return "@%s on %s: %s".formatted(annotation.getSimpleName(), method, what);
  }

  boolean isReactive() {
    return ending == Ending.PUBLISHER || ending == Ending.SUSPENDED;
  }

  /** Whether futures in the result keep the lock. */
  boolean followsResult() {
    return ending == Ending.RETURN || ending == Ending.FUTURE;
  }

  @Nullable Object outside(ProxyMethodInvocation invocation) throws Throwable {
    if (plan.oncePerPeriod() && TickCarrier.of(invocation).isEmpty()) {
      throw JobSchedule.refusal(
          method,
          "its ticks cannot reach it through a proxy that is frozen or not Spring's. Move it to a"
              + " bean without that proxy");
    }
    // Clones of an invocation share its attributes, which are a plain map.
    synchronized (this) {
      if (invocation.getUserAttribute(annotation.getName()) == null) {
        invocation.setUserAttribute(annotation.getName(), new Attempts(this));
      }
    }
    return isReactive() ? ReactiveCall.run(this, invocation) : LeasedCall.run(this, invocation);
  }

  Attempts attempts(ProxyMethodInvocation invocation) {
    if (invocation.getUserAttribute(annotation.getName()) instanceof Attempts attempts) {
      return attempts;
    }
    throw refusal("other advice reached it without passing the guard");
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
    attempts(invocation).begin(hold);
    return ThreadHolds.proceed(hold, invocation.invocableClone(arguments));
  }

  /**
   * @param place identifies the advice
   */
  @Nullable Object beforeAdvice(ProxyMethodInvocation invocation, Object place) throws Throwable {
    return new Step(this, retain(invocation), place).run(invocation);
  }

  @Nullable Object beforeMethod(ProxyMethodInvocation invocation) throws Throwable {
    Hold hold = retain(invocation);
    Object result = new Step(this, hold, this).run(invocation);
    return isReactive() ? ReactiveCall.watched(this, hold, result) : result;
  }

  /** Prefers the hold of the calling thread, which is missing if advice has changed threads. */
  private Hold retain(ProxyMethodInvocation invocation) {
    List<Hold> holds = attempts(invocation).holds();
    for (boolean anyThread : List.of(false, true)) {
      for (Hold hold : holds) {
        if ((anyThread || ThreadHolds.contains(hold)) && hold.retain()) {
          return hold;
        }
      }
    }
    throw tooLate();
  }

  /** Also logged, because the caller has been answered and may never see the exception. */
  IllegalStateException tooLate() {
    String why =
        "other advice ran it after the release. Move the annotation to a method that it calls";
    skips.add(method, HoldfastSkips.Reason.TOO_LATE, Level.WARNING, why);
    return refusal(why);
  }

  IllegalStateException stillRunning() {
    return new IllegalStateException(
        problem(
            "other advice repeats the call, but the earlier attempt is still running after waitFor"));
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
