package io.holdfast.service.admission;

import io.holdfast.api.Op;
import io.holdfast.service.admission.ClientQueue.Waiting;
import io.holdfast.service.call.ClientChannel;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Serves clients in turn. Each client may have a share of the requests under way. Its further
 * requests wait for its own answers, not for those of others. So a client that floods slows only
 * itself down, and another client's request waits for one commit at most.
 *
 * <p>Requests differ in what they cost. So fewer of them are under way at a time when they make the
 * turns of the event loop long, whatever the reason. A client with expensive requests then has as
 * little work ahead of the others as one with cheap requests.
 *
 * <p>While others ask now and then, a client has few requests under way even if there is room: what
 * is under way already is ahead of theirs. If it asks for more than that, it is served in lots.
 * After each it rests as long as what it still waits for would take. So a client that asks for a
 * little more hardly rests, and beside one that floods the others mostly find the processor and the
 * disk free.
 *
 * <p>A client is a principal, or an address if clients need no credentials. The peer itself has
 * neither: it asks every second whether it serves, and that slows no client down.
 */
public final class ClientTurns {
  /**
   * Requests under way of all clients together, while turns are short; enough to fill the commits
   * of a busy leader.
   */
  static final int UNDER_WAY_MAX = 1_024;

  /** The same after many long turns. */
  private static final int UNDER_WAY_MIN = 32;

  /** By how many requests a short turn raises the bound again. */
  private static final int RISE = 16;

  /** The smallest share of a client is this part of the bound, however many clients there are. */
  private static final int CLIENTS_MAX = 32;

  /** Requests under way of one client while others are present. */
  static final int BESIDE_OTHERS_MAX = 64;

  /**
   * Waiting requests of one client without an open connection to this peer. The gateway limits the
   * others, but a client that gives up and asks again would add to these without end.
   */
  static final int WITHOUT_CHANNEL_MAX = 32_768;

  /** A lot may take long because no majority is there; its client is not to blame for that. */
  private static final long REST_NANOS_MAX = 200_000_000L;

  /** A client is present for one to two times as long after its last request. */
  private static final long PRESENCE_NANOS = 1_000_000_000L;

  private static final ClientQueue NOTHING = new ClientQueue();

  private final Map<String, ClientQueue> waiting = new LinkedHashMap<>();
  private final Map<ClientChannel, Integer> waitingOf = new LinkedHashMap<>();
  private final Map<String, Integer> underWay = new LinkedHashMap<>();

  /** Whether each client that is present has asked since the last count. */
  private final Map<String, Boolean> present = new LinkedHashMap<>();

  /** Of each client that asks for more than it may while others are present. */
  private final Map<String, Lot> lots = new LinkedHashMap<>();

  private long nowNanos;
  private long countedNanos;
  private int count;
  private int underWayMax = UNDER_WAY_MAX;

  private boolean behind;

  /** Requests of one client that are served together. */
  private static final class Lot {
    final long beganNanos;
    int requests;

    /** How many ordinary requests they count for. */
    int weight;

    /** Whether the lot is done, and its client rests. */
    boolean isDone;

    long restsUntilNanos;

    Lot(long beganNanos) {
      this.beganNanos = beganNanos;
    }
  }

  /**
   * Serves a request now, or when it is the client's turn.
   *
   * @param channel null for a request of another peer
   * @return false if the request is not taken, because the client has left too many behind
   */
  public boolean take(String client, @Nullable ClientChannel channel, Op op, Runnable serve) {
    if (!client.isEmpty()) {
      present.put(client, true);
    }
    ClientQueue queue = waiting.get(client);
    if (queue == null && hasRoom(client)) {
      serve.run();
    } else if (queue != null && queue.withoutChannel() >= WITHOUT_CHANNEL_MAX) {
      return false;
    } else {
      waiting
          .computeIfAbsent(client, key -> new ClientQueue())
          .add(new Waiting(channel, op.isRead(), op == Op.OPEN_SESSION, serve));
      count++;
      if (channel != null) {
        waitingOf.merge(channel, 1, Integer::sum);
      }
    }
    return true;
  }

  /**
   * Ends a turn of the event loop: serves waiting requests while there is room, one request of each
   * client in turn.
   *
   * @param wasLong whether the turn has kept others waiting
   */
  public void endTurn(boolean wasLong, long nowNanos) {
    this.nowNanos = nowNanos;
    if (nowNanos - countedNanos >= PRESENCE_NANOS) {
      countedNanos = nowNanos;
      present.values().removeIf(hasAsked -> !hasAsked);
      present.replaceAll((client, hasAsked) -> waiting.containsKey(client));
    }
    underWayMax =
        wasLong
            ? Math.max(UNDER_WAY_MIN, underWayMax / 2)
            : Math.min(UNDER_WAY_MAX, underWayMax + RISE);
    lots.entrySet().removeIf(lot -> isOver(lot.getKey(), lot.getValue()));
    serve();
  }

