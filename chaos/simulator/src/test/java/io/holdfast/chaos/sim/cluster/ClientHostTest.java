package io.holdfast.chaos.sim.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.sim.checks.Scenario;
import io.holdfast.client.ClientListener;
import io.holdfast.client.spi.ClientRuntime.Cancellable;
import io.holdfast.raft.driver.SnapshotPolicy;
import io.holdfast.raft.sim.PeerClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClientHostTest {
  private final Scenario scenario = new Scenario(1, SnapshotPolicy.DEFAULT);
  private final ClientHost host =
      new ClientHost(
          scenario.world,
          scenario.cluster.clientNetwork(),
          new ClientHost.Settings(
              0,
              scenario.cluster.endpoints(),
              Duration.ofSeconds(60),
              Duration.ofSeconds(20),
              new PeerClock(0, 0)),
          scenario.world.random().of("client", 0),
          new ClientListener() {});

  @Test
  void aTimerThatFellDueDuringAPauseCanStillBeCancelled() {
    List<String> ran = new ArrayList<>();
    Cancellable cancelled = host.schedule(2_000_000, () -> ran.add("cancelled"));
    host.schedule(1_000_000, cancelled::cancel);
    host.schedule(3_000_000, () -> ran.add("kept"));

    host.pauseUntil(scenario.world.now() + 10_000_000);
    scenario.pass(20);

    assertThat(ran).containsExactly("kept");
  }
}
