package io.holdfast.chaos.sim.faults;

import io.holdfast.api.Limits;
import io.holdfast.api.Request;
import io.holdfast.chaos.sim.cluster.Cluster;
import io.holdfast.chaos.sim.cluster.ServicePeer;
import io.holdfast.raft.EntryType;
import io.holdfast.raft.Member;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.core.ListedAddresses;
import io.holdfast.raft.message.Message.AppendEntries;
import io.holdfast.raft.sim.SimWorld;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/**
 * Moves members as the manual says, and crashes peers at each step. A move that succeeded must need
 * no further help, even if some peers missed it. After one that did not, the operator finishes the
 * relocation and overrides the stored addresses, as when all have changed.
 */
final class Moves {
  private static final int MILLI = 1_000_000;

  private final SimWorld world;
  private final Cluster cluster;
  private final Operator operator;

  /** The destinations of the move in progress. */
  private final Map<ServicePeer, String> destinations = new LinkedHashMap<>();

  private int addresses;

  /** Counts the procedures that ended, so that their late answers and timers do nothing. */
  private int ended;

  Moves(SimWorld world, Cluster cluster, Operator operator) {
    this.operator = operator;
    this.world = world;
    this.cluster = cluster;
  }

  void begin(Random choices, long lastsNanos) {
    List<ServicePeer> members = members();
    if (!destinations.isEmpty()
        || members.isEmpty()
        || cluster.ledger().level() < Limits.FEATURE_LEVEL) {
      return;
    }
    if (cluster.listed().overrideStored()) {
      storeAddresses(choices, lastsNanos);
      return;
    }
    // A late request of an earlier move would take the member back to its former address.
    if (addresses > 0 && !operator.isAtRest()) {
      return;
    }
    if (choices.nextInt(6) == 0) {
      moveAll(members, choices);
    } else {
      ServicePeer any = members.get(choices.nextInt(members.size()));
      ServicePeer leader = cluster.leader().filter(members::contains).orElse(any);
      moveOne(choices.nextBoolean() ? leader : any, choices, lastsNanos);
    }
  }

  private List<ServicePeer> members() {
    Set<PeerId> ids = cluster.invariants().configurations().newestCommitted().members().keySet();
    return cluster.peers().stream().filter(peer -> ids.contains(peer.id())).toList();
  }

  private String freshAddress() {
    return "moved" + ++addresses + ":7800";
  }

  /** The command comes before the restart, or after it. */
  private void moveOne(ServicePeer peer, Random choices, long lastsNanos) {
    String address = freshAddress();
    destinations.put(peer, address);
    boolean restartsFirst = choices.nextInt(3) == 0;
    if (restartsFirst) {
      relocate();
    }
    Runnable finish =
        step(
            () -> {
              world.coverage().mark("move: " + (restartsFirst ? "restart" : "command") + " first");
              relocate();
              end();
              strike(choices, lastsNanos);
            });
    long restartNanos = choices.nextInt(300 * MILLI);
    store(peer, address, choices, lastsNanos, () -> cluster.later(restartNanos, finish));
    cluster.later(Operator.PATIENCE_NANOS, step(this::abandon));
  }

  /** The members get new addresses while they are down, or each other's. */
  private void moveAll(List<ServicePeer> members, Random choices) {
    boolean swap = choices.nextBoolean();
    for (int i = 0; i < members.size(); i++) {
      String ofNext = members.get((i + 1) % members.size()).member().peerAddress();
      destinations.put(members.get(i), swap ? ofNext : freshAddress());
    }
    abandon();
  }

  /** Ends the move in progress, if any, by overriding the stored addresses on every peer. */
  void abandon() {
    if (!destinations.isEmpty()) {
      world.coverage().mark("move: addresses overridden");
      relocate();
      end();
      restartAll(
          new ListedAddresses(cluster.peers().stream().map(ServicePeer::member).toList(), true));
    }
  }

  private void storeAddresses(Random choices, long lastsNanos) {
    Map<PeerId, Member> stored = cluster.invariants().configurations().newestCommitted().members();
    for (ServicePeer peer : members()) {
      Member member = stored.get(peer.id());
      if (member != null && !member.hasAddressesOf(peer.member())) {
        store(
            peer,
            peer.member().peerAddress(),
            choices,
            lastsNanos,
            () -> begin(choices, lastsNanos));
        return;
      }
    }
    world.coverage().mark("move: override removed");
    restartAll(ListedAddresses.NONE);
  }

  private void store(
      ServicePeer peer, String address, Random choices, long lastsNanos, Runnable then) {
    Request move = new Request.MoveMember(peer.id().toString(), address, peer.clientAddress());
    switch (choices.nextInt(4)) {
      case 0 -> strike(choices, lastsNanos);
      case 1 -> cluster.later(choices.nextInt(5 * MILLI), () -> strike(choices, lastsNanos));
      case 2 -> strikeAtEntry(choices, lastsNanos);
      default -> {}
    }
    Runnable next = step(then);
    operator.ask(move, choices, () -> cluster.later(0, next)); // not in the peer's turn
  }

  private void strikeAtEntry(Random choices, long lastsNanos) {
    cluster
        .network()
        .onNext(
            message ->
                message instanceof AppendEntries append
                    && append.entries().stream()
                        .anyMatch(it -> it.type() == EntryType.CONFIGURATION),
            world.now() + Operator.PATIENCE_NANOS,
            leader -> {
              world.coverage().mark("move: crash while the entry is replicated");
              cluster.later(choices.nextInt(2 * MILLI), () -> strike(choices, lastsNanos));
            });
  }

  /** Crashes the leader, any peer or all. A single peer may stay down beyond the move. */
  private void strike(Random choices, long lastsNanos) {
    List<ServicePeer> peers = List.copyOf(cluster.peers());
    ServicePeer any = peers.get(choices.nextInt(peers.size()));
    List<ServicePeer> victims =
        switch (choices.nextInt(5)) {
          case 0 -> peers;
          case 1, 2 -> List.of(cluster.leader().orElse(any));
          default -> List.of(any);
        };
    for (ServicePeer victim : victims) {
      cluster.crash(victim);
      cluster.later(lastsNanos / victims.size(), () -> cluster.restart(victim));
    }
  }

  private Runnable step(Runnable action) {
    int procedure = ended;
    return () -> {
      if (procedure == ended && !cluster.isHealing()) {
        action.run();
      }
    };
  }

  private void end() {
    destinations.clear();
    ended++;
  }

  private void relocate() {
    destinations.forEach(
        (peer, address) -> {
          if (!peer.member().peerAddress().equals(address)) {
            restart(peer, () -> peer.relocate(address));
          }
        });
  }

  private void restartAll(ListedAddresses next) {
    cluster.list(next);
    ended++;
    cluster.peers().forEach(peer -> restart(peer, () -> peer.list(next)));
  }

  /** A peer that another fault keeps down stays down. */
  private void restart(ServicePeer peer, Runnable meanwhile) {
    boolean wasUp = peer.isUp();
    cluster.crash(peer);
    meanwhile.run();
    if (wasUp) {
      cluster.restart(peer);
    }
  }
}
