package io.holdfast.chaos.sim.checks;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.sim.cluster.ClientHost;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.plan.Fault;
import io.holdfast.chaos.sim.plan.Sizes;
import io.holdfast.client.ClientListener;
import io.holdfast.client.Lease;
import io.holdfast.raft.driver.SnapshotPolicy;
import io.holdfast.raft.sim.PeerClock;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The client knows the addresses of six newcomers, at which no peer runs. */
class CalmTest {
  private final Scenario scenario =
      new Scenario(3, SnapshotPolicy.DEFAULT, Set.of(Fault.MEMBERSHIP), Sizes.PRODUCTION);
  private final Cluster cluster = scenario.cluster;
  private final Calm calm =
      new Calm(
          scenario.world, cluster, scenario.plan, new ClockBounds(scenario.world, scenario.plan));
  private final ClientHost host =
      new ClientHost(
          scenario.world,
          cluster.clientNetwork(),
          new ClientHost.Settings(
              0,
              cluster.endpoints(),
              Duration.ofSeconds(60),
              Duration.ofSeconds(20),
              new PeerClock(0, 0)),
          scenario.world.random().of("client", 0),
          new ClientListener() {});

  @Test
  void aClientHasTheTimeToTryEveryAddressAtItsLongestBackoff() {
    scenario.start();
    CompletableFuture<Lease> unused = host.client().lock("held").acquireAsync();
    scenario.pass(1_000);
    host.access().withdraw(peer -> true);
    cluster.clientNetwork().reset(host.number());
    scenario.pass(15_000);
    awaitRefusalsByAllPeersInARow();

    host.access().restore();
    CompletableFuture<Lease> lease = host.client().lock("next").acquireAsync();
    long millis = passUntilSteady();

    assertThat(lease).isCompleted();
    assertThat(millis).as("a backoff for each of six addresses, and two more").isLessThan(10_000);
  }

  private void awaitRefusalsByAllPeersInARow() {
    long before;
    do {
      before = host.access().refusals();
      scenario.pass(1_100);
    } while (host.access().refusals() > before);
    while (host.access().refusals() < before + cluster.peers().size()) {
      scenario.pass(TimedEnds.TICK_MILLIS);
    }
  }

  private long passUntilSteady() {
    long millis = 0;
    while (!calm.isSteady(host, scenario.world.now()) && millis < 60_000) {
      calm.tick(List.of(host));
      scenario.pass(TimedEnds.TICK_MILLIS);
      millis += TimedEnds.TICK_MILLIS;
    }
    return millis;
  }
}
