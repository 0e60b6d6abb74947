package io.holdfast.service.leader;

import static io.holdfast.service.ServiceCluster.acquire;
import static io.holdfast.service.ServiceCluster.release;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Event;
import io.holdfast.api.LeaderHint;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.message.Message.AppendEntries;
import io.holdfast.service.ServiceCluster;
import io.holdfast.service.ServicePeer;
import io.holdfast.service.admission.PeerState;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class MembersTest {
  private static final Request ADD = new Request.AddMember("4", "host-4:7800", "host-4:7070");

  @Test
  void aClusterGrowsThroughAnyPeerAndTheNewPeerServes() {
    for (int seed = 50; seed < 60; seed++) {
      ServiceCluster cluster = new ServiceCluster(seed);
      ServiceCluster.Client client = cluster.client(cluster.follower());
      long session = client.openSession("a", 60_000);
      client.call(Reply.Granted.class, acquire(session, 1, "x", 0));
      ServicePeer newcomer = cluster.startNewcomer(4);
      ServiceCluster.Client early = cluster.client(newcomer);
      assertThat(errorOf(early.call(new Request.GetLock("x", false))))
          .isEqualTo(ErrorCode.UNAVAILABLE);
      assertThat(newcomer.service().state().ready()).isFalse();
      assertThat(newcomer.service().state().detail()).contains("holdfast member add");

      Reply.MemberList added = client.call(Reply.MemberList.class, ADD);
      assertThat(rolesOf(added))
          .isEqualTo("peer-1 voter, peer-2 voter, peer-3 voter, peer-4 learner");
      assertThat(added.index())
          .as("the audit trail's index")
          .isEqualTo(cluster.leader().core().configurationAt(added.index()).entry().index());
      assertThat(client.call(ADD)).as("asked again").isInstanceOf(Reply.MemberList.class);
      Reply promoted = client.call(new Request.PromoteMember("peer-4"));
      for (int i = 0; i < 100 && promoted instanceof Reply.Failed failed; i++) {
        assertThat(failed.error()).isEqualTo(ErrorCode.MEMBERSHIP_REFUSED);
        assertThat(failed.message()).contains("peer-4", "not caught up");
        cluster.world.runMillis(20);
        promoted = client.call(new Request.PromoteMember("peer-4"));
      }
      assertThat(rolesOf((Reply.MemberList) promoted)).endsWith("peer-4 voter");
      assertThat(((Reply.MemberList) promoted).changing()).isFalse();

      cluster.world.runMillis(500);
      assertThat(newcomer.service().state().ready()).isTrue();
      ServiceCluster.Client late = cluster.client(newcomer);
      assertThat(late.call(Reply.Released.class, release(session, 2, "x", 1)).lock())
          .isEqualTo("x");
      assertThat(late.call(Reply.Welcome.class, new Request.Hello(1, "t", null)).leader())
          .isNotNull();
    }
  }

  @Test
  void aLeaderThatIsRemovedAnswersAndLocksGoOnWithoutIt() {
    for (int seed = 60; seed < 70; seed++) {
      ServiceCluster cluster = new ServiceCluster(seed);
      ServicePeer leader = cluster.settledLeader();
      ServicePeer asked = seed % 2 == 0 ? leader : cluster.follower();
      ServiceCluster.Client client = cluster.client(asked);
      ServiceCluster.Client onLeader = cluster.client(leader);
      ServicePeer other =
          cluster.followers().stream().filter(peer -> peer != asked).findFirst().orElseThrow();
      ServiceCluster.Client elsewhere = cluster.client(other);
      long session = elsewhere.openSession("a", 60_000);
      elsewhere.call(Reply.Granted.class, acquire(session, 1, "x", 0));

      Reply removed = client.persist(new Request.RemoveMember(leader.id().toString()));
      assertThat(removed).isInstanceOf(Reply.MemberList.class);
      assertThat(rolesOf((Reply.MemberList) removed)).doesNotContain(leader.id().toString());
      Reply reply = elsewhere.persist(release(session, 2, "x", 1));
      assertThat(reply).isInstanceOf(Reply.Released.class);
      assertThat(elsewhere.persist(new Request.RemoveMember(leader.id().toString())))
          .as("asked again")
          .isInstanceOf(Reply.MemberList.class);
      assertThat(
              (Reply.Failed)
                  elsewhere.call(new Request.AddMember(leader.id().toString(), "h:1", "h:2")))
          .as("an identity is never used again")
          .returns(ErrorCode.MEMBERSHIP_REFUSED, Reply.Failed::error)
          .returns("peer", Reply.Failed::field);
      assertThat(
              (Reply.Failed)
                  elsewhere.call(new Request.AddMember(other.id().toString(), "h:1", "h:2")))
          .as("an identity that is in use")
          .returns(ErrorCode.MEMBERSHIP_REFUSED, Reply.Failed::error)
          .returns(null, Reply.Failed::field);
      cluster.world.runMillis(1_000);
      assertThat(leader.service().state())
          .isEqualTo(new PeerState(true, false, "is not a member of the cluster"));
      assertThat(onLeader.events(Event.GoingAway.class)).isNotEmpty();
      assertThat(errorOf(onLeader.call(acquire(session, 3, "y", 0))))
          .isEqualTo(ErrorCode.UNAVAILABLE);
    }
  }

  @Test
  void aLeaderIsMovedByItsSuccessorAndKeepsItsVote() {
    ServiceCluster cluster = new ServiceCluster(1);
    cluster.world.runMillis(1_000);
    ServicePeer moved = cluster.settledLeader();
    Request move = new Request.MoveMember(moved.id().toString(), "new:7800", "new:7070");
    assertThat(errorOf(cluster.client(moved).call(move))).isEqualTo(ErrorCode.UNAVAILABLE);
    Reply.MemberList members = (Reply.MemberList) cluster.client(cluster.follower()).persist(move);
    assertThat(rolesOf(members)).isEqualTo("peer-1 voter, peer-2 voter, peer-3 voter");
    assertThat(members.members())
        .filteredOn(row -> row.peer().equals(moved.id().toString()))
        .singleElement()
        .matches(row -> !row.leader() && row.peerAddress().equals("new:7800"));

    moved.crash();
    moved.relocate("new:7800");
    moved.start();
    cluster.world.runMillis(1_000);
    assertThat(cluster.client(moved).call(move))
        .as("asked again")
        .isInstanceOf(Reply.MemberList.class);
  }

  @Test
  void clientsLearnTheNewClientAddressOfTheLeader() {
    ServiceCluster cluster = new ServiceCluster(1);
    cluster.world.runMillis(1_000);
    ServicePeer leader = cluster.settledLeader();
    ServiceCluster.Client client = cluster.client(cluster.follower());
    client.call(
        Reply.MemberList.class,
        new Request.MoveMember(leader.id().toString(), leader.member().peerAddress(), "new:7070"));
    cluster.world.runMillis(200);
    assertThat(client.call(Reply.Welcome.class, new Request.Hello(1, "t", null)).leader())
        .isEqualTo(new LeaderHint(leader.id().toString(), "new:7070"));
  }

  /** Without an identity, a moved member could not introduce itself to one that missed the move. */
  @Test
  void noMemberMovesInAClusterWithoutAnIdentity() {
    ServiceCluster cluster = new ServiceCluster(1);
    cluster.restartFrom(List.of());
    ServicePeer stopped = cluster.peers().get(2);
    stopped.crash();
    ServiceCluster.Client client = cluster.client(cluster.settledLeader());
    Request move = new Request.MoveMember(stopped.id().toString(), "new:1", "new:2");
    assertRefused(client, move, ErrorCode.MEMBERSHIP_REFUSED, "once every member responds");

    stopped.start();
    cluster.world.runMillis(2_000);
    client.call(Reply.MemberList.class, move);
  }

  /** An operator who is told of success shuts the peer down, which an election may still need. */
  @Test
  void aRepeatedChangeSucceedsOnlyOnceItIsCommitted() {
    ServiceCluster cluster = new ServiceCluster(1);
    cluster.world.runMillis(3_000);
    ServicePeer leader = cluster.settledLeader();
    ServiceCluster.Client client = cluster.client(leader);
    Request remove = new Request.RemoveMember(cluster.follower().id().toString());
    cluster
        .world
        .network()
        .dropWhen(
            (to, message) ->
                message instanceof AppendEntries
                    && leader.core().configuration().members().size() == 2);
    long first = client.send(remove);
    cluster.world.runMillis(200);
    assertThat(leader.core().configuration().members()).hasSize(2);

    assertThat(errorOf(client.call(remove))).isEqualTo(ErrorCode.MEMBERSHIP_REFUSED);
    assertThat(client.call(Reply.MemberList.class, new Request.Members()).changing()).isTrue();

    cluster.world.network().dropWhen((to, message) -> false);
    assertThat(client.await(first)).isInstanceOf(Reply.MemberList.class);
    assertThat(client.call(Reply.MemberList.class, remove).changing()).isFalse();
  }

  @Test
  void aChangeThatTimesOutHasAnUnknownOutcomeAndMayStillComplete() {
    ServiceCluster cluster = new ServiceCluster(1);
    cluster.world.runMillis(3_000);
    ServicePeer leader = cluster.settledLeader();
    cluster.world.network().dropWhen((to, message) -> message instanceof AppendEntries);

    Reply reply = cluster.client(leader).call(ADD);

    assertThat(cluster.leader()).isSameAs(leader);
    assertThat(errorOf(reply)).isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
    cluster.world.network().dropWhen((to, message) -> false);
    cluster.world.runMillis(2_000);
    assertThat(cluster.follower().core().configuration().members()).hasSize(4);
  }

  @Test
  void leadershipIsHandedToWhoeverIsNamedOrToTheOneMostUpToDate() {
    for (int seed = 70; seed < 80; seed++) {
      ServiceCluster cluster = new ServiceCluster(seed);
      ServicePeer leader = cluster.settledLeader();
      ServicePeer target = cluster.followers().get(1);
      ServiceCluster.Client client = cluster.client(seed % 2 == 0 ? leader : cluster.follower());

      Reply.Transferred named =
          client.call(Reply.Transferred.class, new Request.Transfer(target.id().toString()));
      assertThat(named.peer()).isEqualTo(target.id().toString());
      assertThat(cluster.settledLeader()).isSameAs(target);
      Reply again = client.persist(new Request.Transfer(target.id().toString()));
      assertThat(again).as("asked again").isEqualTo(named);

      Reply.Transferred any = (Reply.Transferred) client.persist(new Request.Transfer(null));
      assertThat(cluster.settledLeader().id().toString()).isEqualTo(any.peer());
      assertThat(any.peer()).isNotEqualTo(target.id().toString());
    }
  }

  @Test
  void whatCannotBeIsRefusedWithTheReason() {
    ServiceCluster cluster = new ServiceCluster(80);
    ServiceCluster.Client client = cluster.client(cluster.follower());

    assertRefused(
        client, new Request.PromoteMember("9"), ErrorCode.NOT_FOUND, "peer-9 is not a member");
    assertRefused(
        client, new Request.RemoveMember("9"), ErrorCode.NOT_FOUND, "peer-9 is not a member");
    assertRefused(client, new Request.Transfer("9"), ErrorCode.MEMBERSHIP_REFUSED, "peer-9");
    assertRefused(client, new Request.RemoveMember("x"), ErrorCode.INVALID_REQUEST, "peer-4");
    assertRefused(
        client,
        new Request.AddMember("4", "nowhere", "h:2"),
        ErrorCode.INVALID_REQUEST,
        "host:port");
    assertRefused(
        client,
        new Request.AddMember("4", "host-1:7800", "h:2"),
        ErrorCode.MEMBERSHIP_REFUSED,
        "belongs to peer-1");
    cluster.startNewcomer(4).crash();
    client.call(Reply.MemberList.class, ADD);
    assertRefused(
        client, new Request.PromoteMember("4"), ErrorCode.MEMBERSHIP_REFUSED, "not caught up");
    assertRefused(client, new Request.Transfer("4"), ErrorCode.MEMBERSHIP_REFUSED, "peer-4");
    List<ServicePeer> followers = cluster.followers();
    PeerId silent = followers.get(1).id();
    followers.get(1).crash();
    cluster.world.runMillis(1_000);
    PeerId alive = followers.get(0).id();
    assertRefused(
        client,
        new Request.RemoveMember(alive.toString()),
        ErrorCode.MEMBERSHIP_REFUSED,
        "unresponsive");
    assertThat(client.call(new Request.RemoveMember(silent.toString())))
        .as("the one that is down can be removed")
        .isInstanceOf(Reply.MemberList.class);
  }

  private static void assertRefused(
      ServiceCluster.Client client, Request request, ErrorCode code, String message) {
    Reply reply = client.call(request);
    assertThat(reply).as("%s", request).isInstanceOf(Reply.Failed.class);
    assertThat(errorOf(reply)).as("%s", reply).isEqualTo(code);
    assertThat(((Reply.Failed) reply).message()).contains(message);
    assertThat(code.definite()).isTrue();
  }

  private static String rolesOf(Reply.MemberList list) {
    return list.members().stream()
        .map(row -> row.peer() + " " + row.role().wireName())
        .collect(Collectors.joining(", "));
  }

  private static ErrorCode errorOf(Reply reply) {
    return ((Reply.Failed) reply).error();
  }
}
