package io.holdfast.chaos.sim.checks;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.AcquireMode;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.locks.command.Limit;
import io.holdfast.raft.driver.SnapshotPolicy;
import java.util.List;
import org.junit.jupiter.api.Test;

class ResponseCheckTest {
  private static final String LOCK = "lock";

  private final Scenario scenario = new Scenario(3, new SnapshotPolicy(20, 1 << 20, 0, 1 << 16, 4));
  private final Cluster cluster = scenario.cluster;
  private final ResponseCheck check =
      new ResponseCheck(
          scenario.world, cluster, new ClockBounds(scenario.world, scenario.plan), List.of(LOCK));

  /** The follower misses the end of the wait, and its snapshot has no trace of the id. */
  @Test
  void aWaitWithoutAnIdMayEndAsCancelledOnceItsResultIsDropped() {
    ServicePeer leader = scenario.start();
    ServicePeer follower =
        cluster.peers().stream().filter(it -> it != leader).findFirst().orElseThrow();
    send(leader, new Request.OpenSession("nonce", Scenario.TTL_MILLIS, "opener"));
    long session = check.sessions(true).get(0);
    send(leader, acquire(session, RequestId.of(1), "holder", 0));
    send(follower, acquire(session, null, "waiter", 60_000));

    cluster.cutOff(follower);
    send(leader, new Request.Release(session, RequestId.of(2), LOCK, "holder", 1));
    for (int i = 0; i < Limit.CACHED_KEYS.defaultValue(); i++) {
      check.send(leader, "", acquire(session, null, "try-" + i, 0));
    }
    scenario.pass(100);
    cluster.healLinks();
    scenario.pass(1_000);

    assertThat(scenario.world.coverage().exemptions())
        .containsKey("protocol: wait whose result was dropped ends as cancelled");
  }

  private static Request acquire(long session, RequestId id, String owner, long waitMillis) {
    return new Request.Acquire(session, 0, id, LOCK, owner, AcquireMode.exclusive(), waitMillis);
  }

  private void send(ServicePeer peer, Request request) {
    check.send(peer, "", request);
    scenario.pass(100);
  }
}
