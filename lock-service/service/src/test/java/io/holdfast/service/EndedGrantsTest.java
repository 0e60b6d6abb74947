package io.holdfast.service;

import static io.holdfast.service.ServiceCluster.acquire;
import static io.holdfast.service.ServiceCluster.release;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Event;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.raft.driver.SnapshotPolicy;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** What lets a client tell that a grant is out of date, or from another cluster. */
class EndedGrantsTest {
  private final ServiceCluster cluster =
      new ServiceCluster(
          41,
          settings -> settings.withSnapshots(new SnapshotPolicy(10, 1 << 20, 0, 1 << 10, 2)),
          UnaryOperator.identity());
  private final ServiceCluster.Client other = cluster.client(cluster.settledLeader());
  private final long otherSession = other.openSession("other", 60_000);
  private final ServiceCluster.Client client = cluster.client(cluster.follower());
  private final long session = client.openSession("own", 60_000);

  private void force(String lock) {
    other.call(
        Reply.ForceReleased.class, new Request.ForceRelease(lock, RequestId.of("f-" + lock)));
  }

  @Test
  void aRepeatedGrantSaysWhetherItsHoldStands() {
    Request asked = acquire(session, 1, "x", 0);
    Request cancel = new Request.CancelWait(session, RequestId.of(1));
    assertThat(client.call(Reply.Granted.class, asked).held()).isNull();
    assertThat(client.call(Reply.Granted.class, asked).held()).isTrue();
    assertThat(client.call(Reply.WaitCancelled.class, cancel).held()).isTrue();
    force("x");
    assertThat(client.call(Reply.Granted.class, asked).held()).isFalse();
    assertThat(client.call(Reply.WaitCancelled.class, cancel).held()).isFalse();
  }

  @Test
  void aRepeatedGrantOfSeveralLocksStandsOnlyIfAllDo() {
    Request asked =
        new Request.AcquireAll(
            session, RequestId.of(1), 0, List.of("a", "b"), "main", 0, 0, null, null);
    client.call(Reply.GrantedAll.class, asked);
    assertThat(client.call(Reply.GrantedAll.class, asked).held()).isTrue();
    force("b");
    assertThat(client.call(Reply.GrantedAll.class, asked).held()).isFalse();
  }

  @Test
  void aKeepAliveSaysWhichGrantsCameBeforeIt() {
    Request keepAlive = new Request.KeepAlive(session);
    long before = client.call(Reply.KeptAlive.class, keepAlive).index();
    long grant = client.call(Reply.Granted.class, acquire(session, 1, "x", 0)).index();
    assertThat(before).isBetween(session, grant - 1);
    assertThat(client.call(Reply.KeptAlive.class, keepAlive).index()).isEqualTo(grant);
  }

  @Test
  void allPeersNameOneClusterAndAnotherBootstrapIsAnotherCluster() {
    cluster.world.runMillis(2_000);
    Request hello = new Request.Hello(1, "test", null);
    String identity = other.call(Reply.Welcome.class, hello).cluster();
    assertThat(identity).isNotNull();
    assertThat(client.call(Reply.Welcome.class, hello).cluster()).isEqualTo(identity);
    assertThat(client.peer().service().clusterIdentity()).contains(identity);

    ServiceCluster again = new ServiceCluster(42);
    ServiceCluster.Client early = again.client(again.peers().get(0));
    assertThat(early.call(Reply.Welcome.class, hello).cluster()).isNull();
    again.world.runMillis(5_000);
    List<Event.LeaderChanged> told = early.events(Event.LeaderChanged.class);
    assertThat(told.get(told.size() - 1).cluster()).isNotNull().isNotEqualTo(identity);
  }

  @Test
  void aSnapshotThatSkipsAForcedReleaseIsReported() {
    client.call(Reply.Granted.class, acquire(session, 1, "held", 0));
    other.call(Reply.Granted.class, acquire(otherSession, 1, "awaited", 0));
    client.call(Reply.Queued.class, acquire(session, 2, "awaited", -1));
    cluster.world.isolate(client.peer().id(), cluster.ids());
    other.call(Reply.Released.class, release(otherSession, 2, "awaited", 1));
    force("held");
    force("awaited");
    for (int request = 3; request < 60; request++) {
      other.call(Reply.Granted.class, acquire(otherSession, request, "filler/" + request, 0));
    }
    cluster.world.heal();

    assertThat(client.awaitEvent(Event.HoldsReset.class).session()).isEqualTo(session);
    assertThat(client.events(Event.Revoked.class)).isEmpty();
    assertThat(client.awaitEvent(Event.Granted.class).ended()).isTrue();
    assertThat(client.call(Reply.Attached.class, new Request.Attach(session)).holds()).isEmpty();
  }
}
