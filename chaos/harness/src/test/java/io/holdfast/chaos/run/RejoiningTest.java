package io.holdfast.chaos.run;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.driver.ClientOptions;
import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.driver.LockRequest;
import io.holdfast.chaos.history.Recorder;
import io.holdfast.chaos.workload.WorkloadContext.Load;
import java.io.Writer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

class RejoiningTest {
  private final List<String> asked = new CopyOnWriteArrayList<>();

  /** Each entry is one refusal. */
  private final List<String> refusals = new CopyOnWriteArrayList<>(List.of("c"));

  @Test
  void waitsOnlyForThePeersThatGrantedBeforeTheFaults() throws InterruptedException {
    try (var environment =
        new RealEnvironment(List.of("a", "b", "c"), new Clients(), 1, it -> {})) {
      Recorder recorder = new Recorder(Writer.nullWriter(), () -> 0);
      var clock =
          new RunClock(environment, recorder, Progress.to(line -> {}), new CompletableFuture<>());
      Rejoining rejoining = new Rejoining(clock, Load.DEFAULT);
      rejoining.watch(List.of(1, 2, 3));
      asked.clear();
      refusals.add("b");

      rejoining.await(() -> false);

      assertThat(asked).containsExactly("a", "b", "b");
    }
  }

  private final class Clients implements LockDriver.Factory {
    @Override
    public Set<Capability> capabilities() {
      return Set.of();
    }

    @Override
    public LockDriver open(List<String> endpoints, ClientOptions options, Executor loop) {
      asked.addAll(endpoints);
      return new Client(!refusals.remove(endpoints.get(0)));
    }
  }

  private record Client(boolean grants) implements LockDriver {
    @Override
    public CompletableFuture<Optional<Hold>> acquire(LockRequest request) {
      return completedFuture(
          grants ? Optional.of(new Grant(request.lock(), 1, 1)) : Optional.empty());
    }

    @Override
    public CompletableFuture<Void> close() {
      return completedFuture(null);
    }
  }

  private record Grant(String lock, long token, long remainingNanos) implements LockDriver.Hold {
    @Override
    public CompletableFuture<Void> release() {
      return completedFuture(null);
    }
  }
}
