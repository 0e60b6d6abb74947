package io.holdfast.chaos.run;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.cluster.Links;
import io.holdfast.chaos.descriptor.SystemFile;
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
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Scenes without traffic. */
@Timeout(120)
class SceneDirectorTest {
  private final Peers cluster = new Peers();
  private final Recovery recovery = new FakeGrants(() -> 0).recovery(cluster);
  private boolean exits;
  private boolean resumes;
  private boolean cuts = true;
  private List<String> selected = List.of("pause");
  private final List<String> steps = new ArrayList<>();
  private final StringWriter history = new StringWriter();
  @TempDir private Path folder;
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

  @Test
  void leaderIsResumedWhileItIsCutOffIfBothFaultsAreSelected() throws Exception {
    resumes = true;
    selected = List.of("pause", "partition");
    assertThat(play().description()).endsWith("resumed it 1 time while it was cut off");
    assertThat(steps).containsExactly("cut RUNNING", "resume", "heal");
    assertThat(history.toString()).doesNotContain("not-played");
  }

  @Test
  void noLinkIsCutUnlessPartitionsAreSelected() throws Exception {
    resumes = true;
    assertThat(play().error()).isNull();
    assertThat(steps).containsExactly("resume");
  }

  @Test
  void sceneWhoseCutFailsNeitherFailsNorCounts() throws Exception {
    cuts = false;
    selected = List.of("pause", "partition");
    assertThat(play()).matches(it -> it.error() == null && it.harmless());
    assertThat(steps).containsExactly("heal");
    assertThat(history.toString()).contains("not-played", "no firewall");
  }

  @Test
  void sceneThatCannotBePreparedIsNotTested() throws Exception {
    isOver = true;
    selected = List.of("pause", "partition");
    assertThat(playAll()).isEmpty();
    assertThat(history.toString()).contains("resumed leader", "not-played");
  }

  private Fault play() throws IOException, InterruptedException {
    return playAll().get(0);
  }

  private List<Fault> playAll() throws IOException, InterruptedException {
    Duration hour = Duration.ofHours(1);
    Load load = new Load(1, 1, hour, hour);
    Clients clients = new Clients();
    List<String> none = List.of();
    String descriptor =
        """
        {"name": "toy", "image": "toy", "peers": 3, "command": [], "port": 1, "driver": "cat", "promises": []}""";
    SystemFile system = SystemFile.read(Files.writeString(folder.resolve("toy.json"), descriptor));
    var settings =
        new RunSettings(
            system, clients, "", 3, List.of(), none, hour, hour, load, 1, folder, "", none, "",
            Map.of());
    Progress silent = Progress.to(line -> {});
    Recorder recorder = new Recorder(history, () -> 0);
    try (var environment = new RealEnvironment(cluster.clientAddresses(), clients, 1, it -> {});
        var driver = new FaultDriver(cluster, recorder, null, recovery, () -> 0, silent, 0)) {
      var unused = recorder.invoke(0, "acquire", "lock", null);
      RunClock clock = new RunClock(environment, recorder, silent, new CompletableFuture<>());
      Planned planned = new Planned("pause", 0, hour.toMillis(), 1, 0, null, false, true);
      new SceneDirector(settings, driver.stage(), clock, new Problems())
          .finish(
              List.of(planned),
              CommonNemeses.all().stream().filter(it -> selected.contains(it.name())).toList());
      return driver.made();
    }
  }

  private final class Peers extends FakeCluster implements Links {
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
      steps.add("resume");
      if (!resumes) {
        throw new IllegalStateException("no process");
      }
    }

    @Override
    public Links links() {
      return this;
    }

    @Override
    public Optional<String> unsupportedWhy() {
      return Optional.empty();
    }

    @Override
    public void cut(Set<Link> oneWay) throws IOException {
      if (!cuts) {
        throw new IOException("no firewall");
      }
      steps.add("cut " + condition(oneWay.iterator().next().to()));
    }

    @Override
    public void heal() {
      steps.add("heal");
    }

    @Override
    public long lost(int peer) {
      return -1;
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
