package io.holdfast.service.leader;

import static io.holdfast.service.HoldsOfClientsTest.hold;
import static io.holdfast.service.ServiceCluster.acquire;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Limits;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestId;
import io.holdfast.locks.codec.CommandCodec;
import io.holdfast.locks.command.Command;
import io.holdfast.locks.command.LockName;
import io.holdfast.raft.core.Role;
import io.holdfast.raft.message.Message.AppendEntries;
import io.holdfast.raft.message.Message.TimeoutNow;
import io.holdfast.service.ServiceCluster;
import io.holdfast.service.ServicePeer;
import io.holdfast.service.metrics.PeerCounter;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader serves only once the minimum feature level is in force. */
class MinimumLevelTest {
  private static final Command OPEN = new Command.OpenSession("old", 60_000, "test", "", "");
  private static final long SESSION = ServiceCluster.FIRST_STORED_INDEX;

  private final ServiceCluster cluster = new ServiceCluster(1);

  private void restartFrom(Command... log) {
    cluster.restartFrom(Stream.of(log).map(it -> CommandCodec.encode(it, 0)).toList());
  }

  /** Loses every attempt to replicate a command, but not a new leader's empty entry. */
  private ServicePeer leaderThatCannotActivate() {
    restartFrom(OPEN);
    cluster
        .world
        .network()
        .dropWhen(
            (to, message) ->
                message instanceof AppendEntries append
                    && append.entries().stream().anyMatch(it -> it.id().index() > SESSION + 1));
    ServicePeer leader = awaitElection();
    cluster.world.runMillis(100);
    return leader;
  }

  @Test
  void aLeaderBelowTheMinimumHoldsRequestsAndServesThemAfterTheRise() {
    ServicePeer leader = leaderThatCannotActivate();
    ServiceCluster.Client near = cluster.client(leader);
    ServiceCluster.Client far = cluster.client(other(leader));
    long timed = near.send(hold(SESSION, 1, "x", 5_000));
    long resize = far.send(new Request.Resize("s", 2, null));
    cluster.world.runMillis(200);

    assertThat(leader.machine().level()).isZero();
    assertThat(leader.node().status().ready()).as("the premise").isTrue();
    assertThat(leader.service().metrics().count(PeerCounter.PROPOSALS)).as("the rise").isOne();
    assertThat(leader.service().state().ready()).isFalse();

    cluster.world.network().dropWhen((to, message) -> false);
    assertThat(near.await(timed)).isInstanceOf(Reply.Granted.class);
    assertThat(far.await(resize)).isInstanceOf(Reply.Resized.class);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3, 9})
  void anOldStoreReachesTheMinimumWithOneMemberDownAndTheNextLevelWithAll(int level) {
    if (level == 0) {
      restartFrom(OPEN);
    } else {
      restartFrom(OPEN, new Command.Activate(level));
    }
    ServicePeer down = cluster.peers().get(2);
    down.crash();

    cluster.client(cluster.follower()).call(Reply.Granted.class, hold(SESSION, 1, "x", 5_000));
    cluster.world.runMillis(2_000);
    assertThat(cluster.leader().machine().level()).isEqualTo(Limits.FEATURE_LEVEL_MIN);

    down.start();
    cluster.world.runMillis(2_000);
    assertThat(cluster.peers()).allMatch(it -> it.machine().level() == Limits.FEATURE_LEVEL);
  }

  /** A leader that is handing over refuses proposals, and leads on if its target never answers. */
  @Test
  void aRefusedActivationIsProposedAgain() {
    restartFrom(OPEN);
    cluster.world.network().dropWhen((to, message) -> message instanceof TimeoutNow);
    ServicePeer leader = awaitElection();
    long term = leader.node().status().term();
    leader.node().execute(() -> leader.node().core().transferLeadership(other(leader).id()));

    cluster.world.runMillis(100);
    assertThat(leader.node().status().ready()).as("the premise").isTrue();
    assertThat(leader.machine().level()).as("the premise").isZero();

    cluster.world.runMillis(2_000);
    assertThat(leader.node().status().term()).isEqualTo(term);
    assertThat(leader.service().state().ready()).isTrue();
  }

  private ServicePeer awaitElection() {
    Predicate<ServicePeer> leads = peer -> peer.node().core().role() == Role.LEADER;
    cluster.world.runUntil(() -> cluster.peers().stream().anyMatch(leads), 10_000);
    return cluster.peers().stream().filter(leads).findFirst().orElseThrow();
  }

  private ServicePeer other(ServicePeer peer) {
    return cluster.peers().stream().filter(it -> it != peer).findFirst().orElseThrow();
  }

  @Test
  void theRetryOfAForcedReleaseOfLevelZeroSparesTheNextHolder() {
    restartFrom(
        OPEN,
        ServiceCluster.storedAcquire(1, "a", null),
        new Command.ForceRelease("emergency", LockName.of("a"), null, false));
    ServiceCluster.Client client = cluster.client(cluster.settledLeader());
    client.call(Reply.Granted.class, acquire(SESSION, 2, "a", 0));

    Reply.ForceReleased retry =
        client.call(
            Reply.ForceReleased.class, new Request.ForceRelease("a", RequestId.of("emergency")));

    assertThat(retry.repeated()).isTrue();
    assertThat(client.call(Reply.LockState.class, new Request.GetLock("a", false)).holders())
        .singleElement()
        .matches(it -> !it.revoked());
  }
}
