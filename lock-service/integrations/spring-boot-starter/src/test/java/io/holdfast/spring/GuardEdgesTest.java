package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.AcquireTimeoutException;
import io.holdfast.client.CurrentLease;
import io.holdfast.client.DistributedLock;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import io.holdfast.client.LockNames;
import io.holdfast.liquibase.HoldfastLockService;
import io.holdfast.spring.boot.HoldfastAutoConfiguration;
import io.holdfast.spring.boot.HoldfastLiquibaseAutoConfiguration;
import io.holdfast.spring.boot.HoldfastShedLockAutoConfiguration;
import io.holdfast.testing.InMemoryHoldfast;
import jakarta.annotation.PostConstruct;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import kotlinx.coroutines.Deferred;
import liquibase.integration.spring.SpringLiquibase;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.event.EventListener;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import reactor.core.publisher.Mono;

/** Refusals, advisor order, names, listeners and Liquibase. */
@Timeout(120)
class GuardEdgesTest {
  @TempDir private Path folder;

  private final ApplicationContextRunner runner =
      new ApplicationContextRunner()
          .withPropertyValues("holdfast.endpoints=in-memory")
          .withConfiguration(
              AutoConfigurations.of(
                  HoldfastAutoConfiguration.class,
                  HoldfastShedLockAutoConfiguration.class,
                  HoldfastLiquibaseAutoConfiguration.class));

  static class AtStart {
    @PostConstruct
    @HoldfastLock("x")
    public void run() {
      throw new AssertionError("ran without its lock");
    }
  }

  static class AtEnd implements AutoCloseable {
    @Override
    @LeaderOnly("x")
    public void close() {}
  }

  static class Eager {
    @HoldfastLock("x")
    public Deferred<String> run() {
      return null;
    }
  }

  static class Wrapped {
    @LeaderOnly("x")
    public List<Mono<String>> run() {
      return List.of();
    }
  }

  static class Task {
    @HoldfastLock("x")
    public Callable<String> run() {
      return () -> "";
    }
  }

  static class KeptTooLong {
    @HoldfastLock(value = "x", keepFor = "2d")
    public void run() {}
  }

  static class Weekly {
    @SchedulerLock(name = "x", lockAtLeastFor = "6d", lockAtMostFor = "7d")
    public void run() {}
  }

  @Test
  void whatCannotBeGuardedStopsTheStart() {
    Map.of(
            AtStart.class,
            "lifecycle",
            AtEnd.class,
            "lifecycle",
            Eager.class,
            "before its work",
            Wrapped.class,
            "before its work",
            Task.class,
            "before its work",
            KeptTooLong.class,
            "keepFor",
            Weekly.class,
            "lockAtLeastFor")
        .forEach(
            (type, why) ->
                runner
                    .withBean(type)
                    .run(context -> assertThat(context).getFailure().hasStackTraceContaining(why)));
  }

  @EnableAsync
  static class AsyncLast {}

  @EnableAsync(order = Ordered.HIGHEST_PRECEDENCE)
  static class AsyncFirst {}

  static class Jobs {
    @Async
    @HoldfastLock("async")
    public void async(Runnable work) {
      work.run();
    }

    @HoldfastLock("orders/{key}")
    public String name(Object key) {
      return CurrentLease.get().lock();
    }

    @HoldfastLock(value = "accounts/{*ids}", waitFor = "0s")
    public List<String> each(List<Integer> ids, List<Lease> leases) {
      return leases.stream().map(lease -> lease.requireValid().lock()).toList();
    }

    @HoldfastLock("any")
    public Object any(Object result) {
      return result;
    }
  }

  @Test
  void asyncMethodsAcquireOnTheirOwnThreadInAnyOrder() {
    for (Class<?> order : List.of(AsyncLast.class, AsyncFirst.class)) {
      runner
          .withUserConfiguration(order)
          .withBean(Jobs.class)
          .run(
              context -> {
                CompletableFuture<Boolean> held = new CompletableFuture<>();
                Jobs jobs = context.getBean(Jobs.class);
                jobs.async(
                    () ->
                        held.complete(CurrentLease.of("async").filter(Lease::isValid).isPresent()));
                assertThat(held.get()).isTrue();
                assertThat(jobs.name(1)).isEqualTo("orders/1");
              });
    }
  }

