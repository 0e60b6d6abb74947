package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Lease;
import io.holdfast.spring.boot.HoldfastAutoConfiguration;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** A thread has begun a task, and stalls before the starter's hook sees it. */
@Timeout(120)
class LateReactorTaskTest {
  private static final String NAME = "late-task";

  private final Scheduler scheduler = Schedulers.newSingle(NAME);
  private final CompletableFuture<Boolean> begun = new CompletableFuture<>();
  private final CompletableFuture<Boolean> resumed = new CompletableFuture<>();

  static class Guarded {
    @HoldfastLock("x")
    public Mono<Boolean> run(Mono<Boolean> work) {
      return work;
    }
  }

  @AfterEach
  void stop() {
    resumed.complete(true);
    Schedulers.resetOnScheduleHook(NAME);
    scheduler.dispose();
  }

  @Test
  void aCancelledBodyDoesNotRunAfterTheReleaseButItsCleanupDoes() {
    List<String> ran = new CopyOnWriteArrayList<>();
    Mono<Boolean> work =
        Mono.fromCallable(() -> ran.add("body"))
            .subscribeOn(scheduler)
            .doOnCancel(() -> scheduler.schedule(() -> ran.add("cleanup")));
    new ApplicationContextRunner()
        .withPropertyValues("holdfast.endpoints=in-memory")
        .withConfiguration(AutoConfigurations.of(HoldfastAutoConfiguration.class))
        .withBean(Guarded.class)
        .run(
            context -> {
              Guarded guarded = context.getBean(Guarded.class);
              guarded.run(Mono.just(true)).block(); // Installs the starter's hook, inside ours.
              Schedulers.onScheduleHook(NAME, this::stalled);
              Disposable call = guarded.run(work).subscribe();
              begun.get();
              call.dispose();

              try (Lease next =
                  context.getBean(HoldfastClient.class).lock("x").acquire(Duration.ofMinutes(1))) {
                resumed.complete(true);
                Mono.fromCallable(next::token).subscribeOn(scheduler).block();
              }
              assertThat(ran).containsExactly("cleanup");
            });
  }

  private Runnable stalled(Runnable task) {
    return () -> {
      if (Thread.currentThread().getName().startsWith(NAME)) {
        begun.complete(true);
        resumed.join();
      }
      task.run();
    };
  }
}
