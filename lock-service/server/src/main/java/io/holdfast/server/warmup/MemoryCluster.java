package io.holdfast.server.warmup;

import io.holdfast.locks.LockStateMachine;
import io.holdfast.locks.command.CommandResult;
import io.holdfast.raft.Configuration;
import io.holdfast.raft.Member;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.driver.RaftNode;
import io.holdfast.raft.driver.RaftNodeSettings;
import io.holdfast.raft.message.FrameCodec;
import io.holdfast.raft.message.Message;
import io.holdfast.raft.message.Sender;
import io.holdfast.raft.spi.Transport;
import io.holdfast.service.PeerService;
import io.holdfast.service.settings.PeerServiceSettings;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Three peers that run on the caller's thread and in virtual time, without sockets or files. They
 * share no object with the real peer, and every run is the same.
 */
final class MemoryCluster {
  static final int PEERS = 3;

  /** Far more than the bootstrap needs, which is the longest step. */
  private static final int TURNS_MAX = 10_000;

  private final List<Node> nodes = new ArrayList<>();
  private long nowNanos;
  private @Nullable Node crashed;

  MemoryCluster() {
    List<Member> members =
        IntStream.rangeClosed(1, PEERS)
            .mapToObj(id -> new Member(new PeerId(id), "peer" + id + ":1", "peer" + id + ":2"))
            .toList();
    members.forEach(member -> nodes.add(new Node(member.id(), Configuration.ofVoters(members))));
    nodes.forEach(node -> node.raft.start(nowNanos));
    runUntil(() -> nodes.stream().allMatch(node -> node.service.state().ready()));
  }

  PeerService service(int index) {
    return nodes.get(index).service;
  }

  /** The index of the peer that leads and is ready, or -1. */
  int leader() {
    return IntStream.range(0, PEERS)
        .filter(index -> nodes.get(index) != crashed && nodes.get(index).leads())
        .findAny()
        .orElse(-1);
  }

  /** Cuts the leader off as a crash does, until {@link #heal}. */
  void crashLeader() {
    Node leader = nodes.get(leader());
    crashed = leader;
    nodes.stream()
        .filter(node -> node != leader)
        .forEach(node -> node.inbox().disconnected(leader.id));
  }

  void heal() {
    crashed = null;
    runUntil(() -> nodes.stream().map(node -> node.service.leader()).distinct().count() == 1);
  }

  void runUntil(BooleanSupplier condition) {
    for (int turns = 0; !condition.getAsBoolean(); turns++) {
      if (turns == TURNS_MAX) {
        throw new IllegalStateException("the cluster of the warm-up makes no progress");
      }
      Node next = nodes.get(0);
      for (Node node : nodes) {
        next = node.dueNanos < next.dueNanos ? node : next;
      }
      nowNanos = Math.max(nowNanos + 1, next.dueNanos);
      next.turn();
    }
  }

  /** One peer with its end of the network. */
  private final class Node implements Transport {
    private final PeerId id;
    private final FrameCodec codec;
    private final PeerService service;
    private final RaftNode<CommandResult> raft;
    private @Nullable Listener inbox;
    private long dueNanos;

    Node(PeerId id, Configuration members) {
      this.id = id;
      this.codec = new FrameCodec("warm-up", id, 1);
      SplittableRandom random = new SplittableRandom(id.value());
      LockStateMachine machine = new LockStateMachine();
      this.service = new PeerService(id, PeerServiceSettings.DEFAULT, machine, random.split());
      RaftNodeSettings settings = RaftNodeSettings.defaults(id, members);
      this.raft =
          new RaftNode<>(settings, new NoStorage(), this, machine, random, service.listener());
      service.bind(raft);
      service.onWork(() -> dueNanos = Math.min(dueNanos, nowNanos));
    }

    void turn() {
      dueNanos = Long.MAX_VALUE;
      service.turn(nowNanos);
      dueNanos = Math.min(dueNanos, service.nextWakeNanos());
    }

    boolean leads() {
      return service.state().ready() && id.equals(raft.core().leader().orElse(null));
    }

    Listener inbox() {
      return Objects.requireNonNull(inbox);
    }

    @Override
    public void start(Listener listener) {
      inbox = listener;
    }

    @Override
    public void send(Sender from, List<PeerId> receivers, Message message) {
      byte[] bytes = codec.encode(from, receivers, message);
      for (PeerId receiver : receivers) {
        Node to = nodes.get(receiver.value() - 1);
        if (this != crashed && to != crashed) {
          FrameCodec.Frame frame = to.codec.decode(bytes, 0, bytes.length);
          to.inbox().received(frame.sender(), frame.message());
        }
      }
    }

    @Override
    public void connect(Collection<Member> peers) {}

    @Override
    public void drop(PeerId peer) {}

    @Override
    public void close() {}
  }
}
