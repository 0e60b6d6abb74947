package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.CurrentLease;
import io.holdfast.client.HoldfastClient;
import io.holdfast.spring.boot.HoldfastAutoConfiguration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import reactor.core.publisher.Mono;

/** Methods that are guarded only until they return. */
@Timeout(120)
class RisksTest {
  private final Logger logger = Logger.getLogger("io.holdfast.spring");
  private final List<String> warnings = new CopyOnWriteArrayList<>();
  private final ApplicationContextRunner runner =
      new ApplicationContextRunner()
          .withPropertyValues("holdfast.endpoints=in-memory")
          .withConfiguration(AutoConfigurations.of(HoldfastAutoConfiguration.class));

  @BeforeEach
  void collectWarnings() {
    logger.setFilter(entry -> !warnings.add(entry.getMessage()));
  }

  @AfterEach
  void stopCollecting() {
    logger.setFilter(null);
  }

  private static long token() {
    return CurrentLease.get().token();
  }

  static class Risky implements AutoCloseable {
    @Override
    @HoldfastLock("x")
    public void close() {}

    @HoldfastLock("x")
    public Callable<Long> task() {
      long token = token();
      return () -> token;
    }

    @HoldfastLock("x")
    public Map<Long, CompletableFuture<String>> futures() {
      return Map.of(token(), new CompletableFuture<>());
    }

    @HoldfastLock("x")
    public Object any(Object result) {
      return result;
    }

    @HoldfastLock(value = "x/{idd}", keepFor = "2d")
    public void typos(long id) {}
  }

  @Test
  void theyStartAndRunUnderTheLockWithOneWarningEach() {
    runner
        .withBean(Risky.class)
        .run(
            context -> {
              Risky bean = context.getBean(Risky.class);
              bean.close();
              assertThat(bean.task().call()).isEqualTo(2);
              assertThat(bean.futures()).containsOnlyKeys(3L);
              Mono<String> lazy = Mono.empty();
              assertThat(bean.any(lazy)).isSameAs(lazy);
              Future<?> later = (Future<?>) bean.any(CompletableFuture.completedFuture(lazy));
              assertThat(later.get()).isSameAs(lazy);
              assertThat(context.getBean(HoldfastClient.class).lock("x").tryAcquire()).isPresent();
            });
    assertThat(warnings)
        .filteredOn(it -> it.contains("holdfast.strict"))
        .satisfiesExactlyInAnyOrder(
            it -> assertThat(it).contains("close()", "only the application's own calls"),
            it -> assertThat(it).contains("task()", "without the lock"),
            it -> assertThat(it).contains("futures()", "without the lock"),
            it -> assertThat(it).contains("any(", "after the release"),
            it -> assertThat(it).contains("typos(", "no parameter idd"),
            it -> assertThat(it).contains("typos(", "counts as PT24H"));
  }

  static class Declared {
    @HoldfastLock(value = "x", releaseOnReturn = true)
    public Map<String, Object> describe() {
      return Map.of("token", token(), "stopped", new CompletableFuture<>());
    }

    @HoldfastLock(value = "x", releaseOnReturn = true)
    public CompletableFuture<Long> register(CompletableFuture<Long> pending) {
      return pending;
    }
  }

  static class Lazy {
    @LeaderOnly(value = "x", releaseOnReturn = true)
    public Mono<String> run() {
      return Mono.empty();
    }
  }

  @Test
  void releaseOnReturnWaitsForNoFutureAndIsNoRisk() {
    runner
        .withPropertyValues("holdfast.strict=true")
        .withBean(Declared.class)
        .run(
            context -> {
              Declared bean = context.getBean(Declared.class);
              assertThat(bean.describe()).containsEntry("token", 1L);
              CompletableFuture<Long> pending = new CompletableFuture<>();
              assertThat(bean.register(pending)).isSameAs(pending);
              assertThat(context.getBean(HoldfastClient.class).lock("x").tryAcquire()).isPresent();
            });
    runner
        .withBean(Lazy.class)
        .run(it -> assertThat(it).getFailure().hasStackTraceContaining("not for publishers"));
  }
}
