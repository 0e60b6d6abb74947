package io.holdfast.chaos.sim.cluster;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Event;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestMessage;
import io.holdfast.api.ServerMessage;
import io.holdfast.chaos.sim.plan.Tenancy;
import io.holdfast.client.spi.Connector;
import io.holdfast.raft.sim.SeededRandom;
import io.holdfast.raft.sim.SimWorld;
import io.holdfast.service.call.ClientChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.ObjLongConsumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Connections between clients and peers: bytes in order or not at all. While a client is cut off
 * from a peer, no message passes. They arrive after the cut, unless the connection broke.
 */
public final class ClientNetwork {
  private static final long RETRY_NANOS = 40_000_000;
  private static final long NEAR_NANOS = 5_000_000;

  private final SimWorld world;
  private final Tenancy tenancy;
  private final LateNews lateNews;
  private final Entrance entrance;
  private final List<Tap> taps = new ArrayList<>();
  private final long delayNanosMin;
  private final long delayNanosMax;
  private final boolean encoded;
  private final RandomGenerator random;
  private final Map<String, ServicePeer> peers = new TreeMap<>();
  private final Set<Line> lines = new LinkedHashSet<>();
  private final Set<Long> cut = new LinkedHashSet<>();
  private final Map<Integer, Hold> held = new TreeMap<>();
  private final Map<Integer, Long> disturbances = new HashMap<>();
  private final Map<Integer, Link> links = new TreeMap<>();
  private ObjLongConsumer<String> acquires = (owner, session) -> {};
  private @Nullable Ambush ambush;
  private boolean dropsGoingAway;

  /** Sees what clients send, and what they receive once their core has acted on it. */
  public interface Tap {
    default void connecting(ClientHost client) {}

    default void sent(Exchange exchange) {}

    /** The client has sent a request on a connection that was already broken. */
    default void discarded(Exchange exchange) {}

    default void answered(Exchange exchange, Reply reply) {}

    default void pushed(Event event) {}
  }

  /**
   * One attempt at a request.
   *
   * @param peerIndex what the peer had applied when it was sent
   * @param attaching whether the client was waiting to attach the request's session
   */
  public record Exchange(
      ClientHost client,
      Connector.Connection connection,
      ServicePeer peer,
      Request request,
      long sentNanos,
      ClientHost.Time sentAt,
      long peerIndex,
      boolean attaching) {
    /** Whether the client only asks if the peer serves, with a session that never exists. */
    public boolean isProbe() {
      return request.isProbe();
    }
  }

  /**
   * The lasting condition of a client's network, which {@link #healAll} leaves as it is.
   *
   * @param unreachable a peer that the client cannot reach, or null
   */
  public record Link(long delayNanosMin, long delayNanosMax, @Nullable ServicePeer unreachable) {}

  ClientNetwork(
      SimWorld world, Tenancy tenancy, long delayNanosMin, long delayNanosMax, boolean encoded) {
    this.world = world;
    this.tenancy = tenancy;
    this.lateNews = new LateNews(world);
    this.entrance = new Entrance(world);
    this.delayNanosMin = delayNanosMin;
    this.delayNanosMax = delayNanosMax;
    this.encoded = encoded;
    this.random = world.random().of("client-network", 0);
  }

  /** Learns the owner and the session of each request for a lock when it leaves its client. */
  public void onAcquire(ObjLongConsumer<String> listener) {
    acquires = listener;
  }

  /** Whether clients are as close to the peers as in one data centre. */
  public boolean isNear() {
    return delayNanosMax < NEAR_NANOS;
  }

  public LateNews lateNews() {
    return lateNews;
  }

  public Entrance entrance() {
    return entrance;
  }

  /** From now on, no peer sends a client away. */
  public void dropGoingAway() {
    dropsGoingAway = true;
  }

  public void tap(Tap tap) {
    taps.add(tap);
  }

  void add(ServicePeer peer) {
    peers.put(peer.clientAddress(), peer);
  }

  private static long pair(int client, ServicePeer peer) {
    return client * 100_000L + peer.id().value();
  }

  public void cut(int client, ServicePeer peer) {
    cut.add(pair(client, peer));
  }

  public void heal(int client, ServicePeer peer) {
    cut.remove(pair(client, peer));
  }

  public boolean isCut(int client, ServicePeer peer) {
    Link link = links.get(client);
    return (link != null && link.unreachable() == peer)
        || (!cut.isEmpty() && cut.contains(pair(client, peer)));
  }

