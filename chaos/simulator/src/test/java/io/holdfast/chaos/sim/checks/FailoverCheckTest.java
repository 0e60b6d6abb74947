package io.holdfast.chaos.sim.checks;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.sim.cluster.ClientHost;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.Entrance;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.chaos.sim.plan.Failover;
import io.holdfast.client.Lease;
import io.holdfast.raft.driver.SnapshotPolicy;
import io.holdfast.raft.sim.PeerClock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class FailoverCheckTest {
  private static final long TTL_MILLIS = 8_000;
  private static final long BOUND_MILLIS = TTL_MILLIS / 3 + 3_000;
  private static final int ESTABLISHED = 4;

  private final Scenario scenario = new Scenario(3, SnapshotPolicy.DEFAULT);
  private final Cluster cluster = scenario.cluster;
  private final Entrance entrance = cluster.clientNetwork().entrance();
  private final FailoverCheck check = new FailoverCheck(scenario.world, cluster, BOUND_MILLIS);

  /** The other clients have left the cut-off peer, so it has the fewest connections. */
  @Test
  void aNewWaiterGetsMoreTimeWheneverTheBalancerPassesItToTheFailedPeerAgain() {
    entrance.configure(
        new Failover(
            scenario.plan, Optional.empty(), false, false, 0, Failover.Route.BALANCER_ONLY, 0),
        Entrance.Policy.LEAST_CONNECTIONS);
    cluster.ledger().listen(check);
    ServicePeer leader = scenario.start();
    ServicePeer victim =
        cluster.peers().stream().filter(it -> it != leader).findFirst().orElseThrow();
    for (int number = 0; number < ESTABLISHED; number++) {
      var unused = newHost(number).client().lock("held-" + number).acquireAsync();
    }
    scenario.pass(500);
    cluster.cutOff(victim);
    scenario.pass(TTL_MILLIS);
    entrance.failed(victim, 60_000_000_000L);

    ClientHost host = newHost(ESTABLISHED);
    check.waits(host, "waiter");
    CompletableFuture<Lease> lease =
        host.client().lock(FailoverCheck.CONTENDED).owner("waiter").acquireAsync();
    check.succeeds(host, "wait", lease, granted -> check.leased(host, granted));
    scenario.pass(12_000);

    assertThat(lease).isCompleted();
    assertThat(scenario.world.coverage().marks())
        .containsKey("failover: new client passed to the failed peer again");
  }

  private ClientHost newHost(int number) {
    return new ClientHost(
        scenario.world,
        cluster.clientNetwork(),
        new ClientHost.Settings(
            number,
            List.of(Entrance.BALANCER),
            Duration.ofMillis(TTL_MILLIS),
            Duration.ofSeconds(10),
            new PeerClock(0, 0)),
        scenario.world.random().of("client", number),
        check.listener("client-" + number));
  }
}
