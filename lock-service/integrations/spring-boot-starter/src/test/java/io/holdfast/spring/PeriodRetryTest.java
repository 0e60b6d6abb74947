package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.JobRun.Outcome;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.Scheduled;
import reactor.core.publisher.Mono;

/** Spring's own retry is outside the guard, and may change threads. It needs Spring 7. */
class PeriodRetryTest extends PeriodFixture {
  @EnableAsync
  @EnableResilientMethods
  static class Blocking {
    @Autowired Runs runs;

    @Async
    @Retryable(delay = 1)
    @Scheduled(cron = NIGHTLY, zone = "UTC")
    @HoldfastLock(value = "job", oncePerPeriod = true)
    public void report() {
      runs.run();
    }
  }

  @EnableResilientMethods
  static class Reactive {
    @Autowired Runs runs;

    @Retryable(delay = 1)
    @Scheduled(cron = NIGHTLY, zone = "UTC")
    @HoldfastLock(value = "job", oncePerPeriod = true)
    public Mono<Void> report() {
      runs.run();
      return Mono.empty();
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {Blocking.class, Reactive.class})
  void aRetryIsTheNextAttemptAtTheSamePeriod(Class<?> job) {
    runs.work =
        () -> {
          runs.work = () -> {};
          throw new ArithmeticException("the first attempt failed");
        };
    start(job).scheduler().tick();

    awaitOutcome(FIRST, 2, Outcome.SUCCEEDED);
    assertThat(runs.all).containsExactly(FIRST + " #1", FIRST + " #2");
  }
}
