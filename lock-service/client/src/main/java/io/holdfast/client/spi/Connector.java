package io.holdfast.client.spi;

import io.holdfast.api.RequestMessage;
import io.holdfast.api.ServerMessage;
import java.util.List;

/** Makes connections to peers. */
public interface Connector {
  /**
   * Begins to connect. Never blocks; all callbacks come as tasks of the client's runtime, none
   * before this returned.
   *
   * @param address {@code host:port} of a peer's client port
   */
  Connection connect(String address, Listener listener);

  /**
   * The client may later connect to these addresses in a hurry, so their names can be looked up
   * now. Never blocks.
   */
  default void expect(List<String> addresses) {}

  /** Whether connections use TLS, under which an overloaded peer closes them without a response. */
  default boolean usesTls() {
    return false;
  }

  /** A connection, or the attempt at one. Used inside tasks of the client's runtime only. */
  interface Connection {
    /**
     * Sends a request once {@link Listener#connected} was called. Never blocks; requests of one
     * task may leave together at its end, in order.
     */
    void send(RequestMessage request);

    /** Ends the connection or attempt; no callback follows. */
    void close();
  }

  /** Receives the events of a connection. */
  interface Listener {
    /** The host's name could not be looked up, so the connection goes to an address that it had. */
    default void usesFormerAddress() {}

    /** The socket is connected, and its handshakes begin. A connector need not report this. */
    default void established() {}

    /** Either side has refused the other's certificate; {@link #closed} follows. */
    default void certificateRefused() {}

    /** The peer has answered {@code overloaded}; {@link #closed} follows with its message. */
    default void notAdmitted() {}

    /** Requests may be sent from now on. */
    void connected();

    /** Messages arrived, in order. */
    void received(List<ServerMessage> messages);

    /**
     * The connection could not be made, or is broken. The last callback.
     *
     * @param reason a sentence for people
     */
    void closed(String reason);
  }
}
