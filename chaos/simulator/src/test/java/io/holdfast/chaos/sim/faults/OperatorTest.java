package io.holdfast.chaos.sim.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Request;
import io.holdfast.chaos.sim.checks.Scenario;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.raft.driver.SnapshotPolicy;
import java.util.Random;
import org.junit.jupiter.api.Test;

class OperatorTest {
  private final Scenario scenario = new Scenario(3, SnapshotPolicy.DEFAULT);
  private final Cluster cluster = scenario.cluster;
  private final Operator operator = new Operator(scenario.world, cluster);

  /** Otherwise the recovery keeps a bare majority, from which the change then takes a vote. */
  @Test
  void aChangeIsPendingForAsLongAsAPausedPeerHoldsItsRequest() {
    ServicePeer paused = askPausedFollowerForItsDemotion();

    scenario.pass(40_000);
    assertThat(cluster.configuration().isVoter(paused.id())).isTrue();
    assertThat(operator.isAtRest()).isFalse();

    paused.resume();
    scenario.pass(3_000);
    assertThat(cluster.configuration().isVoter(paused.id())).isFalse();
    assertThat(operator.isAtRest()).isTrue();
  }

  @Test
  void aRequestThatWasLostInACrashIsNotPendingForEver() {
    ServicePeer paused = askPausedFollowerForItsDemotion();

    scenario.pass(5_000);
    cluster.crash(paused);
    scenario.pass(10_000);

    assertThat(operator.isAtRest()).isTrue();
  }

  private ServicePeer askPausedFollowerForItsDemotion() {
    ServicePeer leader = scenario.start();
    int index = cluster.peers().get(0) == leader ? 1 : 0;
    ServicePeer follower = cluster.peers().get(index);
    follower.pauseUntil(scenario.world.now() + 600_000_000_000L);
    Random choosesFollower =
        new Random() {
          @Override
          public int nextInt(int bound) {
            return index;
          }
        };
    operator.ask(new Request.DemoteMember(follower.id().toString()), choosesFollower, () -> {});
    return follower;
  }
}
