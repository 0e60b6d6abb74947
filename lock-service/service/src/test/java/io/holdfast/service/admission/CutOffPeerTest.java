package io.holdfast.service.admission;

import static io.holdfast.service.ServiceCluster.acquire;
import static io.holdfast.service.ServiceCluster.release;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Event;
import io.holdfast.api.Limits;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.service.HoldsOfClientsTest;
import io.holdfast.service.RecallTest;
import io.holdfast.service.ServiceCluster;
import io.holdfast.service.ServicePeer;
import io.holdfast.service.ServiceWorld;
import io.holdfast.service.metrics.PeerCounter;
import io.holdfast.service.settings.PeerServiceSettings;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What clients get from a peer that reaches no leader, or whose disk hangs. */
class CutOffPeerTest {
  private static final long HOLD_MILLIS = PeerServiceSettings.Times.DEFAULT.holdMillis();
  private static final long TRY_MILLIS = 3_300;

  private final ServiceCluster cluster = new ServiceCluster(11);
  private final ServiceWorld world = cluster.world;

  enum Cut {
    LEADER_BOTH_WAYS(true, true, true),
    LEADER_OUTBOUND(true, true, false),
    LEADER_INBOUND(true, false, true),
    FOLLOWER_BOTH_WAYS(false, true, true),
    FOLLOWER_OUTBOUND(false, true, false),
    FOLLOWER_INBOUND(false, false, true);

    private final boolean leads;
    private final boolean outbound;
    private final boolean inbound;

    Cut(boolean leads, boolean outbound, boolean inbound) {
      this.leads = leads;
      this.outbound = outbound;
      this.inbound = inbound;
    }
  }

  @Test
  void anElectionCountsAsOneChangeOfLeaderOnEachPeer() {
    ServicePeer leader = cluster.settledLeader();
    long before = total(PeerCounter.LEADER_CHANGES);
    for (ServicePeer other : othersThan(leader)) {
      world.cut(leader.id(), other.id());
      world.cut(other.id(), leader.id());
    }
    world.runMillis(5_000);

    assertThat(total(PeerCounter.LEADER_CHANGES) - before).isEqualTo(2);
  }

  @ParameterizedTest
  @EnumSource(Cut.class)
  void itRefusesAtOnceAndItsWaitersKeepTheirPlaces(Cut cut) {
    ServicePeer peer = cut.leads ? cluster.settledLeader() : cluster.follower();
    ServiceCluster.Client holder = cluster.client(othersThan(peer).get(0));
    ServiceCluster.Client waiter = cluster.client(peer);
    long holding = holder.openSession("holder", 60_000);
    long waiting = waiter.openSession("waiter", 60_000);
    long token = holder.call(Reply.Granted.class, acquire(holding, 1, "x", 0)).token();
    waiter.call(Reply.Queued.class, acquire(waiting, 1, "x", 60_000));
    holder.call(Reply.Queued.class, acquire(holding, 2, "x", 60_000));

    for (ServicePeer other : othersThan(peer)) {
      if (cut.outbound) {
        world.cut(peer.id(), other.id());
      }
      if (cut.inbound) {
        world.cut(other.id(), peer.id());
      }
    }
    long began = world.now();
    waiter.call(Reply.Failed.class, acquire(waiting, 2, "y", 0));
    long inFlight = waiter.send(acquire(waiting, 2, "y", 0));
    waiter.awaitEvent(Event.GoingAway.class);

    assertThat(millisSince(began)).isBetween(HOLD_MILLIS, 2_000L);
    assertThat(waiter.await(inFlight)).isInstanceOf(Reply.Failed.class);
    assertThat(millisSince(began)).isLessThan(2_000);
    assertThat(peer.service().state().ready()).isFalse();
    assertThat(millisUntilRefused(waiter, new Request.KeepAlive(waiting))).isZero();
    assertThat(waiter.call(new Request.GetLock("x", true))).isNotInstanceOf(Reply.Failed.class);
    waiter.call(Reply.ClusterState.class, new Request.Cluster());
    holder.persist(release(holding, 3, "x", token));
    holder.call(Reply.Granted.class, acquire(waiting, 1, "x", 60_000));
    assertThat(holder.events(Event.GoingAway.class)).isEmpty();

    world.heal();
    assertThat(world.runUntil(() -> peer.service().state().ready(), 2_000)).isTrue();
    waiter.call(Reply.KeptAlive.class, new Request.KeepAlive(waiting));
  }

