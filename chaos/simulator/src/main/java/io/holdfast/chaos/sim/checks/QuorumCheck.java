package io.holdfast.chaos.sim.checks;

import io.holdfast.api.Op;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.chaos.sim.cluster.ClientNetwork;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.raft.Configuration;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.message.Message;
import io.holdfast.raft.sim.PeerNetwork;
import io.holdfast.raft.sim.SimWorld;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A keep-alive or a linearizable read succeeds only if a majority of the voters answered the leader
 * after the client sent it. A skipped quorum round harms a client only under a deposed leader; this
 * check sees it in any run.
 */
final class QuorumCheck implements ClientNetwork.Tap, PeerNetwork.Watcher {
  private final SimWorld world;
  private final Cluster cluster;
  private final Map<Link, Long> answeredNanos = new HashMap<>();
  private final IdentityHashMap<ClientNetwork.Exchange, Leadership> pending =
      new IdentityHashMap<>();

  private record Link(PeerId from, PeerId to) {}

  /** A request is judged if all of this is the same when it is sent and when it is answered. */
  private record Leadership(PeerId leader, long term, Configuration configuration, int askedLife) {}

  QuorumCheck(SimWorld world, Cluster cluster) {
    this.world = world;
    this.cluster = cluster;
  }

  @Override
  public void leaving(PeerId from, PeerId to, Message message) {
    if (message instanceof Message.HeartbeatReply
        || message instanceof Message.AppendEntriesReply
        || message instanceof Message.InstallSnapshotReply) {
      answeredNanos.put(new Link(from, to), world.now());
    }
  }

  @Override
  public void arrived(PeerId from, PeerId to, Message message) {
    // An answer proves the term of its sender at the time when it left.
  }

  @Override
  public void sent(ClientNetwork.Exchange exchange) {
    Request request = exchange.request();
    if (request.op().kind() == Op.Kind.QUERY && !request.stale()) {
      leadership(exchange.peer()).ifPresent(now -> pending.put(exchange, now));
    }
  }

  /** The leader of the term that the asked peer is in: no later one can have served the request. */
  private Optional<Leadership> leadership(ServicePeer asked) {
    return cluster
        .leader()
        .filter(leader -> asked.isUp() && asked.core().currentTerm() == leader.core().currentTerm())
        .map(
            leader ->
                new Leadership(
                    leader.id(),
                    leader.core().currentTerm(),
                    leader.core().configuration(),
                    asked.lives()));
  }

  @Override
  public void answered(ClientNetwork.Exchange exchange, Reply reply) {
    Leadership then = pending.remove(exchange);
    if (then == null
        || reply instanceof Reply.Failed
        || !leadership(exchange.peer()).equals(Optional.of(then))) {
      return;
    }
    Configuration members = then.configuration();
    if (!isConfirmed(members.voters(), then.leader(), exchange.sentNanos())
        || (members.isJoint()
            && !isConfirmed(members.outgoingVoters(), then.leader(), exchange.sentNanos()))) {
      world.violate(
          "quorum",
          "%s of %s succeeds, though no majority has answered the leader %s since it was sent"
              .formatted(exchange.request(), exchange.client().name(), then.leader()));
    }
  }

  private boolean isConfirmed(Set<PeerId> voters, PeerId leader, long sinceNanos) {
    int confirming = 0;
    for (PeerId voter : voters) {
      if (voter.equals(leader)
          || answeredNanos.getOrDefault(new Link(voter, leader), -1L) >= sinceNanos) {
        confirming++;
      }
    }
    return 2 * confirming > voters.size();
  }
}
