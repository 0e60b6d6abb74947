package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.HoldfastClient;
import io.holdfast.testing.InMemoryHoldfast;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.resilience.retry.MethodRetryEvent;
import reactor.core.publisher.Mono;

/** The rows of {@link AdviceContractTest} for the retry advice that Spring has from version 7. */
@Timeout(120)
class RetryableTest {
  @EnableResilientMethods
  @Retryable(delay = 1, includes = ArithmeticException.class)
  static class Jobs {
    @HoldfastLock(value = "job", waitFor = "0s", whenBusy = WhenBusy.SKIP, keepFor = "10m")
    public String value(Supplier<String> work) {
      return work.get();
    }

    @HoldfastLock(value = "job", waitFor = "0s", whenBusy = WhenBusy.SKIP, keepFor = "10m")
    public Mono<String> mono(Supplier<String> work) {
      return Mono.fromSupplier(work);
    }
  }

  private final InMemoryHoldfast holdfast = InMemoryHoldfast.inRealTime();
  private final HoldfastClient rival = holdfast.newClient();
  private final AnnotationConfigApplicationContext context =
      new AnnotationConfigApplicationContext();
  private final AtomicInteger runs = new AtomicInteger();

  @BeforeEach
  void start() {
    context.register(HoldfastGuards.class, Jobs.class);
    context.registerBean("client", HoldfastClient.class, () -> holdfast.newClient());
    context.refresh();
  }

  @AfterEach
  void close() {
    context.close();
    rival.close();
    holdfast.close();
  }

  private String failOnce() {
    if (runs.incrementAndGet() == 1) {
      throw new ArithmeticException("the first attempt");
    }
    return "done";
  }

  private String call(boolean reactive, Supplier<String> work) {
    Jobs jobs = context.getBean(Jobs.class);
    return reactive ? jobs.mono(work).block() : jobs.value(work);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRetryRunsAndItsSuccessKeepsTheLock(boolean reactive) {
    assertThat(call(reactive, this::failOnce)).isEqualTo("done");
    assertThat(call(reactive, this::failOnce)).as("skipped").isNull();
    assertThat(runs).hasValue(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRetryThatFindsTheLockBusyFails(boolean reactive) {
    context.addApplicationListener(
        event -> {
          if (event instanceof MethodRetryEvent && runs.compareAndSet(1, 2)) {
            rival.lock("job").acquireAsync().join();
          }
        });
    assertThatThrownBy(() -> call(reactive, this::failOnce))
        .hasStackTraceContaining("does not get the lock again")
        .hasRootCauseMessage("the first attempt");
  }
}
