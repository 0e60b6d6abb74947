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
  private static final long HELLO_ID = 1;

  /** The number of every probe; other requests are numbered above it. */
  static final long PROBE_ID = 2;

  /** Needs a quorum, but no session and no permission, and changes nothing. */
  private static final Request PROBE = new Request.KeepAlive(Limits.PROBE_SESSION);

  /** Receives the events of a line. */
  interface Owner {
    /** The peer accepted the greeting. */
    void ready(Line line);

    /**
     * An answer to a request sent on the line.
     *
     * @param served whether it counts as service
     */
    void answer(Line line, long id, Reply reply, boolean served);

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
  final Dues dues = new Dues();
  private final ClientRuntime runtime;
  private final CoreSettings settings;
  private final Owner owner;
  private @Nullable Connection connection;
  private @Nullable Cancellable handshakeTimeout;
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
  private boolean probing;
  private int refusedProbes;
  final long openedNanos;

  /** A factor around 1 for the pauses that depend on this line. */
  final double jitter;

  /** The earliest time for the next probe. */
  long probeAtNanos;

  /** Whether the peer has served a request on this line. */
  boolean hasServed;

  /** Whether the peer has refused a probe since it last served. */
  boolean refuses;

  /** Whether the peer has sent the client away. */
  boolean leaving;

  /** Whether it goes to an address that the host's name once had, and may have lost. */
  boolean atFormerAddress;

  /** Whether either side has refused the other's certificate. */
  boolean certificateRefused;

  Line(String address, ClientRuntime runtime, CoreSettings settings, Owner owner) {
    this.address = address;
    this.runtime = runtime;
    this.settings = settings;
    this.owner = owner;
    this.openedNanos = runtime.nanoTime();
    this.probeAtNanos = openedNanos;
    this.jitter = 0.75 + runtime.random().nextDouble() / 2;
  }

  void open(Connector connector) {
    handshakeTimeout =
        runtime.schedule(settings.handshakeTimeoutNanos(), () -> die(silence(), null));
    connection = connector.connect(address, this);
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
  public void established() {
    established = true;
  }

  /** What the user is told if the peer does not answer. */
  String silence() {
    if (ready) {
      return "the peer stopped responding with requests in flight";
    }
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

  /** The leader that the peer has named last. */
  @Nullable LeaderHint leader() {
    return leader;
  }

  /** If the leader is named with this address, it is not followed until it is named again. */
  void forgetLeader(String unreachable) {
    leader = leader != null && leader.clientAddress().equals(unreachable) ? null : leader;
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

  /** The identity of the peer's cluster, or null. */
  @Nullable String cluster() {
    return cluster;
  }

  /** Whether the peer could name a cluster, but does not know one. */
  boolean isOfNoClusterYet() {
    return cluster == null && Feature.CLUSTER_IDENTITY.isIn(level);
  }

  int requestsInFlightMax() {
    return requestsInFlightMax;
  }

  void send(long id, Request request) {
    if (connection != null && !dead) {
      dues.asked(id, request, runtime.nanoTime());
      connection.send(new RequestMessage(id, request));
    }
  }

  boolean isProbing() {
    return probing;
  }

  /** Asks the peer for service. Only while it is not {@link #isProbing}. */
  void probe() {
    probing = true;
    send(PROBE_ID, PROBE);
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
    established = true;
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
    long now = runtime.nanoTime();
    dues.heard(now);
    for (ServerMessage message : messages) {
      if (dead) {
        return;
      }
      if (message instanceof Event event) {
        received(event);
      } else if (message instanceof ServerMessage.Answer answer) {
        received(answer, now);
      }
    }
  }

  private void received(Event event) {
    if (event instanceof Event.GoingAway) {
      leaving = true;
    } else if (event instanceof Event.LeaderChanged changed) {
      leader = changed.leader();
      cluster = cluster == null ? changed.cluster() : cluster;
      probeAtNanos = runtime.nanoTime();
    }
    owner.event(this, event);
  }

  private void received(ServerMessage.Answer answer, long nowNanos) {
    boolean served = dues.answered(answer.id(), answer.reply(), nowNanos);
    if (ready && answer.id() != 0) {
      answered(answer, served, nowNanos);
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

  private void answered(ServerMessage.Answer answer, boolean served, long nowNanos) {
    boolean wasProbe = answer.id() == PROBE_ID;
    probing &= !wasProbe;
    if (served) {
      hasServed = true;
      refuses = false;
      refusedProbes = 0;
    } else if (wasProbe) {
      refuses = true;
      probeAtNanos = nowNanos + Backoff.retryNanos(++refusedProbes, runtime.random());
    }
    if (answer.reply() instanceof Reply.Failed failed && failed.leader() != null) {
      leader = failed.leader();
    }
    owner.answer(this, answer.id(), answer.reply(), served);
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
    if (handshakeTimeout != null) {
      handshakeTimeout.cancel();
      handshakeTimeout = null;
    }
  }
}
