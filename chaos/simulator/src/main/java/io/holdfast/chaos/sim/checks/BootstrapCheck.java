package io.holdfast.chaos.sim.checks;

import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.raft.Configuration;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.message.Message;
import io.holdfast.raft.sim.PeerNetwork;
import io.holdfast.raft.sim.SimWorld;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A peer bootstraps a cluster only after every other founder has answered in two rounds that it
 * holds nothing; with {@code --found}, a majority is enough. A silent founder may hold a cluster's
 * last copy, whether or not it does in this run. For the same reason, a peer that hears a cluster
 * does not answer that there is nothing.
 */
public final class BootstrapCheck implements PeerNetwork.Watcher {
  private static final int ROUNDS = 2;

  private final SimWorld world;
  private final List<ServicePeer> peers;
  private final long electionTimeoutNanos;
  private final Set<Long> identities = new HashSet<>(List.of(0L, Configuration.RESTORED));
  private final Set<PeerId> withFound = new HashSet<>();

  /** The questions that were answered with "nothing". */
  private final Map<Link, Set<Long>> rounds = new HashMap<>();

  /** Peers that have claimed a cluster without knowing its identity, which proves none. */
  private final Set<PeerId> withoutIdentity = new HashSet<>();

  /** Until when a process must remember that it heard a cluster, by its own clock. */
  private final Map<Life, Long> hearsUntilNanos = new HashMap<>();

  /** The same when a question arrived; the earliest, because a response may be to any copy. */
  private final Map<Question, Long> heardWhenAsked = new HashMap<>();

  private record Link(PeerId from, PeerId to) {}

  private record Life(PeerId peer, int number) {
    static Life of(ServicePeer peer) {
      return new Life(peer.id(), peer.lives());
    }
  }

  private record Question(PeerId asker, Life asked, long number) {}

  BootstrapCheck(SimWorld world, List<ServicePeer> peers, long electionTimeoutNanos) {
    this.world = world;
    this.peers = peers;
    this.electionTimeoutNanos = electionTimeoutNanos;
  }

  /** An operator starts this peer with {@code --found}. */
  public void orderedToFound(PeerId peer) {
    withFound.add(peer);
  }

  @Override
  public void arrived(PeerId from, PeerId to, Message message) {
    if (message instanceof Message.FoundingReply reply
        && reply.answer() == Message.Holding.NOTHING) {
      rounds.computeIfAbsent(new Link(from, to), none -> new HashSet<>()).add(reply.question());
    } else if (claimsCluster(message) && !withoutIdentity.contains(from)) {
      peer(to).ifPresent(it -> hearsUntilNanos.put(Life.of(it), nowAt(it) + electionTimeoutNanos));
    } else if (message instanceof Message.FoundingRequest request) {
      peer(to).map(Life::of).ifPresent(it -> asked(new Question(from, it, request.question())));
    }
  }

  private static boolean claimsCluster(Message message) {
    return message instanceof Message.Heartbeat
        || message instanceof Message.PreVoteRequest
        || (message instanceof Message.FoundingReply reply
            && reply.answer() == Message.Holding.CLUSTER_WITHOUT_ASKER);
  }

  private static boolean hasIdentity(ServicePeer peer) {
    long identity = peer.core().configuration().founding();
    return identity != 0 && identity != Configuration.RESTORED;
  }

  private void asked(Question question) {
    long untilNanos = hearsUntilNanos.getOrDefault(question.asked(), Long.MIN_VALUE);
    heardWhenAsked.merge(question, untilNanos, Math::min);
  }

  private Optional<ServicePeer> peer(PeerId id) {
    return peers.stream().filter(it -> it.id().equals(id) && it.isUp()).findFirst();
  }

  private long nowAt(ServicePeer peer) {
    return peer.clock().local(world.now());
  }

  /** The first peer that campaigns under an identity has drawn it. */
  @Override
  public void leaving(PeerId from, PeerId to, Message message) {
    if (message instanceof Message.PreVoteRequest || message instanceof Message.VoteRequest) {
      for (ServicePeer peer : peers) {
        if (peer.id().equals(from) && identities.add(peer.core().configuration().founding())) {
          check(from, peer.core().configuration().voters());
        }
      }
    } else if (message instanceof Message.FoundingReply reply
        && reply.answer() == Message.Holding.NOTHING) {
      peer(from).ifPresent(it -> checkUnaware(it, new Question(to, Life.of(it), reply.question())));
    }
    if (claimsCluster(message) && peer(from).filter(BootstrapCheck::hasIdentity).isEmpty()) {
      withoutIdentity.add(from);
    }
  }

  private void checkUnaware(ServicePeer peer, Question question) {
    if (nowAt(peer) >= heardWhenAsked.getOrDefault(question, Long.MIN_VALUE)) {
      return;
    }
    if (peer.node().status().droppedMessages() > 0) {
      world.coverage().exempt("bootstrap: the cluster's message may have found a full mailbox");
    } else {
      world.violate(
          "bootstrap", peer.id() + " hears a cluster, but reports none to " + question.asker());
    }
  }

  private void check(PeerId founder, Set<PeerId> founders) {
    List<PeerId> silent =
        founders.stream()
            .filter(peer -> !peer.equals(founder))
            .filter(peer -> rounds.getOrDefault(new Link(peer, founder), Set.of()).size() < ROUNDS)
            .toList();
    int silentMax = withFound.contains(founder) ? (founders.size() - 1) / 2 : 0;
    if (silent.size() > silentMax) {
      world.violate(
          "bootstrap",
          "%s bootstraps a cluster, though %s did not confirm twice that they are empty"
              .formatted(founder, silent));
    }
  }
}
