package io.holdfast.client.internal;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Event;
import io.holdfast.api.Feature;
import io.holdfast.api.LeaderHint;
import io.holdfast.api.Limits;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestMessage;
import io.holdfast.api.ServerMessage;
import io.holdfast.client.spi.ClientRuntime;
import io.holdfast.client.spi.ClientRuntime.Cancellable;
import io.holdfast.client.spi.Connector;
import io.holdfast.client.spi.Connector.Connection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One connection to one peer, from the first attempt to its end: it connects, sends the greeting,
 * and then carries messages.
 */
final class Line implements Connector.Listener {
  /** The number of the greeting; requests are numbered above it. */
  private static final long HELLO_ID = 1;

  /** Receives the events of a line. */
  interface Owner {
    /** The peer accepted the greeting. */
    void ready(Line line);

    /** An answer to a request sent on the line. */
    void answer(Line line, long id, Reply reply);

    /** An event came. */
    void event(Line line, Event event);

    /**
     * The line is dead.
     *
     * @param refused the peer's final refusal, or null
     */
    void dead(Line line, String reason, Reply.@Nullable Failed refused);
  }

  final String address;
  private final ClientRuntime runtime;
  private final CoreSettings settings;
  private final Owner owner;
  private @Nullable Connection connection;
  private @Nullable Cancellable connectTimeout;
  private long openedNanos;
  private long timeoutNanos;
  private boolean established;
  private boolean dead;
  private boolean ready;
  private String peer = "";
  private @Nullable LeaderHint leader;
  private int level;
  private int enabledLevel;
  private @Nullable String cluster;
  private int requestsInFlightMax = 1;
  private long ttlMillisMin = Limits.TTL_MILLIS_MIN;
  private long ttlMillisMax = Limits.TTL_MILLIS_MAX;
  private boolean greeted;
  long lastReceivedNanos;

  /** When the last message came that {@link #showsService}. */
  long lastServedNanos;

  /** Since when the peer only answers that it cannot serve; 0 if it serves. */
  long refusingSinceNanos;

  /** Whether the peer has served a request on this line. */
  boolean hasServed;

  /** How many more addresses to try at once because the peer has sent the client away. */
  int movesLeft;

  Line(String address, ClientRuntime runtime, CoreSettings settings, Owner owner) {
    this.address = address;
    this.runtime = runtime;
    this.settings = settings;
    this.owner = owner;
  }

  void open(Connector connector, long timeoutNanos) {
    this.timeoutNanos = timeoutNanos;
    openedNanos = runtime.nanoTime();
    startTimer(timeoutNanos);
    connection = connector.connect(address, this);
  }

  /**
   * The timeout starts again. The handshakes take up to three round trips, so on a slow link they
   * also get twice the time that the connection took.
   */
  @Override
  public void established() {
    if (!dead && !established) {
      established = true;
      startTimer(timeoutNanos + 2 * (runtime.nanoTime() - openedNanos));
    }
  }

  private void startTimer(long nanos) {
    stopTimer();
    connectTimeout = runtime.schedule(nanos, () -> die(silence(), null));
  }

  private String silence() {
    return greeted
        ? "it did not respond to the handshake"
        : "the connection timed out; check that this is a client port and that the"
            + " TLS settings match";
  }

  boolean isReady() {
    return ready && !dead;
  }

  boolean isEstablished() {
    return established;
  }

  boolean wasWelcomed() {
    return ready;
  }

  String peer() {
    return peer;
  }

  @Nullable LeaderHint leader() {
    return leader;
  }

  long allowedTtl(long millis) {
    return Math.min(ttlMillisMax, Math.max(ttlMillisMin, millis));
  }

  int enabledLevel() {
    return enabledLevel;
  }

  int level() {
    return level;
  }

  /** The identity of the peer's cluster by its welcome, or null. */
  @Nullable String cluster() {
    return cluster;
  }

  /** Whether the peer could name a cluster, but did not know one at its welcome. */
  boolean isOfNoClusterYet() {
    return cluster == null && Feature.CLUSTER_IDENTITY.isIn(level);
  }

  int requestsInFlightMax() {
    return requestsInFlightMax;
  }

  void send(long id, Request request) {
    if (connection != null && !dead) {
      connection.send(new RequestMessage(id, request));
    }
  }

  /** Ends the line without calling the owner. */
  void close() {
    dead = true;
    stopTimer();
    if (connection != null) {
      connection.close();
    }
  }

  /** Ends the line and calls the owner. */
  void die(String reason, Reply.@Nullable Failed refused) {
    if (!dead) {
      close();
      owner.dead(this, reason, refused);
    }
  }

  @Override
  public void connected() {
    established();
    if (!dead) {
      greeted = true;
      send(
          HELLO_ID,
          new Request.Hello(
              Limits.PROTOCOL_VERSION,
              settings.clientName(),
              settings.credentials().bearerToken()));
    }
  }

  @Override
  public void received(List<ServerMessage> messages) {
    lastReceivedNanos = runtime.nanoTime();
    for (ServerMessage message : messages) {
      if (dead) {
        return;
      }
      if (showsService(message)) {
        lastServedNanos = lastReceivedNanos;
      }
      if (message instanceof Event event) {
        owner.event(this, event);
      } else if (message instanceof ServerMessage.Answer answer) {
        received(answer);
      }
    }
  }

  /** A follower answers pings even if it has lost contact with the leader. */
  private static boolean showsService(ServerMessage message) {
    if (message instanceof ServerMessage.Answer answer
        && answer.reply() instanceof Reply.ClusterState state) {
      LeaderHint named = state.leader();
      return named != null && named.peer().equals(state.peer());
    }
    return true;
  }

  private void received(ServerMessage.Answer answer) {
    if (ready && answer.id() != 0) {
      owner.answer(this, answer.id(), answer.reply());
    } else if (answer.reply() instanceof Reply.Welcome welcome && answer.id() == HELLO_ID) {
      welcomed(welcome);
    } else if (answer.reply() instanceof Reply.Failed failed) {
      boolean forGood =
          failed.error() == ErrorCode.UNAUTHORIZED || failed.error() == ErrorCode.FORBIDDEN;
      die(failed.message(), forGood ? failed : null);
    } else {
      die("the peer sent an unexpected handshake response", null);
    }
  }

  private void welcomed(Reply.Welcome welcome) {
    stopTimer();
    ready = true;
    peer = welcome.peer();
    leader = welcome.leader();
    level = welcome.level();
    enabledLevel = welcome.enabledLevel();
    cluster = welcome.cluster();
    requestsInFlightMax = welcome.limits().requestsInFlightMax();
    ttlMillisMin = welcome.limits().ttlMillisMin();
    ttlMillisMax = welcome.limits().ttlMillisMax();
    owner.ready(this);
  }

  @Override
  public void closed(String reason) {
    die(reason, null);
  }

  private void stopTimer() {
    if (connectTimeout != null) {
      connectTimeout.cancel();
      connectTimeout = null;
    }
  }
}
