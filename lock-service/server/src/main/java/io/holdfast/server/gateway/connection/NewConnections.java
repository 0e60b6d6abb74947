package io.holdfast.server.gateway.connection;

import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoop;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Admission control for new connections: a peer sets them up only as fast as it serves those that
 * it has admitted. The others wait unread, which costs a descriptor and no processor time. A client
 * sends no request while it waits here, so it causes no probes and uses up no TTL.
 *
 * <p>An event loop gets a few new connections per iteration, and each iteration serves all its
 * established ones. None is admitted while many handshakes and session openings are unfinished.
 * {@link Monitors} go first, so that a burst does not make the peer look dead.
 *
 * <p>The bottleneck may also be the clients' machine, or a proxy in front of them. So an address
 * gets only one connection per {@link #OWING_TRICKLE_NANOS} while many of its streams have yet to
 * say hello. All such addresses share that interval, and the others are not delayed by it.
 *
 * <p>Runs on the acceptor's thread.
 */
final class NewConnections {
  static final int PER_ITERATION = 32;

  /** Enough to fill a commit, and few enough to finish before a client suspects its peer. */
  static final int UNFINISHED_MAX = 64;

  /**
   * Above that bound, one connection is admitted per interval, so that health checks are answered
   * while openings are stuck.
   */
  static final long TRICKLE_NANOS = 10_000_000;

  /** Per address. With a round trip of 50 ms, that still admits 1,000 connections a second. */
  static final int HELLOS_OWED_MAX = 50;

  /** The interval above that bound. A saturated machine must be able to keep up with it. */
  static final long OWING_TRICKLE_NANOS = 25_000_000;

  /** A connection that waits so long shows that the peer is overloaded. */
  static final long DELAYED_NANOS = 1_000_000_000;

  /** Clients give up after 10 s. To begin just before that would be work for nothing. */
  static final long WAIT_NANOS_MAX = 8_000_000_000L;

  /**
   * A stream's client takes a refusal as the sign to keep trying, and silence for an outage. Its 10
   * s include the time in its own queues and in the kernel's, which is seconds in a burst.
   */
  static final long STREAM_WAIT_NANOS_MAX = 4_000_000_000L;

  private static final long RECHECK_NANOS = 2_000_000;
  private static final Pattern STREAM_UPGRADE =
      Pattern.compile("(?im)^upgrade: *" + ConnectionState.STREAM_PROTOCOL);
  private static final String REFUSAL =
      "the cluster is overloaded: more clients are connecting than this peer can serve; retry later";

  private final GatewayParts parts;
  private final LoopShares shares;
  private final EventLoop acceptor;
  private final Consumer<ClientSocket> setUp;
  private final AcceptQueue<ClientSocket> waiting = new AcceptQueue<>();
  private final byte[] refusal;

  /** Admitted, and their event loop has not begun another iteration since. */
  private int inIteration;

  private long admittedNanos = System.nanoTime();

  /** Addresses that owe many hellos have their own interval, which others must not restart. */
  private long admittedOwingNanos = admittedNanos;

  private boolean isRecheckScheduled;

  /**
   * @param setUp registers a connection with an event loop, or closes it
   */
  NewConnections(
      GatewayParts parts, LoopShares shares, EventLoop acceptor, Consumer<ClientSocket> setUp) {
    this.parts = parts;
    this.shares = shares;
    this.acceptor = acceptor;
    this.setUp = setUp;
    // Under TLS, a response would cost the handshake for which the peer has no time.
    this.refusal =
        parts.settings().tls().isPresent() ? new byte[0] : OverloadResponse.encode(REFUSAL);
  }

  void accepted(ClientSocket connection) {
    if (parts.connections().accepted(connection, this::evict)) {
      waiting.add(connection, connection.client(), System.nanoTime());
      admit();
    } else {
      parts.refusedConnection(String.valueOf(connection.remoteAddress()));
      connection.unsafe().closeForcibly();
    }
  }

  /** The port is closed. */
  void close() {
    for (var oldest = waiting.oldest(); oldest != null; oldest = waiting.oldest()) {
      waiting.remove(oldest.connection());
      parts.connections().drop(oldest.connection());
    }
  }

  private void evict(ClientSocket connection) {
    if (waiting.remove(connection)) {
      parts.refusedConnection(String.valueOf(connection.remoteAddress()));
      refuse(connection);
    } else {
      ChannelFuture unused = connection.close();
    }
  }

  private void admit() {
    long now = System.nanoTime();
    refuseOverdue(now);
    while (hasCapacity() && (!isBehind(parts) || now - admittedNanos >= TRICKLE_NANOS)) {
      var next = waiting.takeNext(parts.monitors().addresses(), client -> isEligible(client, now));
      if (next == null) {
        break;
      }
      boolean isDelayed = now - next.acceptedNanos() >= DELAYED_NANOS;
      if (isDelayed) {
        parts.delayedConnection(waiting.size() + 1);
      }
      if (isDelayed && !next.connection().readAhead()) {
        parts.connections().drop(next.connection());
      } else {
        admittedNanos = now;
        if (owesManyHellos(next.client())) {
          admittedOwingNanos = now;
        }
        handOver(next.connection());
      }
    }
    parts.metrics().setConnectionsWaiting(waiting.size());
    if (waiting.size() > 0 && inIteration == 0 && !isRecheckScheduled) {
      isRecheckScheduled = true;
      Future<?> unused = acceptor.schedule(this::recheck, RECHECK_NANOS, TimeUnit.NANOSECONDS);
    }
  }

  private boolean owesManyHellos(String client) {
    return parts.admission().hellosOwed(client) >= HELLOS_OWED_MAX;
  }

  private boolean isEligible(String client, long nowNanos) {
    return shares.hasTimeToSpare(client, nowNanos)
        && (!owesManyHellos(client) || nowNanos - admittedOwingNanos >= OWING_TRICKLE_NANOS);
  }

  private boolean hasCapacity() {
    return inIteration < PER_ITERATION * parts.settings().eventLoops();
  }

  static boolean isBehind(GatewayParts parts) {
    // Without a leader, openings wait for an election and not for processor time.
    int openings = parts.peer().knowsLeader() ? parts.admission().openings() : 0;
    return parts.handshakes().waiting() + openings >= UNFINISHED_MAX;
  }

  private void recheck() {
    isRecheckScheduled = false;
    admit();
  }

  private void handOver(ClientSocket connection) {
    parts.connections().admitted(connection);
    setUp.accept(connection);
    if (connection.isOpen()) {
      inIteration++;
      connection.afterNextIteration(() -> acceptor.execute(this::iterated));
    }
  }

  private void iterated() {
    inIteration--;
    admit();
  }

  private void refuseOverdue(long nowNanos) {
    for (var aged = waiting.nextAged(STREAM_WAIT_NANOS_MAX, nowNanos);
        aged != null;
        aged = waiting.nextAged(STREAM_WAIT_NANOS_MAX, nowNanos)) {
      if (aged.hasSent(STREAM_UPGRADE)) {
        refuseOverdue(aged);
      }
    }
    for (var oldest = waiting.oldest();
        oldest != null && nowNanos - oldest.acceptedNanos() >= WAIT_NANOS_MAX;
        oldest = waiting.oldest()) {
      refuseOverdue(oldest.connection());
    }
  }

  private void refuseOverdue(ClientSocket connection) {
    parts.delayedConnection(waiting.size());
    parts.metrics().add(GatewayCounter.CONNECTIONS_REFUSED);
    parts.metrics().add(GatewayCounter.OVERLOADED);
    waiting.remove(connection);
    refuse(connection);
  }

  private void refuse(ClientSocket connection) {
    connection.respondUnread(refusal);
    parts.connections().drop(connection);
  }
}
