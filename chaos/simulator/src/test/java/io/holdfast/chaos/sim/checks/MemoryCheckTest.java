package io.holdfast.chaos.sim.checks;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Request;
import io.holdfast.chaos.sim.cluster.DirectClient;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.raft.driver.SnapshotPolicy;
import java.lang.reflect.Field;
import java.util.Collection;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

  /** One row for each package of the service that keeps state, with the fields that lead there. */
  @ParameterizedTest
  @CsvSource({
    "digests.waiting, Digests.waiting",
    "calls.held, PendingCalls.held",
    "leaderRequests.lockTimes.queuedNanos, LockTimes.queuedNanos",
    "forwarder.underWay, Forwarder.underWay",
    "events.subscriptions.attached, Subscriptions.attached",
    "backups.underWay, Backups.underWay",
    "connections.toFlush, Connections.toFlush",
    "calls.deadlines.heap, DeadlineQueue.heap",
    "context.metrics.refusalsByLimit, PeerMetrics.refusalsByLimit"
  })
  @SuppressWarnings("unchecked")
  void aLeakIsFoundInEachPackageOfTheService(String path, String reported)
      throws ReflectiveOperationException {
    ServicePeer leader = scenario.start();
    assertThat(MemoryCheck.excess(leader)).isEmpty();
    Object leaking = leader.service();
    for (String name : path.split("\\.", -1)) {
      Field field = leaking.getClass().getDeclaredField(name);
      field.setAccessible(true);
      leaking = field.get(leaking);
    }

    for (int i = 0; i < 3_000; i++) {
      if (leaking instanceof Map<?, ?> map) {
        ((Map<Object, Object>) map).put("leak " + i, i);
      } else {
        ((Collection<Object>) leaking).add(i);
      }
    }

    assertThat(MemoryCheck.excess(leader).orElseThrow()).contains(reported);
  }

  private void read(ServicePeer peer, String principal, int times) {
    DirectClient client = new DirectClient(principal);
    for (int left = times; left > 0; left--) {
      assertThat(client.send(peer, new Request.GetLock("lock", false), reply -> {})).isTrue();
    }
    scenario.pass(10);
  }
}