  @Test
  void withoutAMajorityALoopWithoutPausesIsSlowedDown() {
    ServicePeer peer = cluster.follower();
    ServiceCluster.Client client = cluster.client(peer);
    long session = client.openSession("a", 60_000);
    world.isolate(peer.id(), cluster.ids());
    client.awaitEvent(Event.GoingAway.class);

    long began = world.now();
    for (int attempt = 0; attempt < PromptRefusals.IN_A_ROW_MAX + 20; attempt++) {
      assertThat(millisUntilRefused(cluster.client(peer), acquire(session, attempt + 1, "x", 0)))
          .isEqualTo(attempt < PromptRefusals.IN_A_ROW_MAX ? 0 : HOLD_MILLIS);
    }
    assertThat(millisUntilRefused(client, acquire(session, 100, "another", 0))).isZero();
    assertThat(client.events(Event.GoingAway.class).size())
        .isBetween(2, 1 + (int) (millisSince(began) / (4 * HOLD_MILLIS)));

    long held = client.send(acquire(session, 101, "x", 0));
    world.runMillis(100);
    world.heal();
    assertThat(client.await(held)).isInstanceOf(Reply.Granted.class);
  }

  @Test
  void aLoopOverEverNewLocksIsSlowedDown() {
    ServicePeer peer = cluster.follower();
    ServiceCluster.Client client = cluster.client(peer);
    long session = client.openSession("a", 60_000);
    world.isolate(peer.id(), cluster.ids());
    client.awaitEvent(Event.GoingAway.class);

    for (int attempt = 0; attempt < PromptRefusals.ACROSS_LOCKS_MAX + 5; attempt++) {
      assertThat(millisUntilRefused(client, acquire(session, attempt + 1, "x" + attempt, 0)))
          .isEqualTo(attempt < PromptRefusals.ACROSS_LOCKS_MAX ? 0 : HOLD_MILLIS);
    }
  }

  @Test
  void aPeerThatDoesNotFailFastKeepsItsClientsAndHoldsEachRequest() {
    ServiceCluster patient =
        new ServiceCluster(11, UnaryOperator.identity(), it -> it.withFailsFast(false));
    ServicePeer peer = patient.follower();
    ServiceCluster.Client client = patient.client(peer);
    patient.world.isolate(peer.id(), patient.ids());
    patient.world.runMillis(20_000);

    long began = patient.world.now();
    client.call(Reply.Failed.class, new Request.KeepAlive(1));
    assertThat((patient.world.now() - began) / 1_000_000).isEqualTo(HOLD_MILLIS);
    assertThat(client.events(Event.GoingAway.class)).isEmpty();
  }

  @Test
  void aWaiterThatCannotResumeIsNotSentAway() {
    ServicePeer peer = cluster.follower();
    ServiceCluster.Client client = cluster.client(peer);
    client.canResume = false;
    world.isolate(peer.id(), cluster.ids());
    cluster.client(peer).awaitEvent(Event.GoingAway.class);
    assertThat(client.events(Event.GoingAway.class)).isEmpty();
  }

  @Test
  void aStartingPeerHoldsRequestsForItsFirstLeader() {
    ServicePeer peer = cluster.peers().get(0);
    ServiceCluster.Client client = cluster.client(peer);
    cluster.ids().forEach(id -> world.isolate(id, cluster.ids()));
    world.runMillis(5_000);
    assertThat(millisUntilRefused(client, new Request.KeepAlive(1))).isEqualTo(HOLD_MILLIS);
    assertThat(client.events(Event.GoingAway.class)).isEmpty();
    world.runMillis(5_000);
    assertThat(client.events(Event.GoingAway.class)).hasSize(1);
  }

