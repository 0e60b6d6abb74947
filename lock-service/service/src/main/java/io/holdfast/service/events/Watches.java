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
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The watches of this peer's clients. A watch is only a position in the window of recent events:
 * the peer buffers nothing for a slow client. When the client is ready again, the watch goes on
 * from its position. If the window has moved past it, the client must read the locks again.
 *
 * <p>A watch that has sent everything is idle. It has no position and costs nothing, until an event
 * of its locks makes it due. A turn sends a bounded part of what is due, to the clients in turn. So
 * many watches of one client hold up neither the requests nor the watches of others.
 */
final class Watches {

  /** After a turn that used all its {@link Batch#WATCH_STEPS}, watches wait for a moment. */
  static final long REST_NANOS = 1_000_000;

  static final int COST_OF_SENDING = 8;

  /** Each client may use this part of a turn's steps, however many clients there are. */
  private static final int CLIENTS_PER_TURN = 4;

  private final PeerContext context;
  private final BiConsumer<ClientChannel, Event> pusher;
  private final WatchWindow window;
  private final Map<ClientChannel, Connection> connections = new LinkedHashMap<>();
  private final SelectionMap<Topic> topics = new SelectionMap<>();

  /** The watches that may have something to send, by client. Whose turn is next comes first. */
  private final Map<String, Set<Watch>> due = new LinkedHashMap<>();

  /** The connections that were not ready for a due watch. The next one to ask comes first. */
  private final Set<Connection> slow = new LinkedHashSet<>();

  private final ClientShares shares;

  /** Whether the last turn has left watches due. */
  private boolean behind;

  private long restsUntilNanos;

  Watches(PeerContext context, WatchWindow window, BiConsumer<ClientChannel, Event> pusher) {
    this.context = context;
    this.pusher = pusher;
    this.window = window;
    this.shares =
        new ClientShares(
            context.settings().bounds().watchesMax(), context.settings().sharePercent());
  }

  private static final class Connection {
    private final ClientChannel channel;
    private final Map<Long, Watch> watches = new TreeMap<>();

    /** Its watches that become due when the channel is ready again. */
    private final Set<Watch> paused = new LinkedHashSet<>();

    /** The principal, or the address of a client without one. */
    private final String client;

    private long lastWatch;

    private Connection(ClientChannel channel, String client) {
      this.channel = channel;
      this.client = client;
    }
  }

  /** The watches of one selection, as long as it has any. */
  private static final class Topic {
    private final Selection selection;
    private final Set<Watch> idle = new LinkedHashSet<>();
    private int watchCount;

    /** No later event is for its watches. */
    private long lastNumber;

    private Topic(Selection selection, long lastNumber) {
      this.selection = selection;
      this.lastNumber = lastNumber;
    }
  }

  /** Between turns it is in exactly one set: idle, due or paused. */
  private static final class Watch {
    private final Connection connection;
    private final long id;
    private final Topic topic;

    /** The client has seen all before this index, even if this peer is still behind it. */
    private final long fromIndex;

    /** It has sent its events below this number. Without a meaning while it is idle. */
    private long nextNumber;

    private Watch(Connection connection, Topic topic, long fromIndex, long nextNumber) {
      this.connection = connection;
      this.id = ++connection.lastWatch;
      this.topic = topic;
      this.fromIndex = fromIndex;
      this.nextNumber = nextNumber;
    }

    private boolean hasMore() {
      return nextNumber <= topic.lastNumber;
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
      connection = new Connection(channel, name);
      connections.put(channel, connection);
    }
    boolean resumes = ask.from() > 0 && ask.from() <= context.appliedIndex();
    boolean reread = resumes && ask.from() < window.firstIndex();
    long start = resumes && !reread ? window.numberOf(ask.from()) : window.nextNumber();
    Selection selection = Selection.of(ask);
    Topic topic =
        topics.computeIfAbsent(selection, () -> new Topic(selection, window.nextNumber() - 1));
    topic.watchCount++;
    Watch watch = new Watch(connection, topic, ask.from(), start);
    connection.watches.put(watch.id, watch);
    shares.add(connection.client, 1);
    schedule(watch);
    long index = resumes && !reread ? ask.from() - 1 : context.appliedIndex();
    return new Reply.Watching(watch.id, index, reread);
  }

  Reply unwatch(ClientChannel channel, Request.Unwatch ask) {
    Connection connection = connections.get(channel);
    Watch watch = connection == null ? null : connection.watches.remove(ask.watch());
    if (watch == null) {
      return Reply.Failed.of(
          ErrorCode.NOT_FOUND,
          "watch",
          Long.toString(ask.watch()),
          "this connection has no watch " + ask.watch());
    }
    end(watch);
    return new Reply.Unwatched(ask.watch());
  }

  /** The clients that watch. */
  Set<ClientChannel> channels() {
    return connections.keySet();
  }

  void closed(ClientChannel channel) {
    Connection connection = connections.remove(channel);
    if (connection != null) {
      connection.watches.values().forEach(this::end);
      slow.remove(connection);
    }
  }

