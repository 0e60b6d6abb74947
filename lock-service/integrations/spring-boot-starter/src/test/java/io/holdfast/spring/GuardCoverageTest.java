package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.holdfast.client.AcquireTimeoutException;
import io.holdfast.client.CurrentLease;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import io.holdfast.client.LeaseLostException;
import io.holdfast.spring.boot.HoldfastAutoConfiguration;
import io.holdfast.spring.boot.HoldfastShedLockAutoConfiguration;
import io.holdfast.spring.boot.HoldfastSkipMetricsAutoConfiguration;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.aop.Advisor;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.BeanNameAware;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.EnableAspectJAutoProxy;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.retry.annotation.Backoff;
import org.springframework.retry.annotation.EnableRetry;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Mono;

/** Work that a method's signature does not show, and mistakes in annotations. */
@Timeout(120)
class GuardCoverageTest {
  private final DriverManagerDataSource source =
      new DriverManagerDataSource("jdbc:h2:mem:coverage;DB_CLOSE_DELAY=-1");
  private final DataSourceTransactionManager manager = new DataSourceTransactionManager(source);
  private final ApplicationContextRunner runner =
      new ApplicationContextRunner()
          .withPropertyValues("holdfast.endpoints=in-memory")
          .withBean(DataSourceTransactionManager.class, () -> manager)
          .withConfiguration(
              AutoConfigurations.of(
                  HoldfastAutoConfiguration.class, HoldfastShedLockAutoConfiguration.class));

  @EnableTransactionManagement
  static class Transactions {}

  @EnableSchedulerLock(defaultLockAtMostFor = "1h")
  static class ShedLock {}

  static class Jobs {
    @HoldfastLock(value = "x", waitFor = "0s")
    public void locked(Runnable work) {
      work.run();
    }

    @LeaderOnly("election")
    public void leading(Runnable work) {
      work.run();
    }

    @HoldfastLock("x")
    public <T> T generic(T result) {
      return result;
    }

    @HoldfastLock("x")
    public Mono<Object> mono(Runnable work) {
      return Mono.fromRunnable(work);
    }

    @Transactional
    @SchedulerLock(name = "job")
    public void transactional(Runnable work) {
      work.run();
    }
  }

  private static boolean isHeld(ApplicationContext context, String lock) {
    return !context
        .getBean(HoldfastClient.class)
        .reads()
        .lockAsync(lock)
        .join()
        .holders()
        .isEmpty();
  }

  private static void lose(ApplicationContext context, Lease lease) {
    CompletableFuture<Object> lost = new CompletableFuture<>();
    lease.onLost(lost::complete);
    try {
      context.getBean(HoldfastClient.class).forceRelease(lease.lock());
    } catch (InterruptedException interrupted) {
      throw new AssertionError(interrupted);
    }
    lost.join();
  }

  @Test
  void aTransactionInsideTheMethodIsRolledBackAfterALoss() {
    JdbcTemplate jdbc = new JdbcTemplate(source);
    jdbc.execute("create table writes (id int)");
    manager.setTransactionExecutionListeners(List.of());
    runner
        .withUserConfiguration(Transactions.class, Jobs.class)
        .run(
            context -> {
              Jobs jobs = context.getBean(Jobs.class);
              TransactionTemplate template = new TransactionTemplate(manager);
              Runnable write = () -> jdbc.update("insert into writes values (1)");
              List<Consumer<Runnable>> guards = List.of(jobs::locked, jobs::leading);
              List<Consumer<Runnable>> transactions =
                  List.of(
                      jobs::transactional, work -> template.executeWithoutResult(it -> work.run()));
              for (Consumer<Runnable> guard : guards) {
                for (Consumer<Runnable> transaction : transactions) {
                  AtomicBoolean ran = new AtomicBoolean();
                  Runnable work =
                      () -> {
                        ran.set(true);
                        lose(context, CurrentLease.get());
                        transaction.accept(write);
                      };
                  Throwable thrown = null;
                  // Calls are skipped until the instance leads.
                  while (!ran.get() && !Thread.currentThread().isInterrupted()) {
                    thrown = catchThrowable(() -> guard.accept(work));
                    LockSupport.parkNanos(1_000_000);
                  }
                  assertThat(thrown).isInstanceOf(LeaseLostException.class);
                  assertThat(jdbc.queryForList("select id from writes")).isEmpty();
                }
              }
              jobs.transactional(write);
              jobs.locked(() -> jobs.transactional(write));
              jobs.locked(
                  () -> {
                    CurrentLease.get().release();
                    jobs.transactional(write);
                  });
              assertThat(jdbc.queryForList("select id from writes")).hasSize(3);
            });
  }

  static class Orders {
    @Transactional
    @HoldfastLock("joined")
    public void joinTheCallersTransaction() {}