  public void degrade(int client, Link link) {
    links.put(client, link);
    disturb(client);
  }

  /** Ends the lasting conditions. */
  public void restoreLinks() {
    links.keySet().forEach(this::disturb);
    links.clear();
  }

  public long delayNanosMax(int client) {
    Link link = links.get(client);
    return link == null ? delayNanosMax : link.delayNanosMax();
  }

  /** Whether messages from or to a client are being held back. */
  public boolean holdsBack(int client) {
    Hold hold = held.get(client);
    return lateNews.isLagging(client) || (hold != null && world.now() < hold.questionsNanos());
  }

  /** How often a fault has broken or changed the connections of a client. */
  public long disturbances(int client) {
    return disturbances.getOrDefault(client, 0L);
  }

  private void disturb(int client) {
    disturbances.merge(client, 1L, Long::sum);
  }

  public void healAll() {
    cut.clear();
    held.clear();
    ambush = null;
  }

  /**
   * Waits for the next keep-alive of a matching client. Its answer comes late, and the client's
   * next requests wait. A later call replaces an earlier one.
   */
  public void delayKeepAlive(IntPredicate awaited, long untilNanos, Lateness lateness) {
    ambush = new Ambush(awaited, untilNanos, lateness);
  }

  /**
   * The delays of an answer.
   *
   * @param answerNanos from the question on
   * @param questionsNanos for how long requests wait after the answer
   */
  public record Lateness(long answerNanos, long questionsNanos) {}

  private record Ambush(IntPredicate awaited, long untilNanos, Lateness lateness) {}

  private void keepAliveSent(int client) {
    Ambush waiting = ambush;
    if (waiting == null || !waiting.awaited().test(client)) {
      return;
    }
    ambush = null;
    if (world.now() <= waiting.untilNanos()) {
      world.coverage().mark("client: keep-alive of a holder answered late");
      world.note("nemesis", () -> "delays the answer to client-" + client);
      long answers = world.now() + waiting.lateness().answerNanos();
      held.put(client, new Hold(answers, answers + waiting.lateness().questionsNanos()));
    }
  }

  /** Holds back answers to a client until one time, and its requests until another. */
  private record Hold(long answersNanos, long questionsNanos) {}

  /** Holds back the requests of a client for a time. */
  public void silence(int client, long nanos) {
    held.put(client, new Hold(world.now(), world.now() + nanos));
  }

  /** The peer to which a client is connected. */
  public Optional<ServicePeer> peerOf(int client) {
    return lines.stream()
        .filter(line -> line.client.number() == client && line.greeted)
        .map(line -> line.peer)
        .findFirst();
  }

  /**
   * Breaks the connection of a request that is being sent, for the client only, as a proxy may.
   *
   * @return delivers the request, and then the end of the connection
   */
  public Runnable strand(Exchange exchange) {
    Line line = (Line) exchange.connection();
    List<Runnable> stranded = new ArrayList<>();
    line.stranded = stranded;
    disturb(line.client.number());
    line.broken("connection reset by a proxy");
    return () -> {
      stranded.forEach(line.up::put);
      line.up.put(line::leave);
    };
  }

  /** Breaks the connections of a client, and tells both ends. */
  public void reset(int client) {
    disturb(client);
    for (Line line : List.copyOf(lines)) {
      if (line.client.number() == client) {
        line.broken("connection reset");
        line.leave();
      }
    }
  }

  /** A peer's process ended: its clients see it, unless they are cut off. */
  void died(ServicePeer peer) {
    for (Line line : List.copyOf(lines)) {
      if (line.peer == peer && !line.isCut()) {
        world.after(delayNanos(), () -> line.broken("connection closed by the peer"));
      }
    }
  }

  /** A client's process ended: its kernel closes its connections. */
  void died(ClientHost client) {
    for (Line line : List.copyOf(lines)) {
      if (line.client == client) {
        line.close();
      }
    }
  }

  private long delayNanos() {
    return SeededRandom.between(random, delayNanosMin, delayNanosMax);
  }

  private long delayNanos(ClientHost client) {
    Link link = links.get(client.number());
    return link == null
        ? delayNanos()
        : SeededRandom.between(random, link.delayNanosMin(), link.delayNanosMax());
  }

