package io.holdfast.server.gateway.connection;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Reply;
import io.holdfast.locks.LargestCount;
import io.holdfast.server.gateway.access.DescriptorLimit;
import io.holdfast.server.gateway.access.GatewaySettings;
import io.holdfast.service.metrics.LimitUse;
import io.vertx.core.net.SocketAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Every client connection of this peer, from the moment it is accepted. Any thread.
 *
 * <p>There is always room for one more: when all sockets are taken, the connection that has been
 * idle longest is closed. So silent connections, however many, lock out no other client and use up
 * no descriptors. (nginx treats its idle connections the same way.)
 *
 * <p>{@code limit.connections} bounds the connections in use: those with a request under way, and
 * streams. One client may use a share of them. Health checks do not count, so that the peer answers
 * them when everything else is full.
 */
public final class OpenConnections {
  /** So many of those may serve scrapes, so that a full peer can report that it is full. */
  static final int SCRAPES_MAX = 8;

  private final GatewaySettings.Bounds bounds;
  private final Set<Connection> open = new HashSet<>();

  /** Vert.x shows only the ends of a connection. The one admitted last has them. */
  private final Map<Ends, Connection> byEnds = new HashMap<>();

  private final Set<Connection> idle = new LinkedHashSet<>();
  private final Set<Connection> scraping = new HashSet<>();
  private final LargestCount largestShare = new LargestCount();
  private int inUse;

  public OpenConnections(GatewaySettings.Bounds bounds) {
    this.bounds = bounds;
  }

  /** Both ends of a connection. A NAT may reuse them before the peer has noticed a reset. */
  private record Ends(String host, int port, String localHost, int localPort) {
    static Ends of(InetSocketAddress remote, InetSocketAddress local) {
      return new Ends(
          remote.getAddress().getHostAddress(),
          remote.getPort(),
          local.getAddress().getHostAddress(),
          local.getPort());
    }

    static Ends of(SocketAddress remote, SocketAddress local) {
      return new Ends(remote.hostAddress(), remote.port(), local.hostAddress(), local.port());
    }
  }

  /** One connection; its fields are guarded by the table. */
  static final class Connection {
    private final ClientSocket channel;
    private final Ends ends;
    private @Nullable ClientShare user;

    private Connection(ClientSocket channel, Ends ends) {
      this.channel = channel;
      this.ends = ends;
    }

    ClientSocket socket() {
      return channel;
    }
  }

  /**
   * Takes a connection that was just accepted.
   *
   * @param evict closes the connection that makes room
   * @return false if it has to be closed, because every socket is taken and none is idle
   */
  boolean accepted(ClientSocket channel, Consumer<ClientSocket> evict) {
    InetSocketAddress remote = channel.remoteAddress();
    InetSocketAddress local = channel.localAddress();
    if (remote == null || local == null) {
      return false; // It is closed already.
    }
    Connection longestIdle = null;
    synchronized (this) {
      if (open.size() >= bounds.connections() + DescriptorLimit.SPARE) {
        if (idle.isEmpty()) {
          return false;
        }
        longestIdle = idle.iterator().next();
        idle.remove(longestIdle);
      }
      Connection connection = new Connection(channel, Ends.of(remote, local));
      channel.setEntry(connection);
      open.add(connection);
      idle.add(connection);
      channel.closeFuture().addListener(unused -> closed(connection));
    }
    if (longestIdle != null) {
      evict.accept(longestIdle.channel);
    }
    return true;
  }

  /** Its idle time begins again, so that connections which still wait are evicted before it. */
  synchronized void admitted(ClientSocket socket) {
    Connection connection = socket.entry();
    byEnds.put(connection.ends, connection);
    if (idle.remove(connection)) {
      idle.add(connection);
    }
  }

  /** Closes a connection that was accepted and never set up. */
  void drop(ClientSocket neverSetUp) {
    closed(neverSetUp.entry());
    neverSetUp.unsafe().closeForcibly();
  }

  /**
   * Whether many connections that had to make room are not closed yet. They still have descriptors,
   * so the next one has to wait.
   */
  synchronized boolean isClosingMany() {
    return open.size() >= bounds.connections() + 2 * DescriptorLimit.SPARE;
  }

  /** The connection between these ends, or null if it was closed meanwhile. */
  synchronized @Nullable Connection find(SocketAddress remote, SocketAddress local) {
    return byEnds.get(Ends.of(remote, local));
  }

  /** The connection is busy: do not close it to make room for another one. */
  synchronized void busy(Connection connection) {
    idle.remove(connection);
  }

  /** Nothing is under way on the connection any more. */
  synchronized void idle(Connection connection) {
    free(connection);
    if (connection.channel.isOpen()) {
      idle.add(connection);
    }
  }

  /** Counts the connection as in use by a client, or says why it is one too many. */
  synchronized Reply.@Nullable Failed use(Connection connection, ClientShare user) {
    if (connection.user != null) {
      return null;
    }
    int shareMax = bounds.shareOf(bounds.connections());
    if (inUse >= bounds.connections()) {
      return refusal(
          inUse,
          "this peer serves at most "
              + bounds.connections()
              + " connections at a time (limit.connections)");
    }
    if (user.connections >= shareMax) {
      return refusal(
          user.connections,
          user.client()
              + " has reached the per-client connection limit of this peer"
              + " (limit.share-percent of limit.connections)");
    }
    connection.user = user;
    largestShare.changed(++user.connections, 1);
    inUse++;
    return null;
  }

  /** Whether a connection that was one too many may serve a scrape. */
  synchronized boolean spareForScrape(Connection connection) {
    if (scraping.size() < SCRAPES_MAX && open.contains(connection)) {
      scraping.add(connection);
    }
    return scraping.contains(connection);
  }

  private static Reply.Failed refusal(int count, String reason) {
    return Reply.Failed.of(
        ErrorCode.OVERLOADED,
        "connections",
        Integer.toString(count),
        reason + "; use another peer, or close connections that are not needed");
  }

  synchronized LimitUse inUse() {
    return new LimitUse("connections", "this peer", inUse, bounds.connections());
  }

  synchronized LimitUse largestShare() {
    int allowed = bounds.shareOf(bounds.connections());
    return new LimitUse("connections", "one client of this peer", largestShare.get(), allowed);
  }

  /** Connections open now, idle ones included. */
  synchronized int count() {
    return open.size();
  }

  private synchronized void closed(Connection connection) {
    open.remove(connection);
    byEnds.remove(connection.ends, connection);
    idle.remove(connection);
    free(connection);
  }

  private void free(Connection connection) {
    scraping.remove(connection);
    if (connection.user != null) {
      largestShare.changed(--connection.user.connections, -1);
      connection.user = null;
      inUse--;
    }
  }
}
