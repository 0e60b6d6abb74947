package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.CurrentLease;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.JobRun;
import io.holdfast.client.Lease;
import io.holdfast.client.LeaseLostException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.TransactionDefinition;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Work that outlasts the shutdown timeout, or whose client is closed under it. */
@Timeout(60)
class ClosingTest extends PeriodFixture {
  private final CompletableFuture<Lease> begun = new CompletableFuture<>();
  private final CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();

  static class Work {
    @HoldfastLock("job")
    public void blocking(Runnable work) {
      work.run();
    }

    @HoldfastLock("job")
    public CompletableFuture<Void> future(Runnable work) {
      return onAnotherThread(work);
    }

    @HoldfastLock("job")
    @SuppressWarnings("FutureReturnValueIgnored") // The guard finds it in the result.
    public Object plainFuture(Runnable work) {
      Lease lease = CurrentLease.get();
      FutureTask<Boolean> task = new FutureTask<>(() -> under(lease, work), true);
      new Thread(task).start();
      return task;
    }

    @HoldfastLock("job")
    public Mono<Void> mono(Runnable work) {
      return Mono.fromFuture(onAnotherThread(work));
    }

    @HoldfastLock(value = "job", keepFor = "1h", keepAfterFailure = false)
    public Flux<Long> endless(CompletableFuture<Lease> begun) {
      begun.complete(CurrentLease.get());
      return Flux.interval(Duration.ofMillis(5)).onBackpressureDrop();
    }

    private static CompletableFuture<Void> onAnotherThread(Runnable work) {
      Lease lease = CurrentLease.get();
      return CompletableFuture.runAsync(() -> under(lease, work), task -> new Thread(task).start());
    }

    private static void under(Lease lease, Runnable work) {
      CurrentLease.Scope scope = CurrentLease.enter(lease);
      work.run();
      scope.close();
    }
  }

  static class Leader {
    @LeaderOnly("job")
    public void blocking(Runnable work) {
      work.run();
    }

    @LeaderOnly("job")
    public CompletableFuture<Void> future(Runnable work) {
      return Work.onAnotherThread(work);
    }

    @LeaderOnly(value = "job", interruptOnLoss = true)
    public void interruptible(CompletableFuture<Lease> begun) throws InterruptedException {
      begun.complete(CurrentLease.get());
      new CountDownLatch(1).await();
    }
  }

  static class Nightly {
    private final Runs runs;

    Nightly(Runs runs) {
      this.runs = runs;
    }

    @Scheduled(cron = NIGHTLY, zone = "UTC")
    @HoldfastLock(value = "job", oncePerPeriod = true)
    public void report() {
      runs.run();
    }
  }

  ClosingTest() {
    properties.put("spring.lifecycle.timeout-per-shutdown-phase", "50ms");
    clients = () -> holdfast.newClient(it -> it.requestTimeout(Duration.ofMillis(500)));
  }

  @AfterEach
  void endTheWork() {
    mayEnd.complete(true);
  }

  private void work() {
    begun.complete(CurrentLease.get());
    mayEnd.join();
  }

  private static Future<?> inBackground(Callable<?> call) {
    FutureTask<?> task = new FutureTask<>(call);
    new Thread(task).start();
    return task;
  }

  private void close(Instance instance, boolean context) {
    begun.join();
    if (context) {
      instance.context().close();
    } else {
      instance.context().getBean(HoldfastClient.class).close();
    }
  }

  private void assertHeldUntilTheWorkEnds() throws InterruptedException {
    assertThat(begun.join().isValid()).isFalse();
    assertThat(observer.lock("job").tryAcquire()).isEmpty();
    mayEnd.complete(true);
    observer.lock("job").acquire(Duration.ofSeconds(5)).release();
  }

  static Stream<Arguments> calls() {
    return Stream.of(
            "blocking", "future", "plain future", "mono", "leader", "leader's future", "tick")
        .flatMap(kind -> Stream.of(Arguments.of(kind, true), Arguments.of(kind, false)));
  }

  private boolean call(String kind, Instance instance) {
    var beans = instance.context();
    switch (kind) {
      case "blocking" -> beans.getBean(Work.class).blocking(this::work);
      case "future" -> beans.getBean(Work.class).future(this::work).join();
      case "plain future" -> beans.getBean(Work.class).plainFuture(this::work);
      case "mono" -> beans.getBean(Work.class).mono(this::work).block();
      case "leader" -> beans.getBean(Leader.class).blocking(this::work);
      case "leader's future" -> beans.getBean(Leader.class).future(this::work).join();
      default -> instance.scheduler().tick();
    }
    return true;
  }

  @ParameterizedTest
  @MethodSource("calls")
  void aCallKeepsItsLockUntilItsWorkHasEndedAndThenFails(String kind, boolean context)
      throws Exception {
    runs.work = this::work;
    Instance instance =
        kind.startsWith("leader") ? start(Leader.class) : start(Work.class, Nightly.class);
    Future<?> call = inBackground(() -> call(kind, instance));
    close(instance, context);

    assertHeldUntilTheWorkEnds();
    assertThatThrownBy(call::get).hasStackTraceContaining(LeaseLostException.class.getName());
    if (kind.equals("tick")) {
      awaitOutcome(FIRST, 1, JobRun.Outcome.FAILED);
    }
  }

  @Test
  void anEndlessPublisherEndsAtItsNextElementAndIsNoSuccess() throws Exception {
    Instance instance = start(Work.class);
    Future<?> call = instance.context().getBean(Work.class).endless(begun).then().toFuture();
    close(instance, true);

    assertThatThrownBy(call::get).hasCauseInstanceOf(LeaseLostException.class);
    observer.lock("job").acquire(Duration.ofSeconds(5)).release();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void interruptOnLossAppliesToALeadersCall(boolean context) {
    Instance instance = start(Leader.class);
    Leader leader = instance.context().getBean(Leader.class);
    Future<?> call =
        inBackground(
            () -> {
              leader.interruptible(begun);
              return true;
            });
    close(instance, context);

    assertThatThrownBy(call::get).hasCauseInstanceOf(InterruptedException.class);
  }

  static class Database {
    @Bean
    DataSourceTransactionManager manager() {
      return new DataSourceTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:closing"));
    }
  }

  @Test
  void aTransactionKeepsTheLockThatItHasReleased() throws Exception {
    Instance instance = start(Database.class);
    HoldfastClient client = instance.context().getBean(HoldfastClient.class);
    var manager = instance.context().getBean(DataSourceTransactionManager.class);
    Future<?> call =
        inBackground(
            () -> {
              var transaction = manager.getTransaction(TransactionDefinition.withDefaults());
              Lease lease = client.lock("job").acquire();
              lease.release();
              begun.complete(lease);
              mayEnd.join();
              manager.commit(transaction);
              return true;
            });
    close(instance, true);

    assertHeldUntilTheWorkEnds();
    assertThat(call.get()).isEqualTo(true);
  }
}
