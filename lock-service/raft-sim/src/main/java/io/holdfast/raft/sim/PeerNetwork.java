package io.holdfast.raft.sim;

import io.holdfast.raft.Member;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.message.FrameCodec;
import io.holdfast.raft.message.Message;
import io.holdfast.raft.message.Sender;
import io.holdfast.raft.spi.Transport;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The links between peers: delay, bandwidth, loss, duplication, overtaking, cuts, clogs. */
public final class PeerNetwork {
  /** Sees every message when it leaves, lost or not, and when it reaches a process. */
  public interface Watcher {
    void leaving(PeerId from, PeerId to, Message message);

    void arrived(PeerId from, PeerId to, Message message);

    /** A process learns that part of a large message has arrived from a peer. */
    default void progressed(PeerId self, PeerId peer) {}
  }

  /**
   * How the links behave.
   *
   * @param lateRate part of the messages that come up to two seconds late
   * @param ordered whether messages of one link keep their order
   * @param encoded whether each message passes through its wire format
   */
  public record Conditions(
      long delayNanosMin,
      long delayNanosMax,
      double loss,
      double duplication,
      double lateRate,
      boolean ordered,
      boolean encoded) {
    public Conditions healed() {
      return new Conditions(delayNanosMin, delayNanosMax, 0, 0, 0, true, encoded);
    }
  }

  private static final String CLUSTER = "simulated";

  /** How often the receiver learns of a message that is still arriving. */
  private static final long PROGRESS_NANOS = 20_000_000;

  private final SimWorld world;
  private final List<Watcher> watchers = new ArrayList<>();
  private final Link[][] links;
  private final Map<PeerId, Port> ports = new TreeMap<>();
  private final Map<PeerId, String> addresses = new TreeMap<>();
  private Conditions conditions;
  private BiPredicate<PeerId, Message> dropped = (to, message) -> false;
  private final List<Trigger> triggers = new ArrayList<>();

  /** An action to take when a message of some kind leaves, if that happens in time. */
  private record Trigger(Predicate<Message> awaited, long untilNanos, Consumer<PeerId> then) {}

  /** One direction between two peers. */
  private static final class Link {
    private final RandomGenerator random;
    private boolean cut;
    private long distanceNanos;
    private long cloggedUntilNanos;
    private long lastArrivalNanos;
    private long bitsPerSecond;
    private long busyUntilNanos;
    private long carriedBytes;

    /** Ends with the frames that have not left the sender completely. */
    private final ArrayDeque<Frame> queue = new ArrayDeque<>();

    private Link(RandomGenerator random) {
      this.random = random;
    }
  }

  /** A message on one link. */
  private static final class Frame {
    private final Sender sender;
    private final PeerId to;
    private final Message message;

    /** What is left to transmit; 0 if it entered a link without a limit. */
    private final long bytes;

    private long leftNanos;
    private long previousArrivalNanos;
    private boolean withdrawn;

    private Frame(Sender sender, PeerId to, Message message, long bytes) {
      this.sender = sender;
      this.to = to;
      this.message = message;
      this.bytes = bytes;
    }
  }

  public PeerNetwork(SimWorld world, int peersMax, Conditions conditions, Watcher watcher) {
    this.world = world;
    this.conditions = conditions;
    watchers.add(watcher);
    this.links = new Link[peersMax + 1][peersMax + 1];
    for (int from = 1; from <= peersMax; from++) {
      for (int to = 1; to <= peersMax; to++) {
        links[from][to] = new Link(world.random().of("link", from * 100L + to));
      }
    }
  }

  /** Adds a watcher. */
  public void watch(Watcher watcher) {
    watchers.add(watcher);
  }

  private Link link(PeerId from, PeerId to) {
    return links[from.value()][to.value()];
  }

  /** From now on a peer gets only what is sent to this address. */
  void place(Member peer) {
    addresses.put(peer.id(), peer.peerAddress());
  }

  /** A transport for one life of a peer. The transport of its last life gets no more messages. */
  public Transport open(PeerId self, long epoch) {
    Port port = new Port(self, new FrameCodec(CLUSTER, self, epoch));
    ports.put(self, port);
    return port;
  }

  /**
   * Does something when the next message of some kind leaves. Several actions may wait at once.
   *
   * @param then gets the sender, just after the message left
   */
  public void onNext(Predicate<Message> awaited, long untilNanos, Consumer<PeerId> then) {
    triggers.add(new Trigger(awaited, untilNanos, then));
  }

  private void trigger(PeerId from, Message message) {
    for (Iterator<Trigger> all = triggers.iterator(); all.hasNext(); ) {
      Trigger waiting = all.next();
      if (world.now() > waiting.untilNanos()) {
        all.remove();
      } else if (waiting.awaited().test(message)) {
        all.remove();
        world.after(0, () -> waiting.then().accept(from));
      }
    }
  }

