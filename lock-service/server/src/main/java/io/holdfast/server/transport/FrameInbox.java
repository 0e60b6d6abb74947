package io.holdfast.server.transport;

import io.holdfast.api.Limits;
import io.holdfast.raft.Member;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.message.CodecException;
import io.holdfast.raft.message.FrameCodec;
import io.holdfast.raft.message.FrameCodec.Frame;
import io.holdfast.raft.message.Message;
import io.holdfast.raft.message.Message.FoundingRequest;
import io.holdfast.raft.spi.Transport;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jgroups.Address;
import org.jgroups.stack.IpAddress;
import org.jspecify.annotations.Nullable;

/**
 * Takes packets and closed connections from the reader threads, and passes messages on. Never
 * throws and never waits.
 */
final class FrameInbox {
  /** What the inbox asks of the transport. */
  interface Links {
    @Nullable PeerLink find(PeerId peer);

    /** Closes the outgoing connection to a process that has ended. */
    void replace(PeerLink link);
  }

  /** Whether the other end of a connection may speak for a peer. */
  interface Speakers {
    boolean mayBe(Address source, PeerId peer);
  }

  private final FrameCodec codec;
  private final LinkFilter filter;
  private final Links links;
  private final Speakers speakers;
  private final Refusals refusals;
  private final Transport.Listener listener;
  private final Map<Address, PeerLink> sources = new ConcurrentHashMap<>();
  private final LongAdder fromStrangers = new LongAdder();

  FrameInbox(
      FrameCodec codec,
      LinkFilter filter,
      Links links,
      Speakers speakers,
      Refusals refusals,
      Transport.Listener listener) {
    this.codec = codec;
    this.filter = filter;
    this.links = links;
    this.speakers = speakers;
    this.refusals = refusals;
    this.listener = listener;
  }

  long fromStrangers() {
    return fromStrangers.sum();
  }

  /**
   * Frames, one after the other.
   *
   * @param source the other end of the connection: a network address, which names no peer
   * @return false if the connection was meant for another peer, and must be closed
   */
  boolean packet(Address source, byte[] bytes, int offset, int length) {
    try {
      return frames(source, bytes, offset, length);
    } catch (Error error) {
      refusals.error(error);
      throw error;
    }
  }

  private boolean frames(Address source, byte[] bytes, int offset, int length) {
    long now = System.nanoTime();
    int at = offset;
    int end = offset + length;
    while (at < end) {
      int frameBytes;
      try {
        frameBytes = FrameCodec.frameBytes(bytes, at, end - at);
      } catch (CodecException e) {
        refusals.frame(source, e);
        return true; // the start of the next frame is unknown
      }
      try {
        deliver(source, codec.decode(bytes, at, frameBytes), frameBytes, now);
      } catch (CodecException e) {
        refusals.frame(source, e);
        if (e.reason() == CodecException.Reason.WRONG_RECEIVER) {
          return false;
        }
      }
      at += frameBytes;
    }
    return true;
  }

  private void deliver(Address source, Frame frame, int bytes, long now) {
    PeerId sender = frame.sender().peer();
    if (!speakers.mayBe(source, sender)) {
      fromStrangers.increment();
      refusals.impostor(source, sender);
      return;
    }
    if (frame.sender().featureLevel() < Limits.FEATURE_LEVEL_MIN) {
      // A majority enables the minimum level, so a peer without it must neither lead nor count.
      refusals.belowMinimumLevel(frame.sender());
      return;
    }
    PeerLink link = links.find(sender);
    if (link == null) {
      fromStrangers.increment();
    } else if (filter.dropsFrom(sender)) {
      link.countCut();
      return;
    } else if (noteSender(link, source, frame, bytes, now)) {
      noteMessage(link, frame.message());
    } else {
      return;
    }
    try {
      listener.received(frame.sender(), frame.message());
    } catch (RuntimeException | Error e) {
      refusals.listenerFailed(e);
    }
  }

  /**
   * Returns false if the sender is a copy of the peer. One that says so itself must not be followed
   * as a peer that has moved, or it would replace an original that is only down.
   */
  private boolean noteSender(PeerLink link, Address source, Frame frame, int bytes, long now) {
    long epoch = frame.senderEpoch();
    PeerProcesses.Sender sender =
        link.processes().isSteady(epoch)
            ? PeerProcesses.Sender.KNOWN
            : link.processes().sent(epoch, ((IpAddress) source).getIpAddress());
    if (sender == PeerProcesses.Sender.IGNORED
        || (Member.isCopy(frame.sender().store()) && !link.processes().isKept(epoch))) {
      sources.remove(source); // Its open connection would hide the end of the original.
      return false;
    }
    InboundHalf.News news =
        link.inbound().heard(source, epoch, sender == PeerProcesses.Sender.NEW, bytes, now);
    if (sources.get(source) != link) {
      sources.put(source, link);
    }
    if (news instanceof InboundHalf.News.Restarted restarted
        && link.connectedBefore(restarted.formerHeardAtNanos())) {
      links.replace(link);
    }
    return true;
  }

  private static void noteMessage(PeerLink link, Message message) {
    if (message.kind().isReply()) {
      link.outbound().replied();
    } else if (message instanceof FoundingRequest request && request.isIntroduction()) {
      link.outbound().complained();
    }
  }

  /** Whether an incoming connection ever brought a good frame. */
  boolean knows(Address source) {
    return sources.containsKey(source);
  }

  /**
   * An incoming connection ended. That says nothing about a peer that has another one: a frame for
   * several receivers may have come on a connection that was meant for another of them.
   */
  void incomingClosed(Address source) {
    PeerLink link = sources.remove(source);
    if (link != null && !sources.containsValue(link) && link.inbound().connectionLost(source)) {
      hint(link, listener::disconnected);
    }
  }

  /** An outgoing connection was ended by the other side. */
  void outgoingClosed(PeerLink link) {
    if (link.inbound().connectionLost(null)) {
      hint(link, listener::disconnected);
    }
  }

  /** Part of a packet has arrived on an incoming connection. */
  void receiving(Address source) {
    PeerLink link = sources.get(source);
    if (link != null) {
      hint(link, listener::progressed);
    }
  }

  private void hint(PeerLink link, Consumer<PeerId> event) {
    // A cut link would hide this event, and a removed peer does not matter.
    if (filter.dropsFrom(link.peer()) || links.find(link.peer()) != link) {
      return;
    }
    try {
      event.accept(link.peer());
    } catch (RuntimeException | Error e) {
      refusals.listenerFailed(e);
    }
  }
}
