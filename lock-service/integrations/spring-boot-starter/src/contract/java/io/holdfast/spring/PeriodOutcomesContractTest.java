package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.CurrentLease;
import io.holdfast.client.JobRun.Outcome;
import io.holdfast.client.Lease;
import io.holdfast.client.LeaseLostException;
import io.holdfast.spring.HoldfastSkips.Reason;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import org.aspectj.lang.ProceedingJoinPoint;
import org.aspectj.lang.annotation.Around;
import org.aspectj.lang.annotation.Aspect;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.EnableAspectJAutoProxy;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import reactor.core.publisher.Mono;

/** What is recorded for a period, and what its standbys do. */
@Timeout(120)
class PeriodOutcomesContractTest extends PeriodFixture {
  private static final Runnable FAILURE = PeriodOutcomesContractTest::fail;

  private static void fail() {
    throw new ArithmeticException("the work failed");
  }

  /** What the jobs of one instance do. */
  static class Script {
    volatile Runnable commit = () -> {};
    volatile Supplier<?> result = () -> "done";
  }

  abstract static class Job {
    @Autowired Runs runs;
    @Autowired Script script;
  }

  static class Standby extends Job {
    @Scheduled(cron = NIGHTLY, zone = "UTC")
    @HoldfastLock(value = "job", oncePerPeriod = true, waitFor = "1h")
    public void report() {
      runs.run();
    }
  }

  static class TwoAttempts extends Job {
    @Scheduled(cron = NIGHTLY, zone = "UTC")
    @HoldfastLock(value = "job", oncePerPeriod = true, waitFor = "0s", maxAttempts = 2)
    public void report() {
      runs.run();
    }
  }

  private ManualScheduler scheduler(Class<?> job) {
    return start(job, Script.class).scheduler();
  }

  private static Script script(Instance instance) {
    return instance.context().getBean(Script.class);
  }

  /** The first run lets another instance stand by, and then ends as given. */
  private CompletableFuture<Boolean> withStandby(Runnable end) {
    ManualScheduler standby = scheduler(Standby.class);
    CompletableFuture<Boolean> ticked = new CompletableFuture<>();
    runs.work =
        () -> {
          runs.work = () -> {};
          new Thread(
                  () -> {
                    standby.tick();
                    ticked.complete(true);
                  })
              .start();
          await("a standby").until(() -> job().waiting() == 1);
          end.run();
        };
    return ticked;
  }

  @Test
  void aStandbyIsDoneWhenTheRunSucceeds() {
    CompletableFuture<Boolean> standby = withStandby(() -> {});
    scheduler(Standby.class).tick();
    standby.join();

    assertThat(runs.all).containsExactly(FIRST + " #1");
  }

  @Test
  void aStandbyTakesOverWhenTheRunFails() {
    CompletableFuture<Boolean> standby = withStandby(FAILURE);
    assertThatThrownBy(scheduler(Standby.class)::tick).isInstanceOf(ArithmeticException.class);
    standby.join();

    awaitOutcome(FIRST, 2, Outcome.SUCCEEDED);
  }

  @Test
  void aStandbyTakesOverAPeriodThatIsGivenBackAsTheSameAttempt() {
    CompletableFuture<Boolean> standby = withStandby(() -> CurrentLease.get().giveBack());
    scheduler(Standby.class).tick();
    standby.join();

    assertThat(runs.all).containsExactly(FIRST + " #1", FIRST + " #1");
    awaitOutcome(FIRST, 1, Outcome.SUCCEEDED);
  }

  @Test
  void aRunThatLosesItsLockIsToldThatItsSuccessIsNotRecorded() {
    CompletableFuture<Boolean> standby =
        withStandby(
            () -> {
              Lease lease = CurrentLease.get();
              holdfast.expire(lease.session());
              await("the loss").until(() -> !lease.isValid());
            });
    assertThatThrownBy(scheduler(Standby.class)::tick)
        .isInstanceOf(LeaseLostException.class)
        .hasMessageContaining("not recorded");
    standby.join();

    awaitOutcome(FIRST, 2, Outcome.SUCCEEDED);
  }