  /** Loses the messages for which this holds; it is told the receiver. */
  public void dropWhen(BiPredicate<PeerId, Message> rule) {
    dropped = rule;
  }

  public void setConditions(Conditions next) {
    conditions = next;
  }

  public Conditions conditions() {
    return conditions;
  }

  /** Whether the link neither loses nor holds back messages. */
  public boolean isClear(PeerId from, PeerId to) {
    Link link = link(from, to);
    return !link.cut
        && link.cloggedUntilNanos <= world.now()
        && conditions.loss() == 0
        && conditions.lateRate() == 0;
  }

  /** Adds a fixed time to the delay of every message between two peers, in both directions. */
  public void setDistance(PeerId one, PeerId other, long nanos) {
    link(one, other).distanceNanos = nanos;
    link(other, one).distanceNanos = nanos;
  }

  /** Limits both directions between two peers, so that messages queue up; 0 lifts the limit. */
  public void setBandwidth(PeerId one, PeerId other, long bitsPerSecond) {
    setBandwidthOneWay(one, other, bitsPerSecond);
    setBandwidthOneWay(other, one, bitsPerSecond);
  }

  /** The same for one direction. What is queued continues at the new rate. */
  public void setBandwidthOneWay(PeerId from, PeerId to, long bitsPerSecond) {
    Link link = link(from, to);
    double formerBytesPerNano = link.bitsPerSecond / 8e9;
    link.bitsPerSecond = bitsPerSecond;
    for (Frame frame : withdraw(link)) {
      long unsent = (long) ((frame.leftNanos - world.now()) * formerBytesPerNano);
      enqueue(link, new Frame(frame.sender, to, frame.message, Math.min(frame.bytes, unsent)));
    }
  }

  /** Takes back the frames that have not left the sender completely. */
  private List<Frame> withdraw(Link link) {
    List<Frame> waiting = link.queue.stream().filter(it -> it.leftNanos > world.now()).toList();
    waiting.forEach(it -> it.withdrawn = true);
    link.queue.clear();
    link.busyUntilNanos = 0;
    if (!waiting.isEmpty()) {
      link.lastArrivalNanos = waiting.get(0).previousArrivalNanos;
    }
    return waiting;
  }

  /** The bytes of all frames that entered a link while its bandwidth was limited. */
  public long carriedBytes(PeerId from, PeerId to) {
    return link(from, to).carriedBytes;
  }

  /** How long a message that is sent now waits for those ahead of it. */
  public long queueNanos(PeerId from, PeerId to) {
    return Math.max(0, link(from, to).busyUntilNanos - world.now());
  }

  public void cut(PeerId from, PeerId to) {
    link(from, to).cut = true;
  }

  public void heal(PeerId from, PeerId to) {
    link(from, to).cut = false;
  }

  public void clog(PeerId from, PeerId to, long untilNanos) {
    link(from, to).cloggedUntilNanos = untilNanos;
  }

  public void healAll() {
    for (Link[] row : links) {
      for (Link link : row) {
        if (link != null) {
          link.cut = false;
          link.cloggedUntilNanos = 0;
        }
      }
    }
  }

  /**
   * The kernel of the dead peer's machine closes its connections. Peers behind a cut link do not
   * notice.
   */
  public void died(PeerId gone) {
    ports.remove(gone);
    for (Port port : ports.values()) {
      Link link = link(gone, port.self);
      if (!link.cut) {
        world.after(
            delayNanos(link),
            () -> {
              Transport.Listener listener = port.listener;
              if (listener != null && ports.get(port.self) == port) {
                listener.disconnected(gone);
              }
            });
      }
    }
  }

  private long delayNanos(Link link) {
    return link.distanceNanos
        + SeededRandom.between(link.random, conditions.delayNanosMin(), conditions.delayNanosMax());
  }

  private void transmit(Port from, Sender sender, PeerId to, Message message) {
    watchers.forEach(it -> it.leaving(from.self, to, message));
    trigger(from.self, message);
    Link link = link(from.self, to);
    if (link.cut || dropped.test(to, message)) {
      return;
    }
    if (conditions.loss() > 0 && SeededRandom.chance(link.random, conditions.loss())) {
      return;
    }
    int bytes = link.bitsPerSecond > 0 ? from.codec.encode(sender, List.of(to), message).length : 0;
    link.carriedBytes += bytes;
    Frame frame = new Frame(sender, to, message, bytes);
    enqueue(link, frame);
    if (conditions.duplication() > 0
        && SeededRandom.chance(link.random, conditions.duplication())) {
      deliverLater(link, frame);
    }
  }

