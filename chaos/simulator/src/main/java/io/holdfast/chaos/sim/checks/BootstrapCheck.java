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
import java.util.Set;

/**
 * A peer bootstraps a cluster only after every other founder has answered in two rounds that it
 * holds nothing; with {@code --found}, a majority is enough. A silent founder may hold a cluster's
 * last copy, whether or not it does in this run.
 */
public final class BootstrapCheck implements PeerNetwork.Watcher {
  private static final int ROUNDS = 2;

  private final SimWorld world;
  private final List<ServicePeer> peers;
  private final Set<Long> identities = new HashSet<>(List.of(0L, Configuration.RESTORED));
  private final Set<PeerId> withFound = new HashSet<>();

  /** The questions that were answered with "nothing". */
  private final Map<Link, Set<Long>> rounds = new HashMap<>();

  private record Link(PeerId from, PeerId to) {}

  BootstrapCheck(SimWorld world, List<ServicePeer> peers) {
    this.world = world;
    this.peers = peers;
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
    }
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
