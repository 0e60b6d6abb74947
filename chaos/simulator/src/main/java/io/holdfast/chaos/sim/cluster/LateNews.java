package io.holdfast.chaos.sim.cluster;

import io.holdfast.api.Event;
import io.holdfast.api.Reply;
import io.holdfast.api.ServerMessage;
import io.holdfast.raft.sim.SimWorld;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/**
 * Lets a peer's answers and events overtake each other, as they do at a follower: it passes on the
 * leader's answers, and makes events of the entries that it applies. Clients prefer the leader, so
 * they rarely meet this otherwise.
 */
public final class LateNews {
  /** The time between two late messages, in which the client acts on the first. */
  private static final long GAP_MILLIS = 2;

  /** Which messages are late. */
  public enum Kind {
    /** All events of sessions, in their order: the follower applies entries late. */
    EVENTS,
    /** Answers that report a grant: they are delayed between leader and follower. */
    GRANTS;

    private boolean delays(ServerMessage message) {
      return switch (this) {
        case EVENTS ->
            message instanceof Event.Granted
                || message instanceof Event.GrantedAll
                || message instanceof Event.WaitEnded
                || message instanceof Event.Revoked
                || message instanceof Event.Recall
                || message instanceof Event.HoldsReset
                || message instanceof Event.SessionEnded;
        case GRANTS ->
            message instanceof ServerMessage.Answer answer
                && (answer.reply() instanceof Reply.Granted
                    || answer.reply() instanceof Reply.GrantedAll);
      };
    }
  }

  private record Lag(Kind kind, Deque<Runnable> deliveries) {}

  private final SimWorld world;
  private final Map<Integer, Lag> lags = new HashMap<>();

  LateNews(SimWorld world) {
    this.world = world;
  }

  /** Holds back messages to a client for a time, unless some are held back already. */
  public void begin(int client, Kind kind, long nanos) {
    Lag lag = new Lag(kind, new ArrayDeque<>());
    if (lags.putIfAbsent(client, lag) == null) {
      world.after(nanos, () -> catchUp(client, lag));
    }
  }

  private void catchUp(int client, Lag lag) {
    Runnable next = lag.deliveries().poll();
    if (next == null) {
      lags.remove(client);
    } else {
      next.run();
      world.afterMillis(GAP_MILLIS, () -> catchUp(client, lag));
    }
  }

  public boolean isLagging(int client) {
    return lags.containsKey(client);
  }

  /** Whether the message is late; if so, the delivery runs when its time has come. */
  boolean holdsBack(int client, ServerMessage message, Runnable delivery) {
    Lag lag = lags.get(client);
    return lag != null && lag.kind().delays(message) && lag.deliveries().add(delivery);
  }
}
