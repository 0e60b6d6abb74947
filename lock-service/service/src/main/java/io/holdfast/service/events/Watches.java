package io.holdfast.service.events;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Event;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.locks.command.LockEvent;
import io.holdfast.service.call.ClientChannel;
import io.holdfast.service.call.Refusals;
import io.holdfast.service.context.PeerContext;
import io.holdfast.service.metrics.PeerCounter;
import io.holdfast.service.settings.Batch;
import io.holdfast.service.settings.PeerServiceSettings;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The watches of this peer's clients. A watch is only a position in the window of recent events:
 * the peer buffers nothing for a slow client. When the client is ready again, the watch goes on
 * from its position. If the window has moved past it, the client must read the locks again.
 *
 * <p>A turn sends a bounded part of what is new, to the clients in turn. So many watches of one
 * client hold up neither the requests nor the watches of others.
 */
final class Watches {

  /** After a turn that used all its {@link Batch#WATCH_STEPS}, watches wait for a moment. */
  static final long REST_NANOS = 1_000_000;

  private static final int COST_OF_SENDING = 8;

  /** Each client may use this part of a turn's steps, however many clients there are. */
  private static final int CLIENTS_PER_TURN = 4;

  private final PeerContext context;
  private final BiConsumer<ClientChannel, Event> pusher;
  private final WatchWindow window;
  private final Map<ClientChannel, Connection> connections = new LinkedHashMap<>();
  private final Map<String, Client> clients = new LinkedHashMap<>();

  /** The client whose turn is next comes first. */
  private final Deque<Client> turns = new ArrayDeque<>();

  private final ClientShares shares;
  private boolean behind;
  private long restsUntilNanos;
  private boolean stopped;
  private boolean fresh;

  Watches(PeerContext context, BiConsumer<ClientChannel, Event> pusher) {
    this.context = context;
    this.pusher = pusher;
    PeerServiceSettings.Window bounds = context.settings().window();
    this.window = new WatchWindow(bounds.eventsMax(), bounds.bytesMax());
    this.shares =
        new ClientShares(
            context.settings().bounds().watchesMax(), context.settings().sharePercent());
  }

  private static final class Connection {
    private final Map<Long, Watch> watches = new TreeMap<>();

    /** The principal, or the address of a client without one. */
    private final String client;

    private long lastWatch;

    private Connection(String client) {
      this.client = client;
    }
  }

  /** All connections of one client, as long as they watch anything. */
  private static final class Client {
    private final String name;

    /** The watch whose turn is next comes first. */
    private final Deque<Watch> watches = new ArrayDeque<>();

    /** How many of them may have something to send. */
    private int unserved;

    private Client(String name) {
      this.name = name;
    }
  }

  private static final class Watch {
    private final ClientChannel channel;
    private final long id;
    private final @Nullable String lock;
    private final String prefix;

    /** The client has seen all before this index, even if this peer is still behind it. */
    private final long fromIndex;

    private long nextNumber;
    private boolean ended;

    /** Whether more of what is new has to wait for another turn. */
    private boolean isBehind;

    private Watch(ClientChannel channel, long id, Request.Watch ask, long nextNumber) {
      this.channel = channel;
      this.id = id;
      this.lock = ask.lock();
      this.prefix = ask.prefix() == null ? "" : ask.prefix();
      this.fromIndex = ask.from();
      this.nextNumber = nextNumber;
    }

    private boolean wants(Event.LockChanged event) {
      return event.index() >= fromIndex
          && (lock != null ? lock.equals(event.lock()) : event.lock().startsWith(prefix));
    }
  }

  /**
   * @param name of the client, which has a share of the watches
   */
  Reply watch(ClientChannel channel, String name, Request.Watch ask) {
    PeerServiceSettings.Bounds bounds = context.settings().bounds();
    Connection connection = connections.get(channel);
    if (connection != null && connection.watches.size() >= bounds.watchesPerChannelMax()) {
      return Refusals.limit("watch", bounds.watchesPerChannelMax(), "watches of one client");
    }
    Reply.Failed refusal = shares.refusal(name, "watch", "watches");
    if (refusal != null) {
      return refusal;
    }
    if (connection == null) {
      connection = new Connection(name);
      connections.put(channel, connection);
    }
    boolean resumes = ask.from() > 0 && ask.from() <= context.appliedIndex();
    boolean reread = resumes && ask.from() < window.firstIndex();
    long start = resumes && !reread ? window.numberOf(ask.from()) : window.nextNumber();
    Watch watch = new Watch(channel, ++connection.lastWatch, ask, start);
    connection.watches.put(watch.id, watch);
    clientCalled(connection.client).watches.add(watch);
    shares.add(connection.client, 1);
    fresh = true;
    long index = resumes && !reread ? ask.from() - 1 : context.appliedIndex();
    return new Reply.Watching(watch.id, index, reread);
  }

  private Client clientCalled(String name) {
    Client known = clients.get(name);
    if (known != null) {
      return known;
    }
    Client client = new Client(name);
    clients.put(name, client);
    turns.add(client);
    return client;
  }

  Reply unwatch(ClientChannel channel, Request.Unwatch ask) {
    Connection connection = connections.get(channel);
    Watch watch = connection == null ? null : connection.watches.remove(ask.watch());
    if (connection == null || watch == null) {
      return Reply.Failed.of(
          ErrorCode.NOT_FOUND,
          "watch",
          Long.toString(ask.watch()),
          "this connection has no watch " + ask.watch());
    }
    watch.ended = true;
    shares.add(connection.client, -1);
    return new Reply.Unwatched(ask.watch());
  }

