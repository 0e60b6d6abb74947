package io.holdfast.spring;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.HoldfastClient;
import io.holdfast.testing.InMemoryHoldfast;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.aop.Advisor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.EnableAspectJAutoProxy;
import reactor.core.Exceptions;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;

/** Advice that proceeds again while its earlier run is still in progress. */
@Timeout(120)
class RepeatingAdviceTest {
  @EnableAspectJAutoProxy
  static class Jobs {
    @HoldfastLock(value = "job", waitFor = "0s")
    public int value(Callable<Integer> work) throws Exception {
      return work.call();
    }

    @HoldfastLock(value = "job", waitFor = "0s")
    public CompletableFuture<String> future(AtomicInteger runs, CompletableFuture<String> work) {
      runs.incrementAndGet();
      return work;
    }

    @HoldfastLock(value = "job", waitFor = "0s")
    public Flux<String> flux(Flux<String> work) {
      return work;
    }
  }

  private static final MethodInterceptor RETRY =
      call -> again(call).exceptionallyCompose(late -> again(call));

  private final InMemoryHoldfast holdfast = InMemoryHoldfast.inRealTime();
  private final AnnotationConfigApplicationContext context =
      new AnnotationConfigApplicationContext();

  /** The first advice is the outermost. */
  private Jobs start(MethodInterceptor... advice) {
    context.register(HoldfastGuards.class, Jobs.class);
    context.registerBean(HoldfastClient.class, () -> holdfast.newClient());
    for (int order = 0; order < advice.length; order++) {
      DefaultPointcutAdvisor advisor =
          new DefaultPointcutAdvisor(
              AnnotationMatchingPointcut.forMethodAnnotation(HoldfastLock.class), advice[order]);
      advisor.setOrder(order);
      context.registerBean("advice" + order, Advisor.class, () -> advisor);
    }
    context.refresh();
    return context.getBean(Jobs.class);
  }

  @AfterEach
  void close() {
    context.close();
    holdfast.close();
  }

  private static Object proceed(MethodInvocation call) {
    try {
      return ((ProxyMethodInvocation) call).invocableClone().proceed();
    } catch (Throwable thrown) {
      throw Exceptions.propagate(thrown);
    }
  }

  @SuppressWarnings("unchecked")
  private static <T> CompletableFuture<T> again(MethodInvocation call) {
    return (CompletableFuture<T>) proceed(call);
  }

  @Test
  void adviceMayRunTheMethodInParallel() throws Exception {
    Jobs jobs =
        start(
            call -> {
              FutureTask<Object> other = new FutureTask<>(() -> proceed(call));
              new Thread(other).start();
              return (Integer) proceed(call) + (Integer) other.get();
            },
            MethodInvocation::proceed);
    CyclicBarrier both = new CyclicBarrier(2);
    assertThat(jobs.value(() -> both.await(30, SECONDS) + 1)).isEqualTo(3);
  }

  @Test
  void aRetryDoesNotOverlapASubscriptionWhoseCancellationACacheHides() {
    Jobs jobs =
        start(
            call -> {
              ((Flux<?>) proceed(call)).subscribe().dispose();
              return proceed(call);
            },
            call -> ((Flux<?>) proceed(call)).cache());
    Sinks.One<String> work = Sinks.one();
    try {
      assertThatThrownBy(() -> jobs.flux(work.asMono().flux()).blockLast(Duration.ofSeconds(30)))
          .hasMessageContaining("the earlier attempt is still running");
    } finally {
      work.tryEmitEmpty().orThrow();
    }
  }

  private static void assertNoSecondRun(Jobs jobs) {
    AtomicInteger runs = new AtomicInteger();
    CompletableFuture<String> work = new CompletableFuture<>();
    try {
      assertThatThrownBy(() -> jobs.future(runs, work).get(30, SECONDS))
          .hasMessageContaining("the earlier attempt is still running");
      assertThat(runs).hasValue(1);
    } finally {
      work.complete("done");
    }
  }

  @Test
  void aRetryDoesNotOverlapARunThatATimeLimitHasAbandoned() {
    assertNoSecondRun(
        start(
            RETRY,
            call -> {
              Object unused = call.proceed();
              return CompletableFuture.failedFuture(new TimeoutException());
            }));
  }

  @Test
  void aRetryDoesNotOverlapARunThatAFallbackHasAbandoned() {
    assertNoSecondRun(
        start(
            call -> again(call).thenCompose(fallback -> again(call)),
            call -> {
              Object unused = call.proceed();
              return CompletableFuture.completedFuture("fallback");
            }));
  }

  @Test
  void aRetryDoesNotOverlapARunWhoseFutureItHasCancelled() {
    assertNoSecondRun(
        start(
            call -> {
              again(call).cancel(true);
              return again(call);
            }));
  }
}