  @Test
  void aTickThatDoesNotWaitIsSkippedWhileTheJobRunsElsewhere() {
    Instance other = start(TwoAttempts.class, Script.class);
    runs.work = () -> CompletableFuture.runAsync(other.scheduler()::tick).join();
    scheduler(Standby.class).tick();

    assertThat(runs.all).hasSize(1);
    assertThat(other.skips(Reason.RUNNING)).isOne();
    assertThat(log)
        .anyMatch(line -> line.matches("INFO .* running elsewhere .* by .+: running since .*"));
  }

  @Test
  void aPeriodIsDoneAfterItsAttempts() {
    runs.work = FAILURE;
    assertThatThrownBy(scheduler(TwoAttempts.class)::tick).isInstanceOf(ArithmeticException.class);
    assertThatThrownBy(scheduler(TwoAttempts.class)::tick).isInstanceOf(ArithmeticException.class);
    scheduler(TwoAttempts.class).tick();

    assertThat(runs.all).containsExactly(FIRST + " #1", FIRST + " #2");
    assertThat(warnings()).singleElement().asString().contains("is done", "attempt 2", "failed at");
  }

  @Test
  void workThatReleasesItsOwnLeaseHasFailedWithAWarning() {
    runs.work = () -> CurrentLease.get().close();
    scheduler(Standby.class).tick();
    awaitOutcome(FIRST, 1, Outcome.FAILED);

    runs.work = () -> CurrentLease.get().succeed();
    scheduler(Standby.class).tick();
    awaitOutcome(FIRST, 2, Outcome.SUCCEEDED);

    assertThat(warnings()).singleElement().asString().contains("attempt 1", "its own lease");
  }

  static class Transactions extends AbstractPlatformTransactionManager {
    private static final long serialVersionUID = 1L;

    @Autowired transient Script script;

    @Override
    protected Object doGetTransaction() {
      return new Object();
    }

    @Override
    protected void doBegin(Object transaction, TransactionDefinition definition) {}

    @Override
    protected void doCommit(DefaultTransactionStatus status) {
      script.commit.run();
    }

    @Override
    protected void doRollback(DefaultTransactionStatus status) {}
  }

  @EnableTransactionManagement
  static class InTransaction extends Job {
    @Transactional
    @Scheduled(cron = NIGHTLY, zone = "UTC")
    @HoldfastLock(value = "job", oncePerPeriod = true)
    public void report() {
      runs.run();
    }
  }

  private Instance inTransaction() {
    return start(InTransaction.class, Script.class, Transactions.class);
  }

  @Test
  void aSuccessIsRecordedOnlyAfterTheCommit() {
    Instance instance = inTransaction();
    List<Boolean> heldAtCommit = new CopyOnWriteArrayList<>();
    script(instance).commit = () -> heldAtCommit.add(CurrentLease.get().isValid());
    instance.scheduler().tick();

    assertThat(heldAtCommit).containsExactly(true);
    awaitOutcome(FIRST, 1, Outcome.SUCCEEDED);
  }

  @Test
  void aFailedCommitIsNoSuccess() {
    Instance instance = inTransaction();
    script(instance).commit = FAILURE;

    assertThatThrownBy(instance.scheduler()::tick).isInstanceOf(ArithmeticException.class);
    awaitOutcome(FIRST, 1, Outcome.FAILED);
  }

  @Test
  void aRollbackIsNoSuccessAlthoughTheMethodReturns() {
    runs.work = () -> TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
    inTransaction().scheduler().tick();

    awaitOutcome(FIRST, 1, Outcome.FAILED);
  }

  @Test
  void aJobInATransactionCanGiveItsPeriodBackAlsoInARunByHand() {
    runs.work = () -> CurrentLease.get().giveBack();
    Instance instance = inTransaction();
    instance.scheduler().tick();
    instance.context().getBean(InTransaction.class).report();

    awaitOutcome(FIRST, 1, Outcome.GIVEN_BACK);
    assertThat(warnings()).isEmpty();
  }

