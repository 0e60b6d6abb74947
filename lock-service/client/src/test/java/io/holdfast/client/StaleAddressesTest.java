package io.holdfast.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Event;
import io.holdfast.api.LeaderHint;
import io.holdfast.api.PeerRole;
import io.holdfast.api.PeerRow;
import io.holdfast.api.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The client is configured with a load balancer, and the members' names are stale. */
class StaleAddressesTest {
  private static final String BALANCER = "service:1";

  /** Between two attempts, with the most jitter. */
  private static final long PAUSE_MILLIS_MAX = 313;

  private final Script script = new Script();

  private void membersDropPackets(int size) {
    List<PeerRow> members = new ArrayList<>();
    for (int id = 1; id <= size; id++) {
      script.silent.add("pod-" + id + ":1");
      members.add(
          new PeerRow(
              "pod-" + id, "pod-" + id + ":1", PeerRole.FOLLOWER, 0, 0, 0, -1, null, -1, null));
    }
    script.clusterAnswer = new Reply.ClusterState("pod-1", null, 1, 1, 1, members, null, -1);
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 5, 7})
  void namesThatDropPacketsDoNotCostALeaseWithTheDefaultTtl(int size) {
    membersDropPackets(size);
    Lease lease = script.held(script.client(BALANCER).lock("x"));
    for (int stop = 0; stop < 20; stop++) {
      script.advanceMillis(7_700);
      Script.Line line = script.line();
      assertThat(line.address).isEqualTo(BALANCER);
      line.tell(new Event.GoingAway());
      line.breakOff();
    }
    script.advanceMillis(Script.TTL_MILLIS);
    assertThat(lease.isValid()).isTrue();
    assertThat(script.lines).anyMatch(line -> script.silent.contains(line.address));
  }

  @ParameterizedTest
  @CsvSource({
    "0, false, false", "0, true, false", "0, false, true", "0, true, true",
    "600, false, false", "600, true, false", "600, false, true", "600, true, true"
  })
  void theClientIsServedAgainSoonAfterTheBalancerHasLeftTheStoppedPeer(
      long lagMillis, boolean warned, boolean hinted) {
    membersDropPackets(3);
    HoldfastClient client = script.client(BALANCER);
    script.held(client.lock("x"));
    script.warmUp(client);
    Script.Line stopping = script.line();
    if (lagMillis > 0) {
      script.unreachable.add(BALANCER);
    }
    if (hinted) {
      stopping.tell(new Event.LeaderChanged(new LeaderHint("pod-2", "pod-2:1"), null));
    }
    if (warned) {
      stopping.tell(new Event.GoingAway());
    }
    stopping.breakOff();
    script.acquireAnswer = Script.granted("y", 5);
    CompletableFuture<Lease> acquiring = client.lock("y").acquireAsync();
    script.advanceMillis(lagMillis);
    script.unreachable.clear();
    script.advanceMillis(PAUSE_MILLIS_MAX);
    assertThat(acquiring).isCompleted();
  }

  @Test
  void aMemberThatAnswersLateIsKeptAndTheFallbackIsClosed() {
    membersDropPackets(3);
    HoldfastClient client = script.client(BALANCER);
    script.held(client.lock("x"));
    script.warmUp(client);
    script.silent.add(BALANCER);
    script.line().breakOff();
    script.advanceMillis(PAUSE_MILLIS_MAX + 10);
    List<Script.Line> waiting = script.lines.stream().filter(line -> line.open).toList();
    assertThat(waiting).hasSize(2).last().matches(line -> line.address.equals(BALANCER));
    script.runtime.execute(waiting.get(0).listener::connected);
    script.advanceMillis(300);
    assertThat(script.lines).filteredOn(line -> line.open).containsExactly(waiting.get(0));
  }

  @Test
  void aFollowerAtTheLeadersAddressIsUsedWithoutReconnectingAgainAndAgain() {
    script.leader = new LeaderHint("the leader", "swapped:1");
    Lease lease = script.held(script.client(BALANCER).lock("x"));
    script.advanceMillis(30 * Script.TTL_MILLIS);
    assertThat(lease.isValid()).isTrue();
    assertThat(script.lines)
        .extracting(line -> line.address)
        .containsExactly(BALANCER, "swapped:1");
  }
}
