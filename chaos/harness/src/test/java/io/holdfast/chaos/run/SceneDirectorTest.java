package io.holdfast.chaos.run;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.driver.Capability;
import io.holdfast.chaos.driver.ClientOptions;
import io.holdfast.chaos.driver.LockDriver;
import io.holdfast.chaos.driver.LockRequest;
import io.holdfast.chaos.history.Recorder;
import io.holdfast.chaos.nemesis.CommonNemeses;
import io.holdfast.chaos.plan.FaultPlan.Planned;
import io.holdfast.chaos.plan.RunSettings;
import io.holdfast.chaos.report.RunRecord.Fault;
import io.holdfast.chaos.workload.Problems;
import io.holdfast.chaos.workload.WorkloadContext.Load;
import java.io.Writer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Scenes without traffic, in which the paused peer cannot be resumed. */
@Timeout(120)
class SceneDirectorTest {
  private final Peers cluster = new Peers();
  private final Recovery recovery = new FakeGrants(() -> 0).recovery(cluster);
  private boolean exits;
  private volatile boolean isOver;

  @Test
  void faultThatCannotBeHealedFails() throws Exception {
    assertThat(play().error()).isEqualTo("it could not be healed: no process");
  }

  @Test
  void faultWhoseServerHasExitedNeitherFailsNorCounts() throws Exception {
    exits = true;

    Fault made = play();

    assertThat(made.error()).isNull();
    assertThat(made.exposure().harmlessWhy()).isNotNull();
  }

  private Fault play() throws InterruptedException {
    Duration hour = Duration.ofHours(1);
    Load load = new Load(1, 1, hour, hour);
    Clients clients = new Clients();
    List<String> none = List.of();
    Path folder = Path.of("unused");
    var settings =
        new RunSettings(
            null, clients, "", 3, List.of(), none, hour, hour, load, 1, folder, "", none, "",
            Map.of());
    Progress silent = Progress.to(line -> {});
    Recorder recorder = new Recorder(Writer.nullWriter(), () -> 0);
    try (var environment = new RealEnvironment(cluster.clientAddresses(), clients, 1, it -> {});
        var driver = new FaultDriver(cluster, recorder, null, recovery, () -> 0, silent, 0)) {
      var unused = recorder.invoke(0, "acquire", "lock", null);
      RunClock clock = new RunClock(environment, recorder, silent, new CompletableFuture<>());
      Planned planned = new Planned("pause", 0, hour.toMillis(), 1, 0, null, false, true);
      new SceneDirector(settings, driver.stage(), clock, new Problems())
          .finish(List.of(planned), CommonNemeses.all());
      return driver.made().get(0);
    }
  }

  private final class Peers extends FakeCluster {
    Peers() {
      super(3);
    }

    @Override
    public void resume(int peer) {
      isOver = true;
      start(peer);
      if (exits) {
        recovery.exits().add(peer, 0, 0, "it exited", "");
      }
      throw new IllegalStateException("no process");
    }
  }

  /** Grants everything, until the first fault is over. */
  private final class Clients implements LockDriver.Factory, LockDriver {
    @Override
    public Set<Capability> capabilities() {
      return Set.of();
    }

    @Override
    public boolean staysAtOnePeer() {
      return true;
    }

    @Override
    public LockDriver open(List<String> endpoints, ClientOptions options, Executor loop) {
      if (isOver) {
        throw new IllegalStateException("no further scene");
      }
      return this;
    }

    @Override
    public CompletableFuture<Optional<Hold>> acquire(LockRequest request) {
      return completedFuture(Optional.of(new Grant(request.lock(), 1, Long.MAX_VALUE)));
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
