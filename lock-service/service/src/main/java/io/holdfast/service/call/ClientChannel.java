package io.holdfast.service.call;

import io.holdfast.api.Event;
import io.holdfast.api.Reply;
import io.holdfast.service.PeerService;

/**
 * The way back to one client: a stream, or one HTTP request that waits for its answer. The gateway
 * implements it. The peer's event loop calls all methods. They must return at once and must not
 * throw: they collect messages and pass them to the connection's own thread in {@link #flush}.
 * Channels are compared by identity.
 */
public interface ClientChannel {
  /**
   * The answer to the request with this id. Each request that {@link PeerService#submit} took is
   * answered exactly once, unless the channel was closed before.
   */
  void reply(long id, Reply reply);

  /**
   * As {@link #reply(long, Reply)}.
   *
   * @param index of the request's log entry, or of the last applied entry if it has none
   */
  default void reply(long id, Reply reply, long index) {
    reply(id, reply);
  }

  /** An event. The peer never drops one. */
  void event(Event event);

  /**
   * Whether the client keeps up with its watch events. If it does not, its watches pause. When it
   * does again, they go on or report that events were lost.
   */
  boolean isReady();

  /**
   * The client's address, for clients without credentials. Channels of one address share a turn.
   * Empty if the peer itself asks.
   */
  default String address() {
    return "";
  }

  /** Whether the client would resume its wait or watch at another peer if it were sent away. */
  default boolean canResume() {
    return true;
  }

  /** The turn that delivered replies or events is over. */
  void flush();
}
