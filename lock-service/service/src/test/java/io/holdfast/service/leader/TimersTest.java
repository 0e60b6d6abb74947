package io.holdfast.service.leader;

import static io.holdfast.service.HoldsOfClientsTest.activate;
import static io.holdfast.service.HoldsOfClientsTest.hold;
import static io.holdfast.service.HoldsOfClientsTest.keep;
import static io.holdfast.service.ServiceCluster.acquire;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.locks.LockStateMachine;
import io.holdfast.locks.command.LockName;
import io.holdfast.raft.driver.SnapshotPolicy;
import io.holdfast.service.ServiceCluster;
import io.holdfast.service.ServicePeer;
import io.holdfast.service.metrics.PeerCounter;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Kept locks, longest holds and bounded waits end on time, whichever peers lead meanwhile. */
class TimersTest {
  private static final long DUE_MILLIS = 120_000;
  private static final long HOLD_MILLIS = 50_000;
  private static final long TTL_MILLIS = DUE_MILLIS - HOLD_MILLIS * 106 / 100;
  private static final long MILLI = 1_000_000;

  /**
   * Starts one timer of each kind, all due after {@link #DUE_MILLIS}.
   *
   * @param fault is called once a second
   * @return after how many milliseconds each ended
   */
  private static Map<String, Long> run(ServiceCluster cluster, IntConsumer fault) {
    ServiceCluster.Client client = cluster.client(cluster.settledLeader());
    long holder = client.openSession("holder", TTL_MILLIS);
    long other = client.openSession("other", 3_600_000);
    client.call(Reply.Granted.class, acquire(other, 1, "kept", 0));
    client.call(Reply.Granted.class, acquire(other, 2, "taken", 0));
    long began = cluster.world.now();
    client.call(Reply.Released.class, keep(other, 3, "kept", 1, DUE_MILLIS));
    client.call(Reply.Granted.class, hold(holder, 1, "held", HOLD_MILLIS));
    client.call(Reply.Queued.class, acquire(other, 4, "taken", DUE_MILLIS));
    Map<String, Long> ended = new TreeMap<>();
    for (int step = 1; step < 4_000 && ended.size() < 3; step++) {
      cluster.world.runMillis(100);
      ServicePeer leader = cluster.leader();
      LockStateMachine machine = leader.machine();
      long millis = (cluster.world.now() - began) / MILLI;
      for (String lock : new String[] {"kept", "held"}) {
        if (!machine.locks().isTaken(LockName.of(lock))) {
          ended.putIfAbsent(lock, millis);
        }
      }
      if (machine.sessions().waits(other).isEmpty()) {
        ended.putIfAbsent("wait", millis);
      }
      if (step % 10 == 0) {
        cluster.client(leader).send(new Request.KeepAlive(holder));
        fault.accept(step / 10);
      }
    }
    return ended;
  }

  private static void assertLateAtMost(Map<String, Long> ended, long lateMillis) {
    assertThat(ended)
        .hasSize(3)
        .allSatisfy(
            (timer, millis) ->
                assertThat(millis).as(timer).isBetween(DUE_MILLIS, DUE_MILLIS + lateMillis));
  }

  @Test
  void whatFallsDueDuringATransferThatFailsEndsAfterIt() {
    ServiceCluster cluster = new ServiceCluster(1);
    ServicePeer leader = cluster.settledLeader();
    ServicePeer target = cluster.follower();
    IntConsumer failingTransfer =
        second -> {
          if (second == DUE_MILLIS / 1_000 - 1) {
            cluster.world.runMillis(850);
            target.pauseMillis(60_000);
            leader.node().execute(() -> leader.node().core().transferLeadership(target.id()));
          }
        };
    assertLateAtMost(run(cluster, failingTransfer), 2_000);
    assertThat(cluster.leader()).isSameAs(leader);
  }

  private static void transfer(ServiceCluster cluster, ServicePeer to) {
    cluster.client(cluster.leader()).persist(new Request.Transfer(to.id().toString()));
    assertThat(cluster.settledLeader()).isSameAs(to);
  }

  @Test
  void changesOfLeaderAddNothing() {
    ServiceCluster cluster = new ServiceCluster(1);
    Map<String, Long> ended =
        run(
            cluster,
            second -> {
              if (second % 2 == 0) {
                transfer(cluster, cluster.followers().get(second / 2 % 2));
              }
            });
    assertLateAtMost(ended, 500);
    assertThat(cluster.leader().machine().timers().timeRecordedAt()).isPositive();
  }