  /** The clients that watch. */
  Set<ClientChannel> channels() {
    return connections.keySet();
  }

  void closed(ClientChannel channel) {
    Connection connection = connections.remove(channel);
    if (connection != null) {
      connection.watches.values().forEach(watch -> watch.ended = true);
      shares.add(connection.client, -connection.watches.size());
      fresh = true;
    }
  }

  int count() {
    return shares.count();
  }

  ClientShares shares() {
    return shares;
  }

  /** Keeps an event that concerns a lock. */
  void event(LockEvent event, Event.@Nullable Cause cause) {
    Event.LockChanged change = LockChanges.of(event, context.machine().entryWallMillis(), cause);
    if (change != null) {
      window.add(change);
      fresh = true;
    }
  }

  /**
   * What happened to a lock before a log index, as far as the window reaches.
   *
   * @param most is exceeded by the further events of one entry, so that the next page can begin at
   *     an index
   */
  PastEvents past(String lock, long before, int most) {
    List<PastEvent> found = new ArrayList<>();
    long first = window.numberOf(window.firstIndex());
    long number = window.numberOf(before);
    while (number > first && (found.size() < most || sameEntryAsBefore(number))) {
      number--;
      if (window.lockOf(number).equals(lock)) {
        Event.LockChanged event = window.get(number);
        found.add(new PastEvent(event, millisSince(event)));
      }
    }
    long firstTimeMillis = first < window.nextNumber() ? window.get(first).timeMillis() : 0;
    return new PastEvents(found, number > first, window.firstIndex(), firstTimeMillis);
  }

  /** A peer that replays its log has only just seen events that are hours old. */
  private long millisSince(Event.LockChanged event) {
    long logged = event.timeMillis() == 0 ? 0 : context.wallMillis() - event.timeMillis();
    return Math.max(context.millisSince(event.index()), logged);
  }

  /** Events up to and including this index were not seen. */
  void restartAfter(long index) {
    window.restartAfter(index);
    fresh = true;
  }

  /** Sends new events to the clients that are ready. */
  void endTurn() {
    if (behind && untilNextWakeNanos() > 0) {
      return;
    }
    if (fresh || (stopped && !behind)) {
      fresh = false;
      stopped = false;
      behind = true;
      turns.forEach(client -> client.unserved = client.watches.size());
    }
    if (!behind) {
      return;
    }
    behind = false;
    int left = context.sizeOf(Batch.WATCH_STEPS);
    int share = Math.max(1, left / Math.min(CLIENTS_PER_TURN, Math.max(1, turns.size())));
    for (int i = turns.size(); i > 0 && !behind; i--) {
      Client client = turns.remove();
      left -= serve(client, share);
      if (client.watches.isEmpty()) {
        clients.remove(client.name);
      } else {
        turns.add(client);
      }
      behind = left <= 0;
    }
    behind |= turns.stream().anyMatch(client -> client.unserved > 0);
    restsUntilNanos = context.nowNanos() + REST_NANOS;
  }

  /** Serves the watches of a client in turn, and returns what that cost. */
  private int serve(Client client, int most) {
    int cost = 0;
    while (client.unserved > 0 && cost < most) {
      Watch watch = client.watches.remove();
      cost += 1 + send(watch, most - cost);
      if (watch.isBehind) {
        client.watches.addFirst(watch);
        return cost;
      }
      if (!watch.ended) {
        client.watches.add(watch);
      }
      client.unserved--;
    }
    return cost;
  }

  /** Until a turn can send more; {@link Long#MAX_VALUE} if no watch stands behind. */
  long untilNextWakeNanos() {
    return behind ? Math.max(0, restsUntilNanos - context.nowNanos()) : Long.MAX_VALUE;
  }

  /** Sends what is new for the watch, and returns what that cost. */
  private int send(Watch watch, int most) {
    watch.isBehind = false;
    if (watch.ended || watch.nextNumber == window.nextNumber()) {
      return 0;
    }
    if (!watch.channel.isReady()) {
      stopped = true;
      return 0;
    }
    if (watch.nextNumber < window.firstNumber() && window.firstIndex() <= watch.fromIndex) {
      // What was lost lies before the index asked for.
      watch.nextNumber = window.firstNumber();
    } else if (watch.nextNumber < window.firstNumber()) {
      watch.nextNumber = window.nextNumber();
      context.metrics().add(PeerCounter.WATCHES_RESET);
      pusher.accept(watch.channel, new Event.WatchReset(watch.id, context.appliedIndex()));
      return COST_OF_SENDING;
    }
    int cost = 0;
    while (watch.nextNumber < window.nextNumber()) {
      if (cost >= most && !sameEntryAsBefore(watch.nextNumber)) {
        watch.isBehind = true;
        return cost;
      }
      Event.LockChanged event = window.get(watch.nextNumber++);
      cost++;
      if (watch.wants(event)) {
        pusher.accept(watch.channel, event.to(watch.id));
        cost += COST_OF_SENDING;
      }
    }
    return cost;
  }

  /**
   * The events of one entry leave in one turn, so a client has seen either all events of an index
   * or none.
   */
  private boolean sameEntryAsBefore(long number) {
    return number > window.firstNumber() && window.indexOf(number - 1) == window.indexOf(number);
  }
}