  private void end(Watch watch) {
    watch.topic.idle.remove(watch);
    watch.connection.paused.remove(watch);
    Set<Watch> ofClient = due.get(watch.connection.client);
    if (ofClient != null && ofClient.remove(watch) && ofClient.isEmpty()) {
      due.remove(watch.connection.client);
    }
    if (--watch.topic.watchCount == 0) {
      topics.remove(watch.topic.selection);
    }
    shares.add(watch.connection.client, -1);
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
      topics.forEachContaining(change.lock(), this::wake);
      window.add(change);
    }
  }

  /** Events up to and including this index were not seen. */
  void restartAfter(long index) {
    topics.forEach(this::wake);
    window.restartAfter(index);
  }

  /** The window's next number concerns the topic. */
  private void wake(Topic topic) {
    topic.lastNumber = window.nextNumber();
    while (!topic.idle.isEmpty()) {
      Watch watch = removeFirst(topic.idle);
      watch.nextNumber = topic.lastNumber;
      schedule(watch);
    }
  }

  /** Makes a watch that is in no set due or idle. */
  private void schedule(Watch watch) {
    if (watch.hasMore()) {
      due.computeIfAbsent(watch.connection.client, client -> new LinkedHashSet<>()).add(watch);
    } else {
      watch.topic.idle.add(watch);
    }
  }

  /** Sends new events to the clients that are ready. */
  void endTurn() {
    if (behind && untilNextWakeNanos() > 0) {
      return;
    }
    int left = context.sizeOf(Batch.WATCH_STEPS);
    resumeReady(left);
    int share = Math.max(1, left / Math.min(CLIENTS_PER_TURN, Math.max(1, due.size())));
    for (int i = due.size(); i > 0 && left > 0; i--) {
      left -= serve(due.keySet().iterator().next(), share);
    }
    behind = !due.isEmpty();
    restsUntilNanos = context.nowNanos() + REST_NANOS;
  }

  /** Asks at most so many of the slow connections whether they are ready again. */
  private void resumeReady(int most) {
    for (int i = Math.min(most, slow.size()); i > 0; i--) {
      Connection connection = removeFirst(slow);
      if (connection.channel.isReady()) {
        connection.paused.forEach(this::schedule);
        connection.paused.clear();
      } else {
        slow.add(connection);
      }
    }
  }

  /** Serves the due watches of a client in turn, and returns what that cost. */
  private int serve(String client, int most) {
    Set<Watch> watches = Objects.requireNonNull(due.remove(client));
    int cost = 0;
    while (!watches.isEmpty() && cost < most) {
      Watch watch = removeFirst(watches);
      cost++;
      if (watch.connection.channel.isReady()) {
        cost += send(watch, most - cost);
        (watch.hasMore() ? watches : watch.topic.idle).add(watch);
      } else {
        watch.connection.paused.add(watch);
        slow.add(watch.connection);
      }
    }
    if (!watches.isEmpty()) {
      due.put(client, watches);
    }
    return cost;
  }

  /** Until a turn can send more; {@link Long#MAX_VALUE} if no watch stands behind. */
  long untilNextWakeNanos() {
    return behind ? Math.max(0, restsUntilNanos - context.nowNanos()) : Long.MAX_VALUE;
  }

  /**
   * Sends what is new for the watch, and returns what that cost. It sends at least one entry's
   * events, and those in one turn, so a client has seen either all events of an index or none.
   */
  private int send(Watch watch, int most) {
    if (watch.nextNumber < window.firstNumber() && window.firstIndex() <= watch.fromIndex) {
      // What was lost lies before the index asked for.
      watch.nextNumber = window.firstNumber();
    } else if (watch.nextNumber < window.firstNumber()) {
      watch.nextNumber = window.nextNumber();
      context.metrics().add(PeerCounter.WATCHES_RESET);
      pusher.accept(
          watch.connection.channel, new Event.WatchReset(watch.id, context.appliedIndex()));
      return COST_OF_SENDING;
    }
    LockIndex.Search search = window.search(watch.topic.selection);
    int cost = 0;
    long index = 0;
    while (watch.hasMore()) {
      Event.LockChanged event = window.get(watch.nextNumber);
      if (!watch.topic.selection.contains(event.lock())) {
        long number = search.next(watch.nextNumber);
        watch.nextNumber = number == LockIndex.NONE ? window.nextNumber() : number;
      } else if (cost > 0 && cost + search.steps() >= most && event.index() != index) {
        break;
      } else {
        watch.nextNumber++;
        index = event.index();
        cost++;
        if (event.index() >= watch.fromIndex) {
          pusher.accept(watch.connection.channel, event.to(watch.id));
          cost += COST_OF_SENDING;
        }
      }
    }
    return cost + search.steps();
  }

  private static <T> T removeFirst(Set<T> queue) {
    T first = queue.iterator().next();
    queue.remove(first);
    return first;
  }
}
