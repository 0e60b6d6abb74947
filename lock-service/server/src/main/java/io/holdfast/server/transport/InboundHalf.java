package io.holdfast.server.transport;

import java.net.InetAddress;
import org.jgroups.Address;
import org.jgroups.stack.IpAddress;
import org.jspecify.annotations.Nullable;

/**
 * The incoming half of the conversation with one peer. Under its own monitor; the reader threads of
 * connections call.
 */
final class InboundHalf {
  private @Nullable Address source;
  private boolean alive;
  private long epoch;
  private long heardAtNanos;
  private long receivedFrames;
  private long receivedBytes;
  private long lost;
  private long restarts;

  /** What a frame told about its sender, besides its message. */
  sealed interface News {
    /** The sender is a process that was heard before. */
    record None() implements News {}

    /** The sender is a new process; the former one was last heard at {@code formerHeardAtNanos}. */
    record Restarted(long formerHeardAtNanos) implements News {}
  }

  private static final News NONE = new News.None();

  synchronized News heard(Address from, long senderEpoch, boolean isNew, int bytes, long nowNanos) {
    News news = NONE;
    if (isNew && receivedFrames > 0) {
      restarts++;
      news = new News.Restarted(heardAtNanos);
    }
    epoch = senderEpoch;
    source = from;
    alive = true;
    heardAtNanos = nowNanos;
    receivedFrames++;
    receivedBytes += bytes;
    return news;
  }

  /**
   * A connection to the peer ended. When a process ends, two connections end; the second one brings
   * no news.
   *
   * @param incoming the source of an incoming connection, or null for the outgoing one
   * @return whether this is news
   */
  synchronized boolean connectionLost(@Nullable Address incoming) {
    boolean outdated = incoming != null && !incoming.equals(source);
    if (outdated || !alive) {
      return false;
    }
    alive = false;
    lost++;
    return true;
  }

  /** From where the peer was heard last, if it ever was. */
  synchronized @Nullable InetAddress host() {
    return source instanceof IpAddress address ? address.getIpAddress() : null;
  }

  synchronized TransportMetrics.Received received() {
    return new TransportMetrics.Received(receivedFrames, receivedBytes);
  }

  synchronized long lost() {
    return lost;
  }

  synchronized long restarts() {
    return restarts;
  }

  synchronized long epoch() {
    return epoch;
  }
}
