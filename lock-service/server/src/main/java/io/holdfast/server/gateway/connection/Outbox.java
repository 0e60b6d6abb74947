package io.holdfast.server.gateway.connection;

import io.holdfast.api.ServerMessage;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Carries messages from the peer's thread to one event loop. All messages that are added between
 * two wake-ups travel in one task, and those of one connection leave in one write.
 *
 * <p>One event can be for thousands of watches. So clients with events for watches are served in
 * turn, and this takes a quarter of the event loop's time at most.
 */
public final class Outbox {
  /** Of one connection, before the next client has its turn. */
  private static final int MESSAGES_AT_ONCE = 128;

  private static final long WORK_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
  private static final int REST_MILLIS = 3;

  private record Parcel(LoopClient client, ServerMessage message) {}

  private final Vertx vertx;
  private final Context context;
  private final Object guard = new Object();
  // Both guarded by guard.
  private List<Parcel> waiting = new ArrayList<>();
  private boolean awake;

  /** Connections with events, by the client they belong to. On the event loop, as all below. */
  private final Map<String, Deque<LoopClient>> turns = new LinkedHashMap<>();

  private boolean resting;

  public Outbox(Vertx vertx, Context context) {
    this.vertx = vertx;
    this.context = context;
  }

  /** Any thread. */
  void add(LoopClient client, ServerMessage message) {
    synchronized (guard) {
      waiting.add(new Parcel(client, message));
    }
  }

  /** Any thread. Costs nothing when the loop has been woken already. */
  void wake() {
    synchronized (guard) {
      if (awake || waiting.isEmpty()) {
        return;
      }
      awake = true;
    }
    context.runOnContext(unused -> drain());
  }

  private void drain() {
    List<Parcel> parcels;
    synchronized (guard) {
      parcels = waiting;
      waiting = new ArrayList<>();
      awake = false;
    }
    List<LoopClient> anew = new ArrayList<>();
    for (Parcel parcel : parcels) {
      if (parcel.client().crossed(parcel.message())) {
        anew.add(parcel.client());
      }
    }
    deliverAnswers(anew);
    if (!resting) {
      deliver();
    }
  }

  /** Answers leave at once: there are no more of them than requests under way. */
  private void deliverAnswers(List<LoopClient> clients) {
    for (LoopClient client : clients) {
      boolean more = true;
      while (more && !client.isNextForWatch()) {
        more = client.deliverNext(MESSAGES_AT_ONCE);
      }
      if (more) {
        turns.computeIfAbsent(client.turnOf(), unused -> new ArrayDeque<>()).add(client);
      }
    }
  }

  private void deliver() {
    long begun = System.nanoTime();
    while (!turns.isEmpty()) {
      if (System.nanoTime() - begun > WORK_NANOS) {
        resting = true;
        vertx.setTimer(REST_MILLIS, unused -> goOn());
        return;
      }
      Map.Entry<String, Deque<LoopClient>> turn = turns.entrySet().iterator().next();
      turns.remove(turn.getKey());
      Deque<LoopClient> connections = turn.getValue();
      LoopClient next = connections.remove();
      if (next.deliverNext(MESSAGES_AT_ONCE)) {
        connections.add(next);
      }
      if (!connections.isEmpty()) {
        turns.put(turn.getKey(), connections); // behind all others
      }
    }
  }

  private void goOn() {
    resting = false;
    deliver();
  }
}