  /** Notes when a lot is done, and says whether its client needs no rest any more. */
  private boolean isOver(String client, Lot lot) {
    if (!lot.isDone && !underWay.containsKey(client)) {
      lot.isDone = true;
      long tookNanos = nowNanos - lot.beganNanos;
      int left = waiting.getOrDefault(client, NOTHING).size();
      long restNanos = Math.min(REST_NANOS_MAX, tookNanos) * left / lot.requests;
      lot.restsUntilNanos = nowNanos + Math.min(REST_NANOS_MAX, restNanos);
    }
    return !waiting.containsKey(client)
        || isAlone()
        || (lot.isDone && lot.restsUntilNanos - nowNanos <= 0);
  }

  /** Whether a client with waiting requests may have the next of them served. */
  private boolean isNext(String client) {
    if (!hasRoom(client)) {
      return false;
    }
    if (isAlone()) {
      return true;
    }
    Lot lot = lots.computeIfAbsent(client, key -> new Lot(nowNanos));
    if (lot.isDone || lot.weight >= BESIDE_OTHERS_MAX) {
      return false;
    }
    lot.requests++;
    lot.weight++;
    return true;
  }

  private void serve() {
    int left = underWayMax;
    boolean served = !waiting.isEmpty();
    while (served && left > 0) {
      served = false;
      Iterator<Map.Entry<String, ClientQueue>> clients = waiting.entrySet().iterator();
      while (clients.hasNext() && left > 0) {
        Map.Entry<String, ClientQueue> client = clients.next();
        if (isNext(client.getKey())) {
          Waiting next = client.getValue().remove();
          if (client.getValue().isEmpty()) {
            clients.remove();
          }
          count--;
          left--;
          if (next.channel() != null) {
            waitingOf.computeIfPresent(next.channel(), (key, many) -> many == 1 ? null : many - 1);
          }
          served = true;
          next.serve().run();
        }
      }
    }
    behind = left == 0 && !waiting.isEmpty();
  }

  /** Whether the next turn can serve more, whatever else happens. */
  public boolean isBehind() {
    return behind;
  }

  /** Until a client has rested; {@link Long#MAX_VALUE} if none rests. */
  public long untilNextWakeNanos() {
    long until = Long.MAX_VALUE;
    for (Map.Entry<String, Lot> entry : lots.entrySet()) {
      Lot lot = entry.getValue();
      if (!underWay.containsKey(entry.getKey())) {
        until = Math.min(until, lot.isDone ? Math.max(0, lot.restsUntilNanos - nowNanos) : 0);
      }
    }
    return until;
  }

  /**
   * A client is gone. Its waiting reads are dropped. Its waiting commands keep their places: a
   * client that asks for much and goes away must not cost the others more than one that stays.
   *
   * @param afterEach is called after each of the commands is served
   */
  public void closed(ClientChannel channel, Runnable afterEach) {
    if (waitingOf.remove(channel) == null) {
      return; // As with nearly every HTTP request, however much others wait for.
    }
    for (ClientQueue queue : waiting.values()) {
      count -= queue.size();
      queue.replaceAll(next -> next.channel() == channel ? orphaned(next, afterEach) : next);
      count += queue.size();
    }
    waiting.values().removeIf(ClientQueue::isEmpty);
  }

  private static @Nullable Waiting orphaned(Waiting request, Runnable afterwards) {
    Runnable serve =
        () -> {
          request.serve().run();
          afterwards.run();
        };
    return request.isRead() ? null : new Waiting(null, false, request.opensSession(), serve);
  }

  /** Serves everything, whatever the shares: the peer stops. */
  public void serveAll() {
    Map<String, ClientQueue> rest = new LinkedHashMap<>(waiting);
    waiting.clear();
    waitingOf.clear();
    count = 0;
    for (ClientQueue queue : rest.values()) {
      while (!queue.isEmpty()) {
        queue.remove().serve().run();
      }
    }
  }

  /** Requests that wait for their turn. */
  public int count() {
    return count;
  }

  /**
   * A request of the client is under way.
   *
   * @param weight how many ordinary requests it counts for
   */
  void began(String client, int weight) {
    underWay.merge(client, weight, Integer::sum);
    Lot lot = lots.get(client);
    if (lot != null) {
      lot.weight += weight - 1; // It counted for one when its turn came.
    }
  }

  /** A request of the client was answered, or its answer is no longer wanted. */
  void ended(String client, int weight) {
    underWay.computeIfPresent(client, (key, many) -> many <= weight ? null : many - weight);
  }

  private boolean hasRoom(String client) {
    int most =
        isAlone()
            ? underWayMax
            : Math.min(BESIDE_OTHERS_MAX, underWayMax / Math.min(CLIENTS_MAX, present.size()));
    return underWay.getOrDefault(client, 0) < most;
  }

  /** Whether at most one client is present. */
  private boolean isAlone() {
    return present.size() <= 1;
  }
}