  Connector.Connection connect(ClientHost client, String address, Connector.Listener listener) {
    taps.forEach(tap -> tap.connecting(client));
    world.note(client.name(), () -> "connects to " + address);
    if (entrance.dropsPacketsTo(address)) {
      return new Nowhere();
    }
    ServicePeer peer =
        address.equals(Entrance.BALANCER)
            ? entrance.balance(client, List.copyOf(peers.values()), this::connectionsTo)
            : peers.get(address);
    if (peer == null) {
      return new Nowhere().refused(client, listener);
    }
    Line line = new Line(client, peer, listener);
    lines.add(line);
    world.after(2 * delayNanos(client), line::arrive);
    return line;
  }

  /** Whether a client has dialed a connection that neither side has closed. */
  public boolean hasConnection(ClientHost client) {
    return lines.stream().anyMatch(line -> line.client == client);
  }

  private long connectionsTo(ServicePeer peer) {
    return lines.stream().filter(line -> line.peer == peer).count();
  }

  /** A connection to an address that drops packets, or where no process ever listened. */
  private final class Nowhere implements Connector.Connection {
    private boolean over;

    private Nowhere refused(ClientHost client, Connector.Listener listener) {
      world.after(
          2 * delayNanos(),
          () ->
              client.execute(
                  () -> {
                    if (!over) {
                      over = true;
                      listener.closed("connection refused");
                    }
                  }));
      return this;
    }

    @Override
    public void send(RequestMessage request) {
      // The message never arrives.
    }

    @Override
    public void close() {
      over = true;
    }
  }

  /** One connection with its two ends. */
  private final class Line implements Connector.Connection, ClientChannel {
    private final ClientHost client;
    private final ServicePeer peer;
    private final Connector.Listener listener;
    private final Way up = new Way(true);
    private final Way down = new Way(false);
    private final List<ServerMessage> leaving = new ArrayList<>();
    private final Map<Long, Exchange> unanswered = new HashMap<>();
    private final Set<Long> attaching = new HashSet<>();
    private @Nullable List<Runnable> stranded;
    private int life;
    private boolean greeted;
    private boolean over;
    private boolean left;

    private Line(ClientHost client, ServicePeer peer, Connector.Listener listener) {
      this.client = client;
      this.peer = peer;
      this.listener = listener;
    }

    private boolean isCut() {
      return ClientNetwork.this.isCut(client.number(), peer);
    }

    private boolean isPeerGone() {
      return !peer.isUp() || (life != 0 && peer.lives() != life);
    }

    private void arrive() {
      if (over || isCut()) {
        return;
      }
      if (isPeerGone()) {
        broken("connection refused");
        return;
      }
      life = peer.lives();
      if (entrance.hasHandshakes()) {
        report(listener::established);
        up.put(() -> world.at(entrance.handshake(peer), this::endHandshake));
      } else {
        report(listener::connected);
      }
    }

    private void endHandshake() {
      if (isPeerGone()) {
        broken("connection reset by the peer");
      } else {
        down.put(() -> report(listener::connected));
      }
    }

    private void report(Runnable progress) {
      client.execute(
          () -> {
            if (!over) {
              progress.run();
            }
          });
    }

    @Override
    public void send(RequestMessage message) {
      RequestMessage request =
          new RequestMessage(message.id(), client.caller().sends(message.request()));
      RequestMessage carried = encoded ? Wire.carry(request) : request;
      if (request.request() instanceof Request.KeepAlive && !request.request().isProbe()) {
        keepAliveSent(client.number());
      } else if (request.request() instanceof Request.Acquire acquire) {
        acquires.accept(acquire.owner(), acquire.session());
      }
      noteSent(request);
      if (stranded == null) {
        up.put(() -> entrance.read(peer, () -> handle(carried)));
      } else {
        stranded.add(() -> handle(carried));
      }
    }

    private void noteSent(RequestMessage message) {
      Request request = message.request();
      if (request instanceof Request.Attach) {
        attaching.add(request.session());
      }
      boolean unknown = isPeerGone() || lateNews.isLagging(client.number());
      long peerIndex = unknown ? 0 : peer.core().appliedIndex();
      boolean attaches = attaching.contains(request.session());
      ClientHost.Time time = new ClientHost.Time(client.nanoTime(), client.wallNanos());
      Exchange exchange =
          new Exchange(client, this, peer, request, world.now(), time, peerIndex, attaches);
      unanswered.put(message.id(), exchange);
      if (over) {
        taps.forEach(tap -> tap.discarded(exchange));
      } else {
        taps.forEach(tap -> tap.sent(exchange));
      }
    }

