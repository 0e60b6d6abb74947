package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.CurrentLease;
import io.holdfast.client.HoldfastClient;
import io.holdfast.spring.boot.HoldfastAutoConfiguration;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.scheduling.annotation.Scheduled;
import reactor.core.publisher.Mono;

/** Mistakes that fail startup, and the correct programs next to them. */
@Timeout(120)
class RefusalsTest {
  private final ApplicationContextRunner runner =
      new ApplicationContextRunner()
          .withPropertyValues("holdfast.endpoints=in-memory")
          .withConfiguration(AutoConfigurations.of(HoldfastAutoConfiguration.class));

  private static long token() {
    return CurrentLease.get().token();
  }

  static class Closing implements AutoCloseable {
    @Override
    @HoldfastLock("x")
    public void close() {}
  }

  static class Task {
    @HoldfastLock("x")
    public Callable<Long> task() {
      return RefusalsTest::token;
    }
  }

  static class Futures {
    @HoldfastLock("x")
    public Map<Long, CompletableFuture<String>> futures() {
      return Map.of();
    }
  }

  static class Configured {
    @HoldfastLock(value = "${name:x}", waitFor = "${wait:0s}", keepFor = "${keep:0s}")
    public String send(long id) {
      return CurrentLease.get().lock();
    }

    @LeaderOnly("${election:e}")
    public void poll(long id) {}
  }

  private void assertRefused(ApplicationContextRunner application, String why) {
    application.run(context -> assertThat(context).getFailure().hasMessageContaining(why));
  }

  @Test
  void methodsThatWouldBeGuardedInPartAreRefused() {
    assertRefused(runner.withBean(Closing.class), "rename it");
    assertRefused(runner.withBean(Task.class), "set releaseOnReturn");
    assertRefused(runner.withBean(Futures.class), "set releaseOnReturn");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          name=x/{idd}       | no parameter idd
          name=mails/#id     | "orders/{id}"
          name=#id.class/x   | "orders/{id}"
          name={id}/#p0      | "orders/{id}"
          name=#root.args[0] | "orders/{id}"
          election=e/#id     | takes no expressions
          election=e/{id}    | takes no expressions
          wait=-1s           | waitFor must be 0s or more
          keep=2d            | keepFor must be from 0s to 1d
          """)
  void wrongAttributesAreRefused(String property, String why) {
    assertRefused(runner.withBean(Configured.class).withPropertyValues(property), why);
  }

  @ParameterizedTest
  @CsvSource({
    "chat/#general, chat/#general",
    "chat/#ideas/#p1, chat/#ideas/#p1",
    "x/#{#id}/{#root.id}/{T(Math).abs(id)}, x/#7/7/7"
  })
  void aHashThatNamesNoParameterIsText(String name, String lock) {
    runner
        .withBean(Configured.class)
        .withPropertyValues("name=" + name, "election=e/#ideas/{all}")
        .run(context -> assertThat(context.getBean(Configured.class).send(7)).isEqualTo(lock));
  }

  static class Nightly {
    @Scheduled(cron = "0 0 3 * * *")
    @HoldfastLock("x")
    public void run() {}

    @LeaderOnly("e")
    public void poll() {}
  }

  @ParameterizedTest
  @ValueSource(strings = {"jpa.autoconfigure", "autoconfigure.orm.jpa"})
  void openInViewIsRefusedOnlyAsADefaultThatARequestCanMeet(String bootPackage) {
    ApplicationContextRunner web =
        runner.withBean(
            "org.springframework.boot." + bootPackage + ".JpaBaseConfiguration$JpaWebConfiguration",
            Object.class);
    assertRefused(web.withBean(Configured.class), "spring.jpa.open-in-view=false");
    web.withBean(Nightly.class).run(context -> assertThat(context).hasNotFailed());
    web.withBean(Configured.class)
        .withPropertyValues("spring.jpa.open-in-view=true")
        .run(context -> assertThat(context).hasNotFailed());
  }

  static class Open {
    @HoldfastLock("x")
    public Object any(Object result) {
      return result;
    }
  }

  @Test
  void laterWorkInAnUndeclaredResultFailsTheCallAndFreesTheLock() {
    runner
        .withBean(Open.class)
        .run(
            context -> {
              Open bean = context.getBean(Open.class);
              assertThatThrownBy(() -> bean.any(Mono.empty()))
                  .hasMessageContaining("after the release");
              Future<?> later =
                  (Future<?>) bean.any(CompletableFuture.completedFuture(Mono.empty()));
              assertThatThrownBy(later::get).hasMessageContaining("after the release");
              assertThat(context.getBean(HoldfastClient.class).lock("x").tryAcquire()).isPresent();
            });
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
  void releaseOnReturnWaitsForNoFuture() {
    runner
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
