package io.holdfast.raft.spi;

import io.holdfast.raft.Member;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.membership.ConfigurationHistory.Placed;
import io.holdfast.raft.message.Message;
import io.holdfast.raft.message.Sender;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;

/**
 * Carries messages between peers, as datagrams: a message may be lost, doubled, delayed or
 * overtaken by a later one, but never altered, and never delivered to another cluster.
 */
public interface Transport extends AutoCloseable {
  /** Receives what arrives. Called from any thread; must return at once and must not throw. */
  interface Listener {
    void received(Sender from, Message message);

    /**
     * The other side closed the connection to {@code peer}, as the kernel does when a process dies.
     * This is only a hint: it may be wrong, late or missing.
     */
    void disconnected(PeerId peer);

    /**
     * Another part of an unfinished message from {@code peer} has arrived, so the link is slow and
     * not silent. Called about every 20 ms at most. This is only a hint, too.
     */
    default void progressed(PeerId peer) {}
  }

  /** Starts to deliver. Called once, before any other method. */
  void start(Listener listener);

  /** The peers this one may talk to from now on. Their order does not matter; self is ignored. */
  void connect(Collection<Member> peers);

  /**
   * Sends one message of {@code from}, which is this peer, to each of the receivers, encoding it
   * once. Never blocks and never throws: a message that cannot be sent is dropped and counted.
   * Messages to one peer that are neither lost nor cut off by a reconnect arrive in the order of
   * the calls.
   */
  void send(Sender from, List<PeerId> receivers, Message message);

  /** How long a peer that has just started may need to accept its first connection. */
  default long handshakeNanosMax() {
    return 0;
  }

  /** Closes the connection to a silent peer without writing to it; the next send reconnects. */
  void drop(PeerId peer);

  /**
   * As {@link #drop}, unless the transport has its own evidence that the connection works. Returns
   * whether it dropped.
   */
  default boolean dropIfSilent(PeerId peer) {
    drop(peer);
    return true;
  }

  /** The newest configuration in this peer's log, for the copies that it ignores. */
  default void configured(Placed newest) {}

  /**
   * The other peers that currently ignore this process, because another one responds with this
   * store at the member's address; each with its configuration. No peer may be reported to both
   * processes at the same time. Called in every turn.
   */
  default NavigableMap<PeerId, Placed> ignoredAsCopyBy(long store) {
    return Collections.emptyNavigableMap();
  }

  /** For display; no decision depends on it. */
  default LinkState linkTo(PeerId peer) {
    return LinkState.UNKNOWN;
  }

  @Override
  void close();
}