    @Transactional(propagation = Propagation.REQUIRES_NEW)
    @HoldfastLock("own")
    public void startATransaction() {}
  }

  @Test
  void onlyAMethodWithItsOwnTransactionReleasesBeforeTheCallerCommits() {
    runner
        .withUserConfiguration(Transactions.class, Orders.class)
        .run(
            context -> {
              Orders orders = context.getBean(Orders.class);
              new TransactionTemplate(manager)
                  .executeWithoutResult(
                      status -> {
                        orders.joinTheCallersTransaction();
                        orders.startATransaction();
                        assertThat(isHeld(context, "joined")).isTrue();
                        assertThat(isHeld(context, "own")).isFalse();
                      });
              assertThat(isHeld(context, "joined")).isFalse();
            });
  }

  static class LosesEarly {
    @Transactional
    @HoldfastLock(value = "x", interruptOnLoss = true)
    public CompletableFuture<String> run(HoldfastClient client) {
      assertThatThrownBy(
              () -> {
                client.forceRelease("x");
                new CountDownLatch(1).await();
              })
          .isInstanceOf(InterruptedException.class);
      return new CompletableFuture<>();
    }
  }

  @Test
  void aLossBeforeTheMethodReturnsItsFutureEndsTheTransaction() {
    runner
        .withUserConfiguration(Transactions.class, LosesEarly.class)
        .run(
            context -> {
              LosesEarly job = context.getBean(LosesEarly.class);
              assertThatThrownBy(() -> job.run(context.getBean(HoldfastClient.class)).get())
                  .hasCauseInstanceOf(LeaseLostException.class);
              assertThat(TransactionSynchronizationManager.hasResource(source)).isFalse();
            });
  }

  @Test
  void shedLockOutlastsTheCommitInAnyOrder() {
    for (ApplicationContextRunner ordered :
        List.of(
            runner.withUserConfiguration(Transactions.class, ShedLock.class, Jobs.class),
            runner.withUserConfiguration(ShedLock.class, Transactions.class, Jobs.class))) {
      ordered.run(
          context -> {
            AtomicBoolean held = new AtomicBoolean();
            TransactionSynchronization probe =
                new TransactionSynchronization() {
                  @Override
                  public void afterCommit() {
                    held.set(isHeld(context, "shedlock/job"));
                  }
                };
            context
                .getBean(Jobs.class)
                .transactional(
                    () -> TransactionSynchronizationManager.registerSynchronization(probe));
            assertThat(held).isTrue();
            assertThat(isHeld(context, "shedlock/job")).isFalse();
          });
    }
  }

  @EnableResilientMethods
  static class SpringRetries {
    @org.springframework.resilience.annotation.Retryable(delay = 1)
    @SchedulerLock(name = "job", lockAtLeastFor = "10m")
    public void run(Runnable work) {
      work.run();
    }

    /** Makes the guards rearrange this bean too. */
    @HoldfastLock("x")
    public void other() {}
  }

  @EnableRetry
  static class LibraryRetries {
    @org.springframework.retry.annotation.Retryable(backoff = @Backoff(1))
    @SchedulerLock(name = "job", lockAtLeastFor = "10m")
    public void run(Runnable work) {
      work.run();
    }
  }

  @Test
  void shedLockEnclosesRetriesAndItsSkipsAreCounted() {
    for (Class<?> type : List.of(SpringRetries.class, LibraryRetries.class)) {
      runner
          .withUserConfiguration(ShedLock.class, type)
          .withConfiguration(AutoConfigurations.of(HoldfastSkipMetricsAutoConfiguration.class))
          .run(
              context -> {
                MeterRegistry meters = new SimpleMeterRegistry();
                context.getBeanProvider(MeterBinder.class).forEach(it -> it.bindTo(meters));
                AtomicInteger runs = new AtomicInteger();
                Runnable failsOnce = () -> assertThat(1 / runs.getAndIncrement()).isOne();
                for (int call = 0; call < 2; call++) {
                  type.getMethod("run", Runnable.class).invoke(context.getBean(type), failsOnce);
                }
                assertThat(runs).as("the retry runs, the second call does not").hasValue(2);
                assertThat(skipped(meters, "shedlock")).isOne();
                assertThat(skipped(meters, "annotation")).isZero();
              });
    }
  }

  @Test
  void shedLockStaysInsideOfAdviceThatChangesThreads() {
    List<Runnable> later = new CopyOnWriteArrayList<>();
    MethodInterceptor queues =
        call -> {
          later.add(() -> assertThat(catchThrowable(call::proceed)).isNull());
          return null;
        };
    DefaultPointcutAdvisor own =
        new DefaultPointcutAdvisor(
            AnnotationMatchingPointcut.forMethodAnnotation(SchedulerLock.class), queues);
    own.setOrder(1);
    runner
        .withUserConfiguration(Aspects.class, ShedLock.class, Queued.class)
        .withBean(Advisor.class, () -> own)
        .run(
            context -> {
              AtomicBoolean held = new AtomicBoolean();
              context.getBean(Queued.class).run(() -> held.set(isHeld(context, "shedlock/job")));
              later.forEach(Runnable::run);
              assertThat(held).isTrue();
            });
  }