  @Test
  void aRollingRestartAddsSeconds() {
    ServiceCluster cluster = new ServiceCluster(2);
    activate(cluster);
    Map<String, Long> ended =
        run(
            cluster,
            second -> {
              if (second == 70 || second == 80 || second == 90) {
                ServicePeer peer = cluster.peers().get(second / 10 - 7);
                peer.crash();
                peer.start();
              }
            });
    assertLateAtMost(ended, 11_000);
  }

  @Test
  void aRestartOfAllPeersAddsSeconds() {
    ServiceCluster cluster = new ServiceCluster(3);
    activate(cluster);
    Map<String, Long> ended =
        run(
            cluster,
            second -> {
              if (second == 99) {
                cluster.peers().forEach(ServicePeer::crash);
                cluster.peers().forEach(ServicePeer::start);
              }
            });
    assertLateAtMost(ended, 12_000);
  }

  @Test
  void aPeerThatLearnedOfTheTimersFromASnapshotContinuesThem() {
    ServiceCluster cluster =
        new ServiceCluster(
            4,
            settings -> settings.withSnapshots(new SnapshotPolicy(100, 1 << 20, 10, 1 << 10, 2)),
            UnaryOperator.identity());
    activate(cluster);
    ServicePeer absent = cluster.follower();
    absent.crash();
    Map<String, Long> ended =
        run(
            cluster,
            second -> {
              if (second == 90) {
                ServiceCluster.Client client = cluster.client(cluster.leader());
                for (int count = 0; count < 300; count++) {
                  client.openSession("filler-" + count, 3_600_000);
                }
                absent.start();
              } else if (second == 93) {
                assertThat(absent.service().metrics().count(PeerCounter.SNAPSHOTS_RESTORED))
                    .isPositive();
                transfer(cluster, absent);
              }
            });
    assertLateAtMost(ended, 11_000);
  }

  @Test
  void aPauseOfTheNextLeaderJustAfterTheStartAddsNothing() {
    ServiceCluster cluster = new ServiceCluster(6);
    activate(cluster);
    ServicePeer next = cluster.follower();
    ServiceCluster.Client client = cluster.client(cluster.leader());
    long session = client.openSession("a", 600_000);
    client.call(Reply.Granted.class, acquire(session, 1, "x", 0));
    client.call(Reply.Queued.class, acquire(session, 2, "x", 5_000));
    assertThat(
            cluster.world.runUntil(
                () -> !next.machine().sessions().waits(session).isEmpty(), 1_000))
        .isTrue();
    cluster.world.runMillis(1);

    next.pauseUntil(cluster.world.now() + 3_000 * MILLI);
    cluster.world.runMillis(3_500);
    transfer(cluster, next);
    assertThat(next.machine().sessions().waits(session)).hasSize(1);

    assertThat(
            cluster.world.runUntil(() -> next.machine().sessions().waits(session).isEmpty(), 2_000))
        .isTrue();
  }

  @Test
  void nothingIsRecordedWithoutALongTimer() {
    ServiceCluster cluster = new ServiceCluster(5);
    activate(cluster);
    ServiceCluster.Client client = cluster.client(cluster.leader());
    long session = client.openSession("a", 600_000);
    client.call(Reply.Granted.class, acquire(session, 1, "x", 0));
    client.call(Reply.Queued.class, acquire(session, 2, "x", -1));
    client.call(Reply.Queued.class, acquire(session, 3, "x", 4_000));
    cluster.world.runMillis(60_000);
    assertThat(cluster.leader().machine().timers().timeRecordedAt()).isZero();
  }

  @Test
  void theEndOfALongestHoldSparesALockThatIsKeptMeanwhile() {
    ServiceCluster cluster = new ServiceCluster(6);
    activate(cluster);
    ServicePeer leader = cluster.settledLeader();
    ServiceCluster.Client client = cluster.client(leader);
    long session = client.openSession("a", 3_000);
    client.call(Reply.Granted.class, hold(session, 1, "x", 100));
    cluster.world.runMillis(2_000);
    client.call(Reply.KeptAlive.class, new Request.KeepAlive(session));
    cluster.world.runMillis(1_000);
    cluster
        .followers()
        .forEach(peer -> peer.health().stallUntil(cluster.world.now() + 300 * MILLI));

    client.call(Reply.Released.class, keep(session, 2, "x", 1, 60_000));

    cluster.world.runMillis(59_000);
    assertThat(cluster.leader().machine().locks().isTaken(LockName.of("x"))).isTrue();
    cluster.world.runMillis(1_100);
    assertThat(cluster.leader().machine().locks().isTaken(LockName.of("x"))).isFalse();
  }
}
