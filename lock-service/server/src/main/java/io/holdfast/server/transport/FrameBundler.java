package io.holdfast.server.transport;

import java.util.List;
import org.jgroups.Address;
import org.jgroups.Message;
import org.jgroups.protocols.PerDestinationBundler;
import org.jgroups.util.ByteArrayDataOutputStream;

/**
 * JGroups' bundler with one queue and one thread for each receiver, which sends everything in its
 * queue as one packet. Only the bytes differ: it writes frames and nothing else. JGroups' own
 * message format can carry Java-serialised objects and lengths that are allocated unchecked; this
 * class neither writes nor reads it, so that peers with different releases of JGroups understand
 * each other.
 */
final class FrameBundler extends PerDestinationBundler {
  /** Bytes of small frames that leave as one packet, which the receiver sees only when whole. */
  private static final int PACKET_BYTES = 16 << 10;

  private final Refusals refusals;

  FrameBundler(Refusals refusals) {
    this.refusals = refusals;
    capacity = PeerLink.FRAMES_IN_FLIGHT_MAX;
    max_size = PACKET_BYTES;
    use_single_sender_thread = false;
  }

  long drops() {
    return num_drops_on_full_queue.sum();
  }

  /** Ends the thread of a receiver that is no longer used. */
  void forget(Address destination) {
    removeLeftMembers(List.of(destination));
  }

  @Override
  protected void sendSingleMessage(Address dest, Message msg, ByteArrayDataOutputStream out) {
    FrameMessage frame = (FrameMessage) msg;
    PeerLink link = frame.link();
    PeerConnection begunOn = frame.begunOn();
    try {
      if (begunOn != null) {
        link.finish(frame, begunOn);
      } else if (frame.isPing()) {
        link.ping(frame);
      } else if (frame.isCurrent()) {
        link.write(frame.getArray(), 0, frame.getLength(), 1);
      } else {
        link.countStale();
      }
    } catch (Error error) {
      refusals.error(error);
      throw error;
    } finally {
      link.release(frame.getLength(), 1);
    }
  }

  @Override
  protected void sendMessageList(
      Address dest, Address src, List<Message> list, ByteArrayDataOutputStream out) {
    // A peer whose address changed has a new link; frames of the old one may still be here.
    PeerLink link = null;
    FrameMessage ping = null;
    int fresh = 0;
    for (Message msg : list) {
      FrameMessage frame = (FrameMessage) msg;
      PeerConnection begunOn = frame.begunOn();
      if (begunOn != null) {
        frame.link().finish(frame, begunOn);
      } else if (frame.isPing()) {
        ping = frame;
      } else if (frame.isCurrent()) {
        out.write(frame.getArray(), 0, frame.getLength());
        link = frame.link();
        fresh++;
      } else {
        frame.link().countStale();
      }
    }
    try {
      if (link != null) {
        link.write(out.buffer(), 0, out.position(), fresh);
      }
      if (ping != null) {
        ping.link().ping(ping);
      }
    } catch (Error error) {
      refusals.error(error);
      throw error;
    } finally {
      for (Message msg : list) {
        ((FrameMessage) msg).link().release(((FrameMessage) msg).getLength(), 1);
      }
    }
  }
}
