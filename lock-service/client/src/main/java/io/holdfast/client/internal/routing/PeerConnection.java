package io.holdfast.client.internal.routing;

import static io.holdfast.client.internal.routing.SearchTimes.NEVER;

import io.holdfast.api.LeaderHint;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * What the {@link Search} knows about one connection, from its dial to its end. <b>Only an answer
 * that needed a quorum counts as service.</b> A peer that is cut off from the others still sends
 * events, refusals and what it knows by itself.
 */
final class PeerConnection {
  /** What a request needs from the peer. */
  enum Kind {
    LOCAL,
    QUORUM,
    PROBE
  }

  private static final int ROUND_TRIPS_PER_HANDSHAKE = 4;

  final String address;
  final long dialedAt;
  private final double jitter;

  boolean isConnected;

  /** Null until the welcome. */
  @Nullable String peer;

  /** The leader that the peer has named last. */
  @Nullable LeaderHint leader;

  /** The requests that the peer has served since it named that leader. */
  long servedUnderLeader;

  /** Whether the client moves here once it is welcomed. */
  boolean isPreferred;

  /** Until then the peer is left although it serves; 0 unless it has sent the client away. */
  long drainsUntil;

  /** The probes that the peer has refused since it last served. */
  int refusals;

  boolean isProbing;

  /** The earliest time for the next probe. */
  long probeAt;

  /** The longest of the recent waits for a message, which follows the network and the load. */
  long latency;

  private int inFlight;
  private int needingQuorum;
  private long silentSince = NEVER;
  private long unservedSince = NEVER;

  /** When the unanswered requests that need a quorum were sent. An answer counts for the oldest. */
  private final Queue<Long> backlog = new ArrayDeque<>();

  private long probeServedAt;

  /**
   * @param jitter a factor around 1 for the pauses that depend on this connection
   */
  PeerConnection(String address, long dialedAt, double jitter) {
    this.address = address;
    this.dialedAt = dialedAt;
    this.jitter = jitter;
  }

  long jittered(long nanos) {
    return (long) (nanos * jitter);
  }

  boolean isWelcomed() {
    return peer != null;
  }

  void welcomed(String name, long now) {
    isConnected = true;
    peer = name;
    latency = (now - dialedAt) / ROUND_TRIPS_PER_HANDSHAKE;
  }

  void sent(Kind kind, long now) {
    isProbing |= kind == Kind.PROBE;
    inFlight++;
    silentSince = Math.min(silentSince, now);
    if (kind != Kind.LOCAL) {
      needingQuorum++;
      unservedSince = Math.min(unservedSince, now);
    }
    if (kind == Kind.QUORUM) {
      backlog.add(now);
    }
  }

  /** Messages have arrived. */
  void heard(long now) {
    if (inFlight > 0) {
      latency = Math.max(now - silentSince, latency / 2);
      silentSince = now;
    }
  }

  /** Returns whether the answer is service. After any other, service that was owed stays owed. */
  boolean answered(Kind kind, boolean isRefusal, long now) {
    inFlight = Math.max(0, inFlight - 1);
    silentSince = inFlight == 0 ? NEVER : silentSince;
    isProbing &= kind != Kind.PROBE;
    if (kind == Kind.LOCAL) {
      return false;
    }
    needingQuorum = Math.max(0, needingQuorum - 1);
    if (kind == Kind.QUORUM) {
      backlog.poll();
    } else if (!isRefusal) {
      probeServedAt = now;
    }
    if (!isRefusal) {
      refusals = 0;
      unservedSince = needingQuorum == 0 ? NEVER : now;
    } else if (kind == Kind.PROBE) {
      probeAt = now + jittered(SearchTimes.probeBackoff(++refusals));
    }
    return !isRefusal;
  }

  /** When the peer will have sent nothing for this long, although it owes an answer; or never. */
  long silentFor(long nanos) {
    return silentSince == NEVER ? NEVER : silentSince + nanos;
  }

  /** When the peer will have been silent or have given no service for this long; or never. */
  long owingFor(long nanos) {
    return isOwing() ? Math.min(silentSince, unservedSince) + nanos : NEVER;
  }

  /**
   * When a request will have waited for this long, however many answers arrive; or never. A served
   * probe gives the peer a quarter of that time, so that a search ends if all peers are as slow.
   */
  long behindFor(long nanos) {
    Long oldest = backlog.peek();
    return oldest == null ? NEVER : Math.max(oldest + nanos, probeServedAt + nanos / 4);
  }

  boolean isOwing() {
    return inFlight > 0 || unservedSince != NEVER;
  }
}
