package io.holdfast.service;

import static io.holdfast.service.ServiceCluster.acquire;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.raft.PeerId;
import io.holdfast.service.settings.PeerServiceSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** What the client of a follower sees when the leader goes. */
class FailoverTest {
  /** A call that waits for the pause between two offers is refused instead. */
  private static final PeerServiceSettings.Times NO_SECOND_OFFER =
      new PeerServiceSettings.Times(1_200, 5_000, 100, 60_000, 100, 25_000);

  private final ServiceCluster cluster = new ServiceCluster(1);
  private final ServicePeer leader = cluster.settledLeader();
  private final ServicePeer follower = cluster.follower();
  private final ServiceCluster.Client client = cluster.client(follower);
  private final long session = client.openSession("a", 60_000);

  @Test
  void aWriteThatArrivesAfterTheConnectionClosedGoesToTheNextLeader() {
    follower.pauseMillis(5);
    leader.crash();
    cluster.world.runMillis(2);

    assertThat(client.call(acquire(session, 1, "x", 0))).isInstanceOf(Reply.Granted.class);
  }

  @Test
  void aWriteThatWentToAKilledLeaderEndsBeforeTheElectionAndAReadAfterIt() {
    leader.pauseMillis(10);
    long write = client.send(acquire(session, 1, "x", 0));
    long read = client.send(new Request.GetLock("x", false));
    cluster.world.runMillis(2);
    leader.crash();

    assertThat(client.await(write))
        .isInstanceOfSatisfying(
            Reply.Failed.class,
            failed -> assertThat(failed.error()).isEqualTo(ErrorCode.OUTCOME_UNKNOWN));
    assertThat(cluster.findLeader()).isEmpty();
    assertThat(client.await(read)).isInstanceOf(Reply.LockState.class);
  }

  @Test
  void everyWriteDuringAGracefulStopIsServedWithoutAPause() {
    for (int seed = 0; seed < 10; seed++) {
      ServiceCluster stopping =
          new ServiceCluster(seed, UnaryOperator.identity(), it -> it.withTimes(NO_SECOND_OFFER));
      ServicePeer old = stopping.settledLeader();
      List<ServiceCluster.Client> clients =
          stopping.followers().stream().map(stopping::client).toList();
      long shared = clients.get(0).openSession("a", 60_000);
      old.node()
          .execute(
              () -> {
                old.service().beginStop();
                old.node().beginClose();
              });

      List<Long> ids = new ArrayList<>();
      for (int i = 0; i < 40; i++) {
        ids.add(clients.get(i % 2).send(acquire(shared, i + 1, "x" + i, 0)));
        stopping.world.runMillis(i % 2);
      }

      for (int i = 0; i < ids.size(); i++) {
        assertThat(clients.get(i % 2).await(ids.get(i))).isInstanceOf(Reply.Granted.class);
      }
      assertThat(old.service().isReadyToExit()).isTrue();
    }
  }

  @Test
  void aWriteThatAFormerLeaderRefusesLateGoesToTheNextOneAtOnce() {
    ServiceCluster late =
        new ServiceCluster(1, UnaryOperator.identity(), it -> it.withTimes(NO_SECOND_OFFER));
    ServicePeer old = late.settledLeader();
    ServiceCluster.Client asking = late.client(late.follower());
    long own = asking.openSession("a", 60_000);
    late.world.runMillis(10);
    PeerId next = late.followers().get(1).id();
    old.node().execute(() -> old.node().core().transferLeadership(next));
    late.world.runUntil(() -> old.node().core().transferTarget().isPresent(), 10);
    old.pauseMillis(50);

    assertThat(asking.call(acquire(own, 1, "x", 0))).isInstanceOf(Reply.Granted.class);
  }
}