  @EnableAspectJAutoProxy
  static class Aspects {}

  @EnableResilientMethods
  static class Queued {
    @SchedulerLock(name = "job")
    public void run(Runnable work) {
      work.run();
    }

    @org.springframework.resilience.annotation.Retryable
    public void other() {}
  }

  static class Kept {
    @HoldfastLock(value = "x", waitFor = "0s", whenBusy = WhenBusy.SKIP, keepFor = "10m")
    public void run() {}
  }

  @Test
  void skippedCallsAreAMetric() {
    runner
        .withBean(Kept.class)
        .withConfiguration(AutoConfigurations.of(HoldfastSkipMetricsAutoConfiguration.class))
        .run(
            context -> {
              MeterRegistry meters = new SimpleMeterRegistry();
              context.getBeanProvider(MeterBinder.class).forEach(it -> it.bindTo(meters));
              for (int call = 0; call < 3; call++) {
                context.getBean(Kept.class).run();
              }
              assertThat(skipped(meters, "annotation")).isEqualTo(2);
            });
  }

  private static double skipped(MeterRegistry meters, String source) {
    return meters
        .get("holdfast.calls.skipped")
        .tags("source", source, "reason", "busy")
        .functionCounter()
        .count();
  }

  @Test
  @SuppressWarnings("FutureReturnValueIgnored") // Nested futures are the subject.
  void workInsideAGenericResultIsAwaitedOrRefused() {
    runner
        .withBean(Jobs.class)
        .run(
            context -> {
              Jobs jobs = context.getBean(Jobs.class);
              Callable<String> task = () -> "";
              for (Object lazy : List.of(task, List.of(Mono.empty()))) {
                assertThatThrownBy(() -> jobs.generic(lazy))
                    .hasMessageContaining("after the release");
              }
              AtomicBoolean held = new AtomicBoolean();
              FutureTask<String> plain =
                  new FutureTask<>(task) {
                    @Override
                    public String get() {
                      held.set(isHeld(context, "x"));
                      return "done";
                    }
                  };
              assertThat(jobs.generic(List.of(plain))).containsExactly(plain);
              assertThat(held).isTrue();

              CompletableFuture<String> inner = new CompletableFuture<>();
              var result = jobs.generic(CompletableFuture.completedFuture(inner));
              var lock = context.getBean(HoldfastClient.class).lock("x");
              assertThat(lock.tryAcquireAsync(Duration.ofMillis(200)).get()).isEmpty();
              inner.complete("done");
              assertThat((Object) result.get()).isSameAs(inner);
              assertThat(isHeld(context, "x")).isFalse();
            });
  }

  @Test
  void aTimeoutOnTheLockOfAnEnclosingPublisherHasAHint() {
    runner
        .withBean(Jobs.class)
        .run(
            context -> {
              Jobs jobs = context.getBean(Jobs.class);
              assertThatThrownBy(() -> jobs.mono(() -> jobs.locked(() -> {})).block())
                  .isInstanceOf(AcquireTimeoutException.class)
                  .hasStackTraceContaining("cannot re-enter");
              context.getBean(HoldfastClient.class).lock("x").acquireAsync().get();
              assertThat(catchThrowable(() -> jobs.locked(() -> {})))
                  .isInstanceOf(AcquireTimeoutException.class)
                  .hasNoSuppressedExceptions();
            });
  }

  static class Injected {
    @Autowired
    @HoldfastLock("x")
    public void set(Environment environment) {
      throw new AssertionError("ran without its lock");
    }
  }

  static class Named implements BeanNameAware {
    @Override
    @LeaderOnly("x")
    public void setBeanName(String name) {
      throw new AssertionError("ran without its lock");
    }
  }

  static final class Closed {
    @HoldfastLock("x")
    public void run() {}
  }

  static class Typo {
    @HoldfastLock("x/{idd.length}")
    public void run(String id) {}
  }

  static class VariableTypo {
    @HoldfastLock("x/{*#idd}")
    public void run(List<String> ids) {}
  }

  @Test
  void mistakesStopTheStart() {
    Map.of(
            Injected.class, "injection methods",
            Named.class, "injection methods",
            Closed.class, "Use a class that is not final",
            Typo.class, "no parameter idd",
            VariableTypo.class, "no parameter idd")
        .forEach(
            (type, why) ->
                runner
                    .withBean(type)
                    .run(context -> assertThat(context).getFailure().hasStackTraceContaining(why)));
  }
}
