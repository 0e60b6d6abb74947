package io.holdfast.raft.scenario;

import io.holdfast.raft.PeerId;
import io.holdfast.raft.message.Message;
import io.holdfast.raft.message.Message.AppendEntries;
import io.holdfast.raft.message.Message.InstallSnapshot;
import io.holdfast.raft.sim.PeerNetwork;
import io.holdfast.raft.sim.SimWorld;
import java.util.function.BiPredicate;

/** The links of a cluster in the words of the scenarios, and what crosses them. */
final class Links implements PeerNetwork.Watcher {
  private static final PeerNetwork.Conditions GOOD =
      new PeerNetwork.Conditions(100_000, 500_000, 0, 0, 0, true, false);

  private final PeerNetwork network;
  private final PeerNetwork.Watcher next;
  private long messages;
  private long requests;
  private long payloadBytes;

  Links(SimWorld world, int peersMax, PeerNetwork.Watcher next) {
    this.next = next;
    this.network = new PeerNetwork(world, peersMax, GOOD, this);
  }

  PeerNetwork network() {
    return network;
  }

  void delayMillis(long min, long max) {
    PeerNetwork.Conditions now = network.conditions();
    network.setConditions(
        new PeerNetwork.Conditions(
            min * 1_000_000,
            max * 1_000_000,
            now.loss(),
            now.duplication(),
            now.lateRate(),
            now.ordered(),
            now.encoded()));
  }

  /** Datagrams: lost, doubled and overtaken with these probabilities. */
  void unreliable(double loss, double duplication, double lateRate) {
    PeerNetwork.Conditions now = network.conditions();
    network.setConditions(
        new PeerNetwork.Conditions(
            now.delayNanosMin(),
            now.delayNanosMax(),
            loss,
            duplication,
            lateRate,
            false,
            now.encoded()));
  }

  void reliable() {
    network.setConditions(network.conditions().healed());
    network.dropWhen((to, message) -> false);
  }

  /** Drops messages by (receiver, message). */
  void dropWhen(BiPredicate<PeerId, Message> rule) {
    network.dropWhen(rule);
  }

  void cutOneWay(PeerId from, PeerId to) {
    network.cut(from, to);
  }

  void cut(PeerId one, PeerId other) {
    network.cut(one, other);
    network.cut(other, one);
  }

  void heal(PeerId one, PeerId other) {
    network.heal(one, other);
    network.heal(other, one);
  }

  void healAll() {
    network.healAll();
  }

  /** Messages handed to the network since the start, one per receiver. */
  long messages() {
    return messages;
  }

  /** Messages that ask something of another peer, one per receiver. */
  long requests() {
    return requests;
  }

  /** Payload bytes of entries and chunks since the start, once per receiver. */
  long payloadBytes() {
    return payloadBytes;
  }

  @Override
  public void leaving(PeerId from, PeerId to, Message message) {
    messages++;
    if (!message.getClass().getSimpleName().endsWith("Reply")) {
      requests++;
    }
    if (message instanceof AppendEntries append) {
      append.entries().forEach(entry -> payloadBytes += entry.payload().length);
    } else if (message instanceof InstallSnapshot install) {
      payloadBytes += install.chunk().length;
    }
    next.leaving(from, to, message);
  }

  @Override
  public void progressed(PeerId self, PeerId peer) {
    next.progressed(self, peer);
  }

  @Override
  public void arrived(PeerId from, PeerId to, Message message) {
    next.arrived(from, to, message);
  }
}
