package io.holdfast.client.internal.routing;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Event;
import io.holdfast.api.Feature;
import io.holdfast.api.Limits;
import io.holdfast.api.Op;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.api.RequestMessage;
import io.holdfast.api.ServerMessage;
import io.holdfast.client.internal.common.CoreSettings;
import io.holdfast.client.internal.routing.PeerConnection.Kind;
import io.holdfast.client.spi.ClientRuntime;
import io.holdfast.client.spi.ClientRuntime.Cancellable;
import io.holdfast.client.spi.Connector;
import io.holdfast.client.spi.Connector.Connection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One connection to one peer, from the first attempt to its end: it connects, sends the greeting,
 * and then carries messages.
 */
final class Line implements Connector.Listener {
  private static final long HELLO_ID = 1;

  /** The number of every probe; other requests are numbered above it. */
  static final long PROBE_ID = 2;

  /**
   * An overloaded peer admits or closes a connection after 8 s at the latest, and under TLS it can
   * give no other sign. A peer that hangs does neither, and wrong settings fail at once.
   */
  private static final long QUEUED_NANOS = 7_000_000_000L;

  /** Needs a quorum, but no session and no permission, and changes nothing. */
  private static final Request PROBE = new Request.KeepAlive(Limits.PROBE_SESSION);

  /** Receives the events of a line. */
  interface Owner {
    /** The time of the {@link Search}. */
    long now();

    /** The peer accepted the greeting. */
    void ready(Line line, Reply.Welcome welcome);

    /** An answer to a request sent on the line. */
    void answer(Line line, long id, Kind kind, Reply reply);

    /** The peer has refused the line with the code {@code overloaded}. */
    void overloaded(Line line, String message);

    /** A handshake has taken as long as one in the queue of an overloaded peer. */
    void slowHandshake();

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
  final PeerConnection connection;

  /** The requests in flight that the peer answers without a quorum. */
  private final Set<Long> local = new HashSet<>();

  private final ClientRuntime runtime;
  private final CoreSettings settings;
  private final Owner owner;
  private @Nullable Connection socket;
  private @Nullable Cancellable handshakeTimeout;
  private boolean dead;
  private boolean ready;
  private int level;
  private @Nullable String cluster;
  private int requestsInFlightMax = 1;
  private long ttlMillisMin = Limits.TTL_MILLIS_MIN;
  private long ttlMillisMax = Limits.TTL_MILLIS_MAX;
  private boolean greeted;
  private boolean usesTls;
  private boolean notAdmitted;

  /** Whether it goes to an address that the host's name once had, and may have lost. */
  boolean atFormerAddress;

  /** Whether either side has refused the other's certificate. */
  boolean certificateRefused;

  Line(PeerConnection connection, ClientRuntime runtime, CoreSettings settings, Owner owner) {
    this.address = connection.address;
    this.connection = connection;
    this.runtime = runtime;
    this.settings = settings;
    this.owner = owner;
  }

  void open(Connector connector) {
    handshakeTimeout =
        runtime.schedule(settings.handshakeTimeoutNanos(), () -> die(silence(), null));
    usesTls = connector.usesTls();
    socket = connector.connect(address, this);
  }

  @Override
  public void usesFormerAddress() {
    atFormerAddress = true;
  }

  @Override
  public void certificateRefused() {
    certificateRefused = true;
  }

  @Override
  public void notAdmitted() {
    notAdmitted = true;
  }

  @Override
  public void established() {
    connection.isConnected = true;
  }

  /** What the user is told if the peer does not answer. */
  String silence() {
    if (ready) {
      return "the peer stopped responding with requests in flight";
    }
    if (greeted) {
      return "it did not respond to the handshake; the peer is overloaded or stalled";
    }
    return connection.isConnected
        ? "the handshake timed out; the peer is overloaded or stalled, or this is not a client"
            + " port whose TLS settings match"
        : "the connection timed out; check that this is a client port and that the"
            + " TLS settings match";
  }

  boolean isReady() {
    return ready && !dead;
  }

  long allowedTtl(long millis) {
    return Math.min(ttlMillisMax, Math.max(ttlMillisMin, millis));
  }

  int level() {
    return level;
  }

  /** The identity of the peer's cluster, or null. */
  @Nullable String cluster() {
    return cluster;
  }