  private void enqueue(Link link, Frame frame) {
    long start = freeAtNanos(link);
    if (link.bitsPerSecond > 0) {
      link.busyUntilNanos = start + frame.bytes * 8_000_000_000L / link.bitsPerSecond;
    }
    frame.leftNanos = freeAtNanos(link);
    frame.previousArrivalNanos = link.lastArrivalNanos;
    while (!link.queue.isEmpty() && link.queue.getFirst().leftNanos <= world.now()) {
      link.queue.removeFirst();
    }
    link.queue.addLast(frame);
    reportProgress(link, frame, start + PROGRESS_NANOS);
    deliverLater(link, frame);
  }

  private void reportProgress(Link link, Frame frame, long atNanos) {
    if (atNanos < frame.leftNanos) {
      world.at(
          Math.max(world.now(), atNanos + link.distanceNanos),
          () -> {
            if (!frame.withdrawn) {
              progressed(frame.to, frame.sender.peer());
              reportProgress(link, frame, atNanos + PROGRESS_NANOS);
            }
          });
    }
  }

  private void progressed(PeerId self, PeerId peer) {
    Port port = ports.get(self);
    Transport.Listener listener = port == null ? null : port.listener;
    if (listener != null && !link(peer, self).cut) {
      watchers.forEach(it -> it.progressed(self, peer));
      listener.progressed(peer);
    }
  }

  private long freeAtNanos(Link link) {
    return Math.max(world.now(), Math.max(link.cloggedUntilNanos, link.busyUntilNanos));
  }

  private void deliverLater(Link link, Frame frame) {
    PeerId from = frame.sender.peer();
    PeerId to = frame.to;
    Message message = frame.message;
    long at = freeAtNanos(link) + delayNanos(link);
    if (conditions.lateRate() > 0 && SeededRandom.chance(link.random, conditions.lateRate())) {
      double skewed = link.random.nextDouble();
      at += 5_000_000L + (long) (skewed * skewed * 2_000_000_000L);
    }
    if (conditions.ordered()) {
      at = Math.max(at, link.lastArrivalNanos);
      link.lastArrivalNanos = at;
    }
    world.at(
        at,
        () -> {
          Port target = ports.get(to);
          Transport.Listener listener = target == null ? null : target.listener;
          if (listener != null && !link.cut && !frame.withdrawn) {
            world.mix(MessageText.kind(message) * 1_000_003L + message.term());
            world.note(to, () -> "<- " + from + " " + MessageText.of(message));
            watchers.forEach(it -> it.arrived(from, to, message));
            listener.received(frame.sender, message);
          }
        });
  }

  private final class Port implements Transport {
    private final PeerId self;
    private final FrameCodec codec;
    private @Nullable Listener listener;
    private boolean closed;

    /** As on a real network, a peer reaches only those whose address it has. */
    private final Map<PeerId, String> contacts = new TreeMap<>();

    private Port(PeerId self, FrameCodec codec) {
      this.self = self;
      this.codec = codec;
    }

    @Override
    public void start(Listener newListener) {
      listener = newListener;
    }

    @Override
    public void connect(Collection<Member> peers) {
      contacts.clear();
      peers.forEach(peer -> contacts.put(peer.id(), peer.peerAddress()));
    }

    @Override
    public void send(Sender from, List<PeerId> receivers, Message message) {
      if (closed) {
        return;
      }
      Sender sender = from;
      Message carried = message;
      if (conditions.encoded()) {
        byte[] frame = codec.encode(from, receivers, message);
        FrameCodec.Frame read = codecOf(receivers.get(0)).decode(frame, 0, frame.length);
        sender = read.sender();
        carried = read.message();
      }
      for (PeerId to : receivers) {
        String address = contacts.get(to);
        if (address != null && address.equals(addresses.getOrDefault(to, address))) {
          transmit(this, sender, to, carried);
        } else {
          for (Watcher watcher : watchers) {
            watcher.leaving(self, to, carried);
          }
          world
              .coverage()
              .mark(
                  address == null
                      ? "network: no address of the receiver"
                      : "network: wrong address of the receiver");
        }
      }
    }

    /** Frames are read by a receiver. */
    private FrameCodec codecOf(PeerId receiver) {
      Port port = ports.get(receiver);
      return port == null ? new FrameCodec(CLUSTER, receiver, 1) : port.codec;
    }

    /** As the real transport does, it discards the frames that wait for the connection. */
    @Override
    public void drop(PeerId peer) {
      world.coverage().mark("network: connection to a silent peer dropped");
      withdraw(link(self, peer));
    }

    @Override
    public void close() {
      closed = true;
      listener = null;
    }
  }
}