    private void noteReceived(ServerMessage message) {
      if (message instanceof Event event) {
        taps.forEach(tap -> tap.pushed(event));
      } else if (message instanceof ServerMessage.Answer answer) {
        if (answer.reply() instanceof Reply.Attached attached) {
          attaching.remove(attached.session());
        }
        Exchange exchange = unanswered.remove(answer.id());
        if (exchange != null) {
          taps.forEach(tap -> tap.answered(exchange, answer.reply()));
        }
      }
    }

    @Override
    public String address() {
      return tenancy.address(client.number());
    }

    private void handle(RequestMessage message) {
      world.note(
          peer.id(), () -> "<- " + client.name() + " " + message.id() + " " + message.request());
      if (isPeerGone()) {
        broken("connection reset by the peer");
        return;
      }
      Reply.Failed refusal = client.access().refusal(peer, message.request());
      if (refusal != null) {
        reply(message.id(), refusal);
        flush();
        return;
      }
      if (message.request() instanceof Request.Hello && !greeted) {
        greeted = true;
        peer.service().opened(this);
      }
      if (!peer.service().submit(this, tenancy.principal(client.number()), List.of(message))) {
        reply(message.id(), Reply.Failed.of(ErrorCode.OVERLOADED, "the peer is overloaded"));
        flush();
      }
    }

    @Override
    public void close() {
      if (!over) {
        over = true;
        up.put(() -> entrance.read(peer, this::leave));
      }
      lines.remove(this);
    }

    /** Tells the client that the connection has ended. */
    private void broken(String reason) {
      if (!over) {
        over = true;
        lines.remove(this);
        client.execute(() -> listener.closed(reason));
      }
    }

    /** Tells the peer that the client is gone. */
    private void leave() {
      over = true;
      if (!left && greeted && !isPeerGone()) {
        left = true;
        peer.service().closed(this);
      }
    }

    @Override
    public void reply(long id, Reply reply) {
      tell(new ServerMessage.Answer(id, client.access().shown(reply)));
    }

    @Override
    public void event(Event event) {
      if (!(dropsGoingAway && event instanceof Event.GoingAway)) {
        tell(event);
      }
    }

    private void tell(ServerMessage message) {
      if (!lateNews.holdsBack(client.number(), message, () -> tellLate(message))) {
        leaving.add(message);
      }
    }

    private void tellLate(ServerMessage message) {
      if (!isPeerGone()) {
        leaving.add(message);
        flush();
      }
    }

    @Override
    public boolean isReady() {
      return down.waiting.size() < 64;
    }

    @Override
    public void flush() {
      if (leaving.isEmpty()) {
        return;
      }
      List<ServerMessage> messages = encoded ? Wire.carry(leaving) : List.copyOf(leaving);
      leaving.clear();
      if (!over) {
        down.put(
            () ->
                client.execute(
                    () -> {
                      if (!over) {
                        world.note(client.name(), () -> "<- " + peer.id() + " " + messages);
                        listener.received(messages);
                        messages.forEach(this::noteReceived);
                      }
                    }));
      }
    }

    /** One direction. */
    private final class Way {
      private final Deque<Runnable> waiting = new ArrayDeque<>();
      private final boolean carriesQuestions;
      private long lastArrivalNanos;

      private Way(boolean carriesQuestions) {
        this.carriesQuestions = carriesQuestions;
      }

      /** For how long messages are held back; 0 if they are not. */
      private long heldNanos() {
        Hold hold = held.isEmpty() ? null : held.get(client.number());
        if (hold == null) {
          return 0;
        }
        if (carriesQuestions) {
          return world.now() < hold.answersNanos()
              ? 0
              : Math.max(0, hold.questionsNanos() - world.now());
        }
        return Math.max(0, hold.answersNanos() - world.now());
      }

      private void put(Runnable arrival) {
        waiting.add(arrival);
        lastArrivalNanos = Math.max(lastArrivalNanos, world.now() + delayNanos(client));
        world.at(lastArrivalNanos, this::pump);
      }

      private void pump() {
        long heldNanos = heldNanos();
        if (isCut() || heldNanos > 0) {
          world.after(isCut() ? RETRY_NANOS : Math.min(RETRY_NANOS, heldNanos), this::pump);
          return;
        }
        Runnable next = waiting.poll();
        if (next != null) {
          next.run();
        }
      }
    }
  }
}