  @Test
  void neitherAnElectionNorASlowCommitSendsClientsAway() {
    ServicePeer leader = cluster.settledLeader();
    ServiceCluster.Client client = cluster.client(cluster.follower());
    cluster.followers().forEach(it -> it.health().stallUntil(world.now() + 3_000_000_000L));
    long began = world.now();
    client.openSession("slow", 60_000);
    assertThat(millisSince(began)).isGreaterThan(2 * HOLD_MILLIS);
    leader.pauseMillis(5_000);
    world.runMillis(6_000);
    assertThat(client.events(Event.GoingAway.class)).isEmpty();
  }

  @Test
  void aProbeCountsAsNoFailure() {
    ServiceCluster.Client client = cluster.client(cluster.follower());
    Reply.Failed reply =
        client.call(Reply.Failed.class, new Request.KeepAlive(Limits.PROBE_SESSION));
    assertThat(reply.error()).isEqualTo(ErrorCode.SESSION_EXPIRED);
    assertThat(total(PeerCounter.KEEP_ALIVES_REFUSED)).isZero();
    assertThat(total(PeerCounter.REQUESTS_FAILED)).isZero();

    client.call(Reply.Failed.class, new Request.KeepAlive(Limits.PROBE_SESSION - 1));
    assertThat(total(PeerCounter.KEEP_ALIVES_REFUSED)).isPositive();
    assertThat(total(PeerCounter.REQUESTS_FAILED)).isPositive();
  }

  @Test
  void aLeaderWhoseDiskHangsHandsOver() {
    ServicePeer leader = cluster.settledLeader();
    ServiceCluster.Client client = cluster.client(leader);
    long session = client.openSession("a", 60_000);
    leader.health().stallUntil(Long.MAX_VALUE);
    long began = world.now();
    assertThat(client.persist(acquire(session, 1, "x", 0))).isInstanceOf(Reply.Granted.class);
    assertThat(millisSince(began)).isLessThan(800);
    assertThat(cluster.leader()).isNotSameAs(leader);
  }

  @Test
  void aLeaderStaysIfAllDisksAreSlow() {
    ServicePeer leader = cluster.settledLeader();
    long term = leader.node().status().term();
    cluster.peers().forEach(it -> it.health().syncMillis(700, 900));
    for (int i = 0; i < 10; i++) {
      cluster.client(leader).openSession("slow " + i, 60_000);
      world.runMillis(300);
    }
    assertThat(leader.node().status().term()).isEqualTo(term);
  }

  @Test
  void aFollowerWhoseDiskHangsCostsNoTry() {
    HoldsOfClientsTest.activate(cluster);
    ServiceCluster.Client holder = cluster.client(cluster.settledLeader());
    long holding = holder.openSession("holder", 60_000);
    holder.call(Reply.Granted.class, RecallTest.cached(holding, 1, "cached"));
    ServiceCluster.Client client = cluster.client(cluster.follower());
    long session = client.openSession("a", 10_000);
    client.peer().health().stallUntil(Long.MAX_VALUE);

    long began = world.now();
    client.call(Reply.Granted.class, acquire(session, 1, "free", 0));
    long trying = client.send(acquire(session, 2, "cached", 0));
    long token = holder.awaitEvent(Event.Recall.class).token();
    holder.send(release(holding, 2, "cached", token));
    client.await(trying);
    client.call(Reply.Granted.class, acquire(session, 2, "cached", 0));
    client.call(Reply.KeptAlive.class, new Request.KeepAlive(session));
    assertThat(millisSince(began)).isLessThan(TRY_MILLIS / 2);
  }

  private List<ServicePeer> othersThan(ServicePeer peer) {
    return cluster.peers().stream().filter(it -> it != peer).toList();
  }

  private long millisUntilRefused(ServiceCluster.Client client, Request request) {
    long began = world.now();
    assertThat(client.call(Reply.Failed.class, request).error()).isEqualTo(ErrorCode.NO_LEADER);
    return millisSince(began);
  }

  private long millisSince(long nanos) {
    return (world.now() - nanos) / 1_000_000;
  }

  private long total(PeerCounter counter) {
    return cluster.peers().stream().mapToLong(it -> it.service().metrics().count(counter)).sum();
  }
}
