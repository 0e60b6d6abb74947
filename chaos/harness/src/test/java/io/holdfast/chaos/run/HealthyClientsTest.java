package io.holdfast.chaos.run;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.driver.ClientOptions;
import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.driver.LockRequest;
import io.holdfast.chaos.driver.OutcomeException;
import io.holdfast.chaos.judge.HealthyLog;
import io.holdfast.chaos.judge.HealthyLog.Lease;
import io.holdfast.chaos.judge.HealthyLog.Try;
import io.holdfast.chaos.judge.Span;
import io.holdfast.chaos.system.SystemUnderTest.FailoverPromise;
import io.holdfast.chaos.workload.Environment;
import io.holdfast.chaos.workload.WorkloadContext.Load;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** In virtual time, against a service that a test takes down. No lease is valid meanwhile. */
class HealthyClientsTest {
  private record Task(long dueMillis, Runnable work) {}

  private final Queue<Task> tasks = new PriorityQueue<>(Comparator.comparingLong(Task::dueMillis));
  private final HealthyClients clients =
      new HealthyClients(
          new Virtual(),
          Load.DEFAULT,
          Optional.of(
              new FailoverPromise(
                  Duration.ofSeconds(5),
                  Duration.ofSeconds(10),
                  Set.of("kill"),
                  Optional.empty())));
  private long nowMillis;
  private boolean down;

  @Test
  void notesLostLeasesAndFailedTriesAndGoesOn() {
    clients.start();
    runUntil(10_000);
    down = true;
    runUntil(12_000);
    down = false;
    runUntil(20_000);

    HealthyLog log = clients.finish(List.of());

    assertThat(log.leases())
        .filteredOn(Lease::lost)
        .allMatch(it -> it.held().toMillis() == 10_000)
        .map(Lease::ttlMillis)
        .containsExactly(5_000L, 5_000L, 5_000L);
    assertThat(log.leases()).filteredOn(it -> !it.lost()).hasSize(3);
    assertThat(log.tries()).map(Try::error).filteredOn("unavailable"::equals).hasSize(4);
    assertThat(log.stalls()).isEmpty();
    assertThat(clients.close()).isCompleted();
  }

  @Test
  void renewalThatIsReportedLateIsNoLoss() {
    clients.start();
    runUntil(10_000);
    down = true;
    runUntil(10_300);
    down = false;
    runUntil(20_000);

    assertThat(clients.finish(List.of()).leases()).hasSize(3).noneMatch(Lease::lost);
  }

  @Test
  void stallLiesWithinTheTtlOfTheLeasesThatItCost() {
    clients.start();
    runUntil(10_000);
    nowMillis = 30_000;
    down = true;
    runUntil(31_000);

    HealthyLog log = clients.finish(List.of());

    assertThat(log.stalls()).containsExactly(new Span(10_000, 30_000));
    assertThat(log.leases())
        .hasSize(3)
        .allMatch(it -> log.stalls().get(0).millisWithin(it.unrenewed()) == it.ttlMillis());
  }

  private void runUntil(long millis) {
    while (tasks.element().dueMillis() < millis) {
      Task next = tasks.remove();
      nowMillis = Math.max(nowMillis, next.dueMillis());
      next.work().run();
    }
  }

  private final class Virtual implements Environment, LockDriver, LockDriver.Hold {
    @Override
    public long nowNanos() {
      return MILLISECONDS.toNanos(nowMillis);
    }

    @Override
    public void after(long delayNanos, Runnable task) {
      tasks.add(new Task(nowMillis + NANOSECONDS.toMillis(delayNanos), task));
    }

    @Override
    public RandomGenerator random() {
      return new SplittableRandom(1);
    }

    @Override
    public List<String> endpoints() {
      return List.of();
    }

    @Override
    public LockDriver newDriver(ClientOptions options) {
      return this;
    }

    @Override
    public Set<Capability> capabilities() {
      return Set.of(Capability.LEASES);
    }

    @Override
    public boolean isDefinite(Throwable failure) {
      return false;
    }

    @Override
    public CompletableFuture<Optional<Hold>> acquire(LockRequest request) {
      return down
          ? CompletableFuture.failedFuture(new OutcomeException(true, "unavailable", "down"))
          : completedFuture(Optional.of(this));
    }

    @Override
    public CompletableFuture<Void> close() {
      return completedFuture(null);
    }

    @Override
    public String lock() {
      return "any";
    }

    @Override
    public long token() {
      return 1;
    }

    @Override
    public long remainingNanos() {
      return down ? 0 : 1;
    }

    @Override
    public CompletableFuture<Void> release() {
      return completedFuture(null);
    }
  }
}