  @Aspect
  @EnableAspectJAutoProxy
  static class Fallback {
    @Around("execution(void report())")
    public void swallow(ProceedingJoinPoint call) throws Throwable {
      try {
        call.proceed();
      } catch (ArithmeticException ignored) {
        // As a circuit breaker's fallback does.
      }
    }
  }

  @Aspect
  @EnableAspectJAutoProxy
  static class SwitchedOff {
    @Around("execution(void report())")
    public void omit(ProceedingJoinPoint call) {}
  }

  @Test
  void aFailureThatOtherAdviceHidesIsNoSuccess() {
    runs.work = FAILURE;
    start(Standby.class, Script.class, Fallback.class).scheduler().tick();

    awaitOutcome(FIRST, 1, Outcome.FAILED);
  }

  @Test
  void aPeriodIsGivenBackIfOtherAdviceDoesNotCallTheMethod() {
    start(Standby.class, Script.class, SwitchedOff.class).scheduler().tick();

    awaitOutcome(FIRST, 1, Outcome.GIVEN_BACK);
  }

  @EnableAsync
  static class OfFuture extends Job {
    @Async
    @Scheduled(cron = NIGHTLY, zone = "UTC")
    @HoldfastLock(value = "job", oncePerPeriod = true)
    public Future<?> report() {
      runs.run();
      return (Future<?>) script.result.get();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @SuppressWarnings("FutureReturnValueIgnored") // The script hands futures on as objects.
  void aPeriodHasTheOutcomeOfTheMethodsFuture(boolean succeeds) {
    Runnable work = succeeds ? () -> {} : FAILURE;
    Outcome outcome = succeeds ? Outcome.SUCCEEDED : Outcome.FAILED;
    Instance instance = start(OfFuture.class, Script.class);

    CompletableFuture<Boolean> gate = new CompletableFuture<>();
    script(instance).result = () -> gate.thenRun(work);
    instance.scheduler().tick();
    await("the run").until(() -> gate.getNumberOfDependents() == 1);
    awaitOutcome(FIRST, 1, Outcome.RUNNING);
    gate.complete(true);
    awaitOutcome(FIRST, 1, outcome);

    FutureTask<Boolean> task = new FutureTask<>(work, true);
    script(instance).result = () -> task;
    instance.scheduler().tick();
    task.run();
    awaitOutcome(SECOND, 1, outcome);
  }

  @EnableTransactionManagement
  static class OfMono extends Job {
    @Transactional
    @Scheduled(cron = NIGHTLY, zone = "UTC")
    @HoldfastLock(value = "job", oncePerPeriod = true)
    public Mono<?> report() {
      runs.run();
      return (Mono<?>) script.result.get();
    }
  }

  static class ReactiveTransactions {
    @Bean
    ProbedTransactions transactions(Script script) {
      return new ProbedTransactions(Mono.fromRunnable(() -> script.commit.run()));
    }
  }

  private Instance reactive(Mono<?> result) {
    Instance instance = start(OfMono.class, Script.class, ReactiveTransactions.class);
    script(instance).result = () -> result;
    return instance;
  }

  @Test
  void aPublisherSucceedsOnlyIfItCompletesAndCommits() {
    reactive(Mono.fromRunnable(FAILURE)).scheduler().tick();
    awaitOutcome(FIRST, 1, Outcome.FAILED);

    Instance uncommitted = reactive(Mono.just(1));
    script(uncommitted).commit = FAILURE;
    uncommitted.scheduler().tick();
    awaitOutcome(FIRST, 2, Outcome.FAILED);

    reactive(Mono.just(1)).scheduler().tick();
    awaitOutcome(FIRST, 3, Outcome.SUCCEEDED);
  }

  @Test
  void aCancelledPublisherIsNoSuccess() {
    CompletableFuture<Boolean> subscribed = new CompletableFuture<>();
    Instance instance = reactive(Mono.never().doOnSubscribe(it -> subscribed.complete(true)));
    instance.scheduler().tick();
    subscribed.join();
    instance.context().getBean(ScheduledAnnotationBeanPostProcessor.class).destroy();

    awaitOutcome(FIRST, 1, Outcome.FAILED);
  }
}
