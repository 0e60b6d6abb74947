package io.holdfast.chaos.sim.checks;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Event;
import io.holdfast.api.Request;
import io.holdfast.chaos.sim.cluster.ClientHost;
import io.holdfast.chaos.sim.cluster.ClientNetwork;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.DirectClient;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.client.ClientListener;
import io.holdfast.client.Lease;
import io.holdfast.raft.driver.SnapshotPolicy;
import io.holdfast.raft.sim.PeerClock;
import io.holdfast.service.call.ClientChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class DrainingClientTest implements ClientNetwork.Tap {
  private final Scenario scenario = new Scenario(11, SnapshotPolicy.DEFAULT);
  private final Cluster cluster = scenario.cluster;
  private final ClientNetwork network = cluster.clientNetwork();
  private final List<ClientNetwork.Exchange> requests = new ArrayList<>();
  private int searchSteps;

  /** Its peer sends it away and goes on serving. All others that it reaches have been removed. */
  @Test
  void aClientWithNowhereToGoProbesAtABoundedRateAndThenStays() {
    Checks checks = new Checks(scenario.world, cluster, scenario.plan);
    network.tap(this);
    ServicePeer leader = scenario.start();
    List<ServicePeer> others = cluster.peers().stream().filter(it -> it != leader).toList();
    for (int at = 0; at < others.size(); at++) {
      if (at % 2 == 0) {
        remove(others.get(at), leader);
      } else {
        network.cut(0, others.get(at));
      }
    }
    ClientHost host = newHost();
    checks.follow(host);
    checks.tick();
    CompletableFuture<Lease> lease = host.client().lock("held").acquireAsync();
    scenario.pass(20_000);
    searchSteps = 0;

    ClientChannel inUse = (ClientChannel) requests.get(requests.size() - 1).connection();
    inUse.event(new Event.GoingAway());
    inUse.flush();
    scenario.pass(7_000);
    assertThat(searchSteps).as("dials and probes while it drains").isGreaterThan(others.size());
    searchSteps = 0;
    scenario.pass(5_000);

    assertThat(searchSteps).as("dials and probes afterwards").isZero();
    assertThat(lease.join().isValid()).isTrue();
  }

  /** It goes on running, and refuses every probe at once. */
  private void remove(ServicePeer peer, ServicePeer leader) {
    new DirectClient("").send(leader, new Request.RemoveMember(peer.id().toString()), reply -> {});
    scenario.pass(500);
    assertThat(cluster.configuration().members()).doesNotContainKey(peer.id());
  }

  private ClientHost newHost() {
    return new ClientHost(
        scenario.world,
        network,
        new ClientHost.Settings(
            0,
            cluster.endpoints(),
            Duration.ofMillis(Scenario.TTL_MILLIS),
            Duration.ofMillis(scenario.plan.client().requestTimeoutMillis()),
            new PeerClock(0, 0)),
        scenario.world.random().of("client", 0),
        new ClientListener() {});
  }

  @Override
  public void connecting(ClientHost client) {
    searchSteps++;
  }

  @Override
  public void sent(ClientNetwork.Exchange exchange) {
    if (exchange.isProbe()) {
      searchSteps++;
    } else if (exchange.request().session() != 0) {
      requests.add(exchange);
    }
  }
}
