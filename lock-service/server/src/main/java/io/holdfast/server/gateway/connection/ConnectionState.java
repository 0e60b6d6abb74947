package io.holdfast.server.gateway.connection;

import io.holdfast.api.Reply;
import io.holdfast.server.gateway.access.GatewaySettings;
import io.netty.util.NetUtil;
import io.vertx.core.http.HttpConnection;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The state of one HTTP connection, with its time limits: Vert.x closes a connection on which no
 * byte moves, but not one that stays open by sending single bytes.
 */
public final class ConnectionState {
  /** A client that watches its connection pings once in some seconds. */
  static final int PINGS_PER_SECOND_MAX = 100;

  /** What the Upgrade header has to say for length-prefixed frames. */
  public static final String STREAM_PROTOCOL = "holdfast/1";

  private final HttpConnection connection;
  private final OpenConnections connections;
  private final OpenConnections.@Nullable Connection accepted;
  private final String address;
  private final Runnable whenGone;
  private final Set<LoopClient> calls = new LinkedHashSet<>();
  private long quietSinceNanos;
  private boolean hadCall;
  private boolean closing;
  private boolean upgraded;
  private boolean gone;
  private long pingsSinceNanos;
  private int pings;

  /**
   * @param whenGone called once, when the connection has ended
   */
  public ConnectionState(
      HttpConnection connection, OpenConnections connections, long nowNanos, Runnable whenGone) {
    this.connection = connection;
    this.connections = connections;
    this.accepted = connections.find(connection.remoteAddress(), connection.localAddress());
    this.address = clientAt(connection.remoteAddress().hostAddress());
    this.whenGone = whenGone;
    this.quietSinceNanos = nowNanos;
  }

  /** The client if it needs no credentials. */
  public String address() {
    return address;
  }

  /**
   * Who counts as one client at this address: an IPv4 address, or the network of an IPv6 address,
   * because one machine may use the whole network.
   */
  static String clientAt(@Nullable String host) {
    InetAddress address = NetUtil.createInetAddressFromIpAddressString(host);
    return address instanceof Inet6Address
        ? HexFormat.ofDelimiter(":").formatHex(address.getAddress(), 0, 8) + "/64"
        : String.valueOf(host);
  }

  /** Whether it is to be closed after the next answer. */
  public boolean isClosing() {
    return closing;
  }

  public void closeAfterAnswer() {
    closing = true;
  }

  /** Counts it as in use by a client, or says why it is one too many. */
  public Reply.@Nullable Failed use(ClientShare user) {
    if (accepted == null) {
      return null;
    }
    connections.busy(accepted);
    return connections.use(accepted, user);
  }

  /** See {@link OpenConnections#spareForScrape}. */
  public boolean spareForScrape() {
    return accepted != null && connections.spareForScrape(accepted);
  }

  /** See {@link ClientSocket#unread}. */
  public void unread(long more) {
    if (accepted != null) {
      accepted.socket().unread(more);
    }
  }

  /** See {@link ClientSocket#unfinished}. */
  public void unfinished(long more) {
    if (accepted != null) {
      accepted.socket().unfinished(more);
    }
  }

  /** See {@link ClientSocket#beforeGivingWay}. */
  public void beforeGivingWay(Runnable action) {
    if (accepted != null) {
      accepted.socket().beforeGivingWay(action);
    }
  }

  /** See {@link ClientSocket#work}. */
  public void work(Runnable something) {
    if (accepted == null) {
      something.run();
    } else {
      accepted.socket().work(something);
    }
  }

  /** See {@link ClientSocket#understood}. */
  public void understood() {
    if (accepted != null) {
      accepted.socket().understood();
    }
  }

  /**
   * A sign of life came that asks for an answer.
   *
   * @return whether the connection was closed, because it brings too many
   */
  boolean pinged(long nowNanos) {
    if (nowNanos - pingsSinceNanos >= 1_000_000_000) {
      pingsSinceNanos = nowNanos;
      pings = 0;
    }
    pings++;
    if (pings <= PINGS_PER_SECOND_MAX || accepted == null) {
      return false;
    }
    accepted.socket().cutOff();
    return true;
  }

  public void callBegan(LoopClient call) {
    hadCall = true;
    calls.add(call);
    if (accepted != null) {
      accepted.socket().understood();
      connections.busy(accepted);
    }
  }

  public void callEnded(LoopClient call) {
    calls.remove(call);
    quietSinceNanos = System.nanoTime();
    if (calls.isEmpty() && accepted != null) {
      connections.idle(accepted);
    }
  }

  /** A copy, because the action may end a call. */
  public List<LoopClient> calls() {
    return List.copyOf(calls);
  }

  /**
   * The connection has ended. Vert.x reports this for an HTTP connection; a stream calls this
   * method itself.
   */
  public void gone() {
    if (!gone) {
      gone = true;
      whenGone.run();
    }
  }

  /** The connection is a stream from now on, with other limits. */
  public void upgraded() {
    upgraded = true;
  }

  /** Whether it has no call under way and has taken too long to send one. */
  public boolean isOverdue(long nowNanos, GatewaySettings.Timeouts timeouts) {
    if (upgraded || !calls.isEmpty()) {
      return false;
    }
    long patienceMillis = hadCall ? timeouts.idleMillis() : timeouts.headerMillis();
    return nowNanos - quietSinceNanos > patienceMillis * 1_000_000L;
  }

  public void close() {
    connection.close();
  }
}