  @Test
  void namesAreMadeByContentAndAStarLocksAllOrNothing() {
    runner
        .withBean(Jobs.class)
        .run(
            context -> {
              Jobs jobs = context.getBean(Jobs.class);
              assertThat(jobs.name(new byte[] {4, 2})).isEqualTo("orders/0402");
              assertThat(jobs.name(List.of(1, 2))).isEqualTo("orders/[1, 2]");
              assertThat(jobs.name("/in.csv")).isEqualTo(LockNames.of("orders/", "/in.csv"));
              assertThatThrownBy(() -> jobs.name(new Object())).hasMessageContaining("identity");
              assertThat(jobs.each(List.of(2, 1, 2), null))
                  .containsExactly("accounts/2", "accounts/1");
              assertThat(jobs.each(List.of(), null)).isEmpty();
              try (HoldfastClient rival = context.getBean(InMemoryHoldfast.class).newClient();
                  Lease two = rival.lock("accounts/2").acquire(Duration.ZERO)) {
                assertThatThrownBy(() -> jobs.each(List.of(1, 2), null))
                    .isInstanceOf(AcquireTimeoutException.class);
                assertThat(jobs.each(List.of(1), null)).containsExactly("accounts/1");
              }
            });
  }

  @Test
  void theReturnedValueCountsWhateverIsDeclared() {
    runner
        .withBean(Jobs.class)
        .run(
            context -> {
              Jobs jobs = context.getBean(Jobs.class);
              assertThatThrownBy(() -> jobs.any(Mono.empty())).hasMessageContaining("Declare");
              CompletableFuture<String> work = new CompletableFuture<>();
              Future<?> result = (Future<?>) jobs.any(work);
              DistributedLock lock = context.getBean(HoldfastClient.class).lock("any");
              assertThat(lock.tryAcquire()).isEmpty();
              work.complete("done");
              assertThat(result.get()).isEqualTo("done");
              lock.acquire(Duration.ZERO).release();
            });
  }

  static class Listeners {
    final CountDownLatch working = new CountDownLatch(1);
    final CountDownLatch stopped = new CountDownLatch(1);
    final CountDownLatch twoGrants = new CountDownLatch(2);

    @EventListener({LeadershipGrantedEvent.class, LeadershipLostEvent.class})
    @Order(1)
    void fail() {
      throw new IllegalStateException("a listener's own");
    }

    @EventListener(LeadershipGrantedEvent.class)
    @Order(2)
    void workUntilStopped() throws InterruptedException {
      working.countDown();
      twoGrants.countDown();
      stopped.await();
    }

    @EventListener(LeadershipLostEvent.class)
    @Order(2)
    void stop() {
      stopped.countDown();
    }
  }

  @Test
  void theEndOfLeadershipIsAnnouncedWhateverListenersDo() {
    for (boolean byLoss : List.of(true, false)) {
      Listeners listeners = new Listeners();
      runner
          .withBean(Listeners.class, () -> listeners)
          .run(
              context -> {
                context.getBean(HoldfastElections.class).standFor("x");
                listeners.working.await();
                if (byLoss) {
                  context.getBean(HoldfastClient.class).forceRelease("x");
                  listeners.twoGrants.await();
                }
              });
      assertThat(listeners.stopped.getCount()).isZero();
    }
  }

  @Test
  void liquibaseBorrowsTheClient() throws Exception {
    Files.writeString(
        folder.resolve("changes.sql"),
        "--liquibase formatted sql\n--changeset test:1\ncreate table orders (id int);\n");
    SpringLiquibase liquibase = new SpringLiquibase();
    liquibase.setAnalyticsEnabled(false);
    liquibase.setDataSource(new DriverManagerDataSource("jdbc:h2:mem:lent"));
    liquibase.setChangeLog("classpath:changes.sql");
    try (URLClassLoader changes =
        new URLClassLoader(new URL[] {folder.toUri().toURL()}, getClass().getClassLoader())) {
      runner
          .withClassLoader(changes)
          .withSystemProperties("liquibase.analytics.enabled=false")
          .withBean(SpringLiquibase.class, () -> liquibase)
          .run(
              context -> {
                assertThat(context).hasNotFailed();
                assertThat(HoldfastLockService.hasClient()).isTrue();
              });
    }
    assertThat(HoldfastLockService.hasClient()).isFalse();
  }
}
