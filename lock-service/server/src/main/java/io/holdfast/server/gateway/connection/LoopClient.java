package io.holdfast.server.gateway.connection;

import io.holdfast.api.Event;
import io.holdfast.api.Reply;
import io.holdfast.api.ServerMessage;
import io.holdfast.server.gateway.access.Gatekeeper;
import io.holdfast.server.security.Principal;
import io.holdfast.service.PeerPort;
import io.holdfast.service.call.ClientChannel;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A client that lives on one event loop. What the peer sends to it crosses over through the loop's
 * {@link Outbox}; the methods that are not of {@link ClientChannel} are called on the event loop
 * only.
 */
public abstract class LoopClient implements ClientChannel {
  /** If more messages are under way to the event loop, the loop or the client is slow. */
  private static final int CROSSING_READY_MAX = 1_024;

  private final Outbox outbox;
  private final UnreadBytes unread;
  private final PeerPort peer;
  private final AtomicInteger crossing = new AtomicInteger();
  private final Queue<ServerMessage> arrived = new ArrayDeque<>();
  private volatile boolean peerWaits;
  private Gatekeeper.@Nullable Credentials credentials;
  private @Nullable Principal identified;

  @SuppressWarnings("this-escape") // The callback runs only after a write to this client.
  protected LoopClient(Outbox outbox, UnreadBytes unread, PeerPort peer) {
    this.outbox = outbox;
    this.unread = unread;
    this.peer = peer;
    unread.onTaken(this::tellWhenReady);
  }

  @Override
  public final void reply(long id, Reply reply) {
    crossing.incrementAndGet();
    outbox.add(this, new ServerMessage.Answer(id, reply));
  }

  @Override
  public final void reply(long id, Reply reply, long index) {
    answeredAt(id, index);
    reply(id, reply);
  }

  /**
   * The log index of an answer that is about to cross, for the audit trail. On the peer's thread.
   */
  protected abstract void answeredAt(long id, long index);

  @Override
  public final void event(Event event) {
    crossing.incrementAndGet();
    outbox.add(this, event);
  }

  @Override
  public final boolean isReady() {
    // Set before the check, so that tellWhenReady does not miss a change in between.
    peerWaits = true;
    if (takesMore()) {
      peerWaits = false;
      return true;
    }
    return false;
  }

  @Override
  public final void flush() {
    outbox.wake();
  }

  /**
   * A message has crossed over, and waits for {@link #deliverNext}.
   *
   * @return whether none waited before
   */
  final boolean crossed(ServerMessage message) {
    arrived.add(message);
    return arrived.size() == 1;
  }

  /**
   * Takes the messages that wait, but not more than this.
   *
   * @return whether more wait
   */
  final boolean deliverNext(int most) {
    int count = Math.min(most, arrived.size());
    crossing.addAndGet(-count);
    if (isNextForWatch()) {
      work(() -> deliverTogether(count));
    } else {
      deliverTogether(count);
    }
    tellWhenReady();
    return !arrived.isEmpty();
  }

  /** Whether the next message is for a watch. One lock that changes causes any number of these. */
  final boolean isNextForWatch() {
    return arrived.peek() instanceof Event.LockChanged;
  }

  private void deliverTogether(int count) {
    for (int i = 0; i < count; i++) {
      deliver(arrived.remove());
    }
    deliverEnd();
  }

  private boolean takesMore() {
    return crossing.get() <= CROSSING_READY_MAX && unread.isLow();
  }

  private void tellWhenReady() {
    if (peerWaits && takesMore()) {
      peerWaits = false;
      peer.resumed(this);
    }
  }

  public final UnreadBytes unread() {
    return unread;
  }

  /** Who shares its turns: the principal, or the address if credentials are not needed. */
  final String turnOf() {
    return identified == null ? address() : identified.name();
  }

  /** The client's principal; empty if credentials are not needed. */
  public final String principal() {
    return identified == null ? "" : identified.name();
  }

  /** Sets the principal, before the peer gets the first request. */
  public final void identify(Gatekeeper.Credentials shown, Principal principal) {
    credentials = shown;
    identified = principal;
  }

  /** Whether its credentials still stand for the same principal with the same permissions. */
  public final boolean isStillKnown(Gatekeeper gatekeeper) {
    return credentials == null
        || gatekeeper.identify(credentials).equals(Optional.ofNullable(identified));
  }

  /** Does something that counts as the client's use of the event loop. */
  protected abstract void work(Runnable something);

  /** Takes a message on the event loop; it may wait there for {@link #deliverEnd}. */
  protected abstract void deliver(ServerMessage message);

  /** All messages that arrived together were delivered: send them in one write. */
  protected abstract void deliverEnd();
}
