package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.JobPeriod;
import io.holdfast.client.JobRun.Outcome;
import io.holdfast.client.Lease;
import io.holdfast.spring.HoldfastSkips.Reason;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.scheduling.annotation.Scheduled;
import reactor.core.publisher.Mono;

/** What becomes of standbys and runs when their application stops. */
@Timeout(120)
class PeriodShutdownContractTest extends PeriodFixture {
  abstract static class Job {
    @Autowired Runs runs;
  }

  static class Blocking extends Job {
    @Scheduled(cron = NIGHTLY, zone = "UTC")
    @HoldfastLock(value = "job", oncePerPeriod = true, waitFor = "1h")
    public void report() {
      runs.run();
    }
  }

  static class OfCompletedFuture extends Job {
    @Scheduled(cron = NIGHTLY, zone = "UTC")
    @HoldfastLock(value = "job", oncePerPeriod = true, waitFor = "1h")
    @SuppressWarnings("FutureReturnValueIgnored") // Spring refuses a declared CompletableFuture.
    public Object report() {
      runs.run();
      return CompletableFuture.completedFuture("done");
    }
  }

  static class OfPendingFuture extends Job {
    @Scheduled(cron = NIGHTLY, zone = "UTC")
    @HoldfastLock(value = "job", oncePerPeriod = true, waitFor = "1h")
    @SuppressWarnings("FutureReturnValueIgnored") // Spring refuses a declared CompletableFuture.
    public Object report() {
      CompletableFuture<Boolean> future = new CompletableFuture<>();
      new Thread(
              () -> {
                await("the return").until(() -> future.getNumberOfDependents() > 0);
                runs.work.run();
                future.complete(true);
              })
          .start();
      return future;
    }
  }

  static class OfMono extends Job {
    @Scheduled(cron = NIGHTLY, zone = "UTC")
    @HoldfastLock(value = "job", oncePerPeriod = true, waitFor = "1h")
    public Mono<Void> report() {
      return Mono.fromRunnable(runs.work);
    }
  }

  private Lease runElsewhere() throws InterruptedException {
    return observer.lock("job").oncePer(JobPeriod.beginningAt(Instant.parse(FIRST))).acquire(Duration.ZERO).lease();
  }

  private static Future<?> tickOnThePool(Instance instance) {
    return instance.scheduler().submit(instance.scheduler().dispatch());
  }

  /** The first step of a shutdown. */
  private static void beginToStop(Instance instance) {
    instance.context().publishEvent(new ContextClosedEvent(instance.context()));
  }

  @ParameterizedTest
  @ValueSource(classes = {Blocking.class, OfMono.class})
  void aStandbyWithdrawsBeforeAnyBeanIsStopped(Class<?> job) throws Exception {
    Lease elsewhere = runElsewhere();
    Instance standby = start(job);
    Future<?> tick = tickOnThePool(standby);
    await("the standby").until(() -> job().waiting() == 1);
    beginToStop(standby);
    await("the withdrawal").until(() -> job().waiting() == 0);
    tick.get();
    elsewhere.release();

    awaitOutcome(FIRST, 1, Outcome.FAILED);
    assertThat(standby.skips(Reason.STOPPING)).isOne();
    assertThat(warnings()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(classes = {Blocking.class, OfMono.class})
  void aTickDuringTheShutdownAsksForNothing(Class<?> job) throws Exception {
    Instance instance = start(job);
    Runnable tick = instance.scheduler().dispatch();
    beginToStop(instance);
    tick.run();

    assertThat(Thread.interrupted()).isFalse();
    assertThat(instance.skips(Reason.STOPPING)).isOne();
    assertThat(observer.reads().job("job")).isEmpty();
  }

  @Test
  void aRunByHandIsStillServedDuringTheShutdown() {
    Instance instance = start(Blocking.class);
    beginToStop(instance);
    instance.context().getBean(Blocking.class).report();

    assertThat(runs.all).containsExactly("by hand");
  }

  @Test
  void theEndOfAChildContextStopsNothing() {
    Instance instance = start(Blocking.class);
    try (GenericApplicationContext child = new GenericApplicationContext(instance.context())) {
      child.refresh();
    }
    instance.scheduler().tick();

    assertThat(runs.all).containsExactly(FIRST + " #1");
  }

  @ParameterizedTest
  @ValueSource(classes = {Blocking.class, OfCompletedFuture.class, OfPendingFuture.class, OfMono.class})
  void workThatFinishesDuringTheShutdownHasSucceeded(Class<?> job) throws Exception {
    Instance instance = start(job);
    runs.work = () -> beginToStop(instance);
    tickOnThePool(instance).get();

    awaitOutcome(FIRST, 1, Outcome.SUCCEEDED);
  }

  @ParameterizedTest
  @ValueSource(classes = {Blocking.class, OfCompletedFuture.class, OfPendingFuture.class, OfMono.class})
  void workThatReturnsAfterAnInterruptHasFailed(Class<?> job) throws Exception {
    CompletableFuture<Thread> worker = new CompletableFuture<>();
    runs.work =
        () -> {
          try {
            worker.complete(Thread.currentThread());
            new CountDownLatch(1).await();
          } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
          }
        };
    Instance instance = start(job);
    Future<?> tick = tickOnThePool(instance);
    Thread thread = worker.get();
    beginToStop(instance);
    thread.interrupt();
    tick.get();

    awaitOutcome(FIRST, 1, Outcome.FAILED);
    assertThat(warnings()).singleElement().asString().contains("counts as failed", "interrupted");
  }
}