  int requestsInFlightMax() {
    return requestsInFlightMax;
  }

  void send(long id, Request request) {
    boolean isLocal = request.op().kind() == Op.Kind.HERE || request.stale();
    if (isLocal) {
      local.add(id);
    }
    connection.sent(isLocal ? Kind.LOCAL : Kind.QUORUM, owner.now());
    // An older peer would refuse these fields, and no cluster that has one delays a revocation.
    write(id, Feature.REVOCATION_DELAY.isIn(level) ? request : request.withoutRevocationDelay());
  }

  /** Asks the peer for service. */
  void probe() {
    write(PROBE_ID, PROBE);
  }

  private void write(long id, Request request) {
    if (socket != null && !dead) {
      socket.send(new RequestMessage(id, request));
    }
  }

  /** Ends the line without calling the owner. */
  void close() {
    dead = true;
    stopTimer();
    if (socket != null) {
      socket.close();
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
    connection.isConnected = true;
    if (!dead) {
      greeted = true;
      write(
          HELLO_ID,
          new Request.Hello(
              Limits.PROTOCOL_VERSION,
              settings.clientName(),
              settings.credentials().bearerToken()));
    }
  }

  @Override
  public void received(List<ServerMessage> messages) {
    connection.heard(owner.now());
    for (ServerMessage message : messages) {
      if (dead) {
        return;
      }
      if (message instanceof Event event) {
        received(event);
      } else if (message instanceof ServerMessage.Answer answer) {
        received(answer);
      }
    }
  }

  private void received(Event event) {
    if (event instanceof Event.LeaderChanged changed && cluster == null) {
      cluster = changed.cluster();
    }
    owner.event(this, event);
  }

  private void received(ServerMessage.Answer answer) {
    if (ready && answer.id() != 0) {
      owner.answer(this, answer.id(), kindOf(answer.id()), answer.reply());
    } else if (answer.reply() instanceof Reply.Welcome welcome && answer.id() == HELLO_ID) {
      welcomed(welcome);
    } else if (answer.reply() instanceof Reply.Failed failed
        && failed.error() == ErrorCode.OVERLOADED) {
      notAdmitted();
      closed(failed.message());
    } else if (answer.reply() instanceof Reply.Failed failed) {
      boolean forGood =
          failed.error() == ErrorCode.UNAUTHORIZED || failed.error() == ErrorCode.FORBIDDEN;
      die(failed.message(), forGood ? failed : null);
    } else {
      die("the peer sent an unexpected handshake response", null);
    }
  }

  private Kind kindOf(long answered) {
    if (answered == PROBE_ID) {
      return Kind.PROBE;
    }
    return !local.isEmpty() && local.remove(answered) ? Kind.LOCAL : Kind.QUORUM;
  }

  private void welcomed(Reply.Welcome welcome) {
    // Not the enabled level: a peer that has just started has yet to replay its log.
    if (welcome.level() < Limits.FEATURE_LEVEL_MIN) {
      die(
          welcome.peer()
              + " supports only feature level "
              + welcome.level()
              + ", and this client needs "
              + Limits.FEATURE_LEVEL_MIN
              + "; upgrade the peers before the clients",
          null);
      return;
    }
    stopTimer();
    if (wasQueued()) {
      owner.slowHandshake();
    }
    ready = true;
    level = welcome.level();
    cluster = welcome.cluster();
    requestsInFlightMax = welcome.limits().requestsInFlightMax();
    ttlMillisMin = welcome.limits().ttlMillisMin();
    ttlMillisMax = welcome.limits().ttlMillisMax();
    owner.ready(this, welcome);
  }

  @Override
  public void closed(String reason) {
    if (notAdmitted) {
      owner.overloaded(this, reason);
      die(Troubles.OVERLOADED + reason, null);
    } else if (usesTls && wasQueued()) {
      owner.slowHandshake();
      die("the cluster may be overloaded or down: " + reason, null);
    } else {
      die(reason, null);
    }
  }

  /** Whether a handshake that the peer ends now has waited in its queue. */
  private boolean wasQueued() {
    return !ready
        && !dead
        && connection.isConnected
        && owner.now() - connection.dialedAt >= QUEUED_NANOS;
  }

  private void stopTimer() {
    if (handshakeTimeout != null) {
      handshakeTimeout.cancel();
      handshakeTimeout = null;
    }
  }
}
