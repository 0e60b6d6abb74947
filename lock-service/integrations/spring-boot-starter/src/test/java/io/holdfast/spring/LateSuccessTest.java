package io.holdfast.spring;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.resilience4j.timelimiter.TimeLimiter;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.LockInfo;
import io.holdfast.fixtures.Waits;
import io.holdfast.testing.InMemoryHoldfast;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeoutException;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.aop.Advisor;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.EnableAspectJAutoProxy;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.interceptor.MatchAlwaysTransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionInterceptor;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;

/** Whether the lock is kept if the method ends after its call has failed. */
class LateSuccessTest {
  @EnableAspectJAutoProxy
  static class Jobs {
    @HoldfastLock(
        value = "job",
        waitFor = "0s",
        whenBusy = WhenBusy.SKIP,
        keepFor = "1h",
        keepAfterFailure = false)
    public CompletableFuture<String> run(CompletableFuture<String> work) {
      return work;
    }
  }

  private static final class FailingCommits extends AbstractPlatformTransactionManager {
    private static final long serialVersionUID = 1L;

    @Override
    protected Object doGetTransaction() {
      return new Object();
    }

    @Override
    protected void doBegin(Object transaction, TransactionDefinition definition) {}

    @Override
    protected void doCommit(DefaultTransactionStatus status) {
      throw new TransactionSystemException("no commit");
    }

    @Override
    protected void doRollback(DefaultTransactionStatus status) {}
  }

  private final InMemoryHoldfast holdfast = InMemoryHoldfast.inRealTime();
  private final AnnotationConfigApplicationContext context =
      new AnnotationConfigApplicationContext();
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final CompletableFuture<String> work = new CompletableFuture<>();

  private final MethodInterceptor timeLimit =
      call -> {
        CompletableFuture<?> run = (CompletableFuture<?>) call.proceed();
        return TimeLimiter.of(Duration.ofMillis(10)).executeCompletionStage(timer, () -> run);
      };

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
    timer.shutdownNow();
  }

  private void assertTimesOut(Jobs jobs) {
    assertThatThrownBy(() -> jobs.run(work).get(30, SECONDS))
        .hasCauseInstanceOf(TimeoutException.class);
  }

  private boolean isKeptAfterTheRelease() throws InterruptedException {
    var reads = context.getBean(HoldfastClient.class).reads();
    Waits.await("the release")
        .until(() -> reads.lock("job").holders().stream().allMatch(LockInfo.Holder::kept));
    return !reads.lock("job").holders().isEmpty();
  }

  @Test
  void aSuccessAfterTheTimeLimitKeepsTheLockAndLaterCallsFail() throws Exception {
    Jobs jobs = start(timeLimit);
    assertTimesOut(jobs);
    work.complete("done");
    assertThat(isKeptAfterTheRelease()).isTrue();
    assertThatThrownBy(() -> jobs.run(work).get(30, SECONDS))
        .hasMessageContaining("an earlier call failed");
  }

  @Test
  void aFailureAfterTheTimeLimitKeepsNothing() throws Exception {
    assertTimesOut(start(timeLimit));
    work.completeExceptionally(new IllegalStateException());
    assertThat(isKeptAfterTheRelease()).isFalse();
  }

  @Test
  void adviceThatFailsAfterALateSuccessKeepsNothing() throws Exception {
    assertTimesOut(
        start(
            timeLimit,
            call ->
                ((CompletableFuture<?>) call.proceed())
                    .thenCompose(
                        done -> CompletableFuture.failedFuture(new IllegalStateException()))));
    work.complete("done");
    assertThat(isKeptAfterTheRelease()).isFalse();
  }

  @Test
  void aFailedCommitKeepsNothingAlthoughTheFutureSucceedsLater() throws Exception {
    TransactionManager manager = new FailingCommits();
    Jobs jobs =
        start(
            timeLimit,
            new TransactionInterceptor(manager, new MatchAlwaysTransactionAttributeSource()));
    assertThatThrownBy(() -> jobs.run(work).get(30, SECONDS)).hasMessageContaining("no commit");
    work.complete("done");
    assertThat(isKeptAfterTheRelease()).isFalse();
  }
}
