package io.holdfast.chaos.sim.checks;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Request;
import io.holdfast.chaos.sim.cluster.DirectClient;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.raft.driver.SnapshotPolicy;
import org.junit.jupiter.api.Test;

class MemoryCheckTest {
  private final Scenario scenario = new Scenario(3, SnapshotPolicy.DEFAULT);

  /** A cut-off leader answers nothing, so beside a second client all but 64 wait for their turn. */
  @Test
  void requestsThatWaitForTheirTurnHaveTheBoundOfPendingRequests() {
    ServicePeer leader = scenario.start();
    scenario.cluster.cutOff(leader);
    read(leader, "other", 1);

    read(leader, "busy", 1_000);
    assertThat(MemoryCheck.excess(leader)).isEmpty();

    read(leader, "busy", 1_200);
    assertThat(MemoryCheck.excess(leader).orElseThrow()).contains("ClientQueue.ordered");
  }

  private void read(ServicePeer peer, String principal, int times) {
    DirectClient client = new DirectClient(principal);
    for (int left = times; left > 0; left--) {
      assertThat(client.send(peer, new Request.GetLock("lock", false), reply -> {})).isTrue();
    }
    scenario.pass(10);
  }
}
