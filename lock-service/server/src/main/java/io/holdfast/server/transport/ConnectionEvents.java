package io.holdfast.server.transport;

import java.io.DataInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jgroups.Address;
import org.jgroups.blocks.cs.BaseServer;
import org.jgroups.blocks.cs.Connection;

/** Handles arriving bytes and new and closed connections, for both stacks. */
final class ConnectionEvents {
  /**
   * The bound on incoming connections. Beyond it, connections that never brought a good frame are
   * closed.
   */
  static final int INCOMING_MAX = 256;

  /** JGroups keeps a lock for every address it ever saw. After this many, they are thrown away. */
  private static final int CLOSINGS_UNTIL_TIDIED = 4_096;

  /** A run of zero bytes is a flood of pings, so a connection gets one greeting in this time. */
  private static final long GREETING_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** Under TLS, packets are written and read in such parts: a record is decrypted only whole. */
  static final int PART_BYTES = 4 << 10;

  /** An incoming connection; used by its reader thread. */
  private static final class Accepted {
    private final BaseServer server;
    private final Connection connection;
    private long greetNotBeforeNanos = System.nanoTime();
    private long pings;

    Accepted(BaseServer server, Connection connection) {
      this.server = server;
      this.connection = connection;
    }
  }

  private final FrameInbox inbox;
  private final LinkWatch watch;
  private final Map<Address, Accepted> accepted = new ConcurrentHashMap<>();
  private final AtomicInteger closings = new AtomicInteger();
  private volatile boolean closing;

  ConnectionEvents(FrameInbox inbox, LinkWatch watch) {
    this.inbox = inbox;
    this.watch = watch;
  }

  void packet(Address source, byte[] bytes, int offset, int length) {
    if (source instanceof DialedAddress dialed) {
      watch.response(dialed, Arrays.copyOfRange(bytes, offset, offset + length));
    } else if (length == 0) {
      greet(source, true);
    } else if (!inbox.packet(source, bytes, offset, length)) {
      reject(source);
    }
  }

  /**
   * Follows the packets of one connection, and tells Raft while one is slow to arrive. The sender
   * is greeted meanwhile, because its pings wait behind that packet.
   */
  SlowPacket slowPacketFrom(Address source) {
    return new SlowPacket(
        () -> {
          inbox.receiving(source);
          greet(source, false);
        });
  }

  private void greet(Address source, boolean pinged) {
    Accepted asker = accepted.get(source);
    if (asker == null) {
      return;
    }
    asker.pings += pinged ? 1 : 0;
    long now = System.nanoTime();
    // A release that does not ping cannot read a greeting.
    if (asker.pings == 0 || now - asker.greetNotBeforeNanos < 0) {
      return;
    }
    asker.greetNotBeforeNanos = now + GREETING_PAUSE_NANOS;
    byte[] greeting = watch.greeting(pinged ? asker.pings : 0);
    try {
      asker.connection.send(greeting, 0, greeting.length);
    } catch (Exception e) {
      reject(source);
    }
  }

  private void reject(Address source) {
    Accepted rejected = accepted.get(source);
    if (rejected != null) {
      rejected.server.closeConnection(rejected.connection);
    }
  }

  void packet(Address source, ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.get(bytes);
    packet(source, bytes, 0, bytes.length);
  }

  /**
   * @param length checked against the upper bound by the server
   * @throws IOException to have the connection closed
   */
  void packet(Address source, DataInput in, int length) throws IOException {
    if (length < 0) {
      throw new IOException("negative packet length " + length + " from " + source);
    }
    byte[] bytes = new byte[length];
    SlowPacket slow = slowPacketFrom(source);
    for (int at = 0; at < length; at += PART_BYTES) {
      slow.partArrived(System.nanoTime());
      in.readFully(bytes, at, Math.min(PART_BYTES, length - at));
    }
    packet(source, bytes, 0, length);
  }

  /** From now on incoming connections are closed as they come. */
  void refuseNew() {
    closing = true;
  }

  /** An incoming connection; outgoing ones are not announced. */
  void established(BaseServer server, Connection fresh) {
    accepted.values().removeIf(it -> it.connection.isClosed());
    accepted.put(fresh.peerAddress(), new Accepted(server, fresh));
    if (closing) {
      close(fresh);
    } else if (server.getNumConnections() >= INCOMING_MAX) {
      server.forAllConnections(
          (source, incoming) -> {
            if (!inbox.knows(source)) {
              close(incoming);
              server.removeConnectionIfPresent(source, incoming);
            }
          });
    }
  }

  void closed(BaseServer server, Connection ended) {
    if (ended instanceof PeerConnection outgoing) {
      outgoing.link().closed(outgoing);
      outgoing.abort();
      if (outgoing.isMissed()) {
        inbox.outgoingClosed(outgoing.link());
      }
      return;
    }
    accepted.values().removeIf(it -> it.connection.equals(ended));
    inbox.incomingClosed(ended.peerAddress());
    if (closings.incrementAndGet() % CLOSINGS_UNTIL_TIDIED == 0) {
      Set<Address> open = ConcurrentHashMap.newKeySet();
      server.forAllConnections((source, incoming) -> open.add(source));
      server.retainAll(open);
    }
  }

  private static void close(Connection connection) {
    try {
      connection.close(false);
    } catch (IOException e) {
      // Nothing more can be done to close it.
    }
  }
}
