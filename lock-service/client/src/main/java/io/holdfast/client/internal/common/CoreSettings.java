package io.holdfast.client.internal.common;

import java.util.List;

/**
 * The settings of the core.
 *
 * @param endpoints addresses of peers, {@code host:port}; at least one
 * @param clientName the client's name in {@code hello}
 * @param credentials the credentials in {@code hello}
 * @param sessionTtlMillis TTL asked for
 * @param sessionGraceMillis how much longer the service is asked to keep each session
 * @param ownerName description of sessions for operators
 * @param requestTimeoutNanos how long a request is tried
 */
public record CoreSettings(
    List<String> endpoints,
    String clientName,
    Credentials credentials,
    long sessionTtlMillis,
    long sessionGraceMillis,
    String ownerName,
    long requestTimeoutNanos) {

  /** A request without an answer for this part of its timeout is sent again. */
  private static final int ATTEMPTS_PER_TIMEOUT = 4;

  private static final int TRIES_PER_TIMEOUT = 3;
  private static final int GRACES_PER_TIMEOUT = 40;
  private static final long HANDSHAKE_NANOS_MIN = 10_000_000_000L;
  private static final long HANDSHAKE_NANOS_MAX = 30_000_000_000L;

  public CoreSettings {
    endpoints = List.copyOf(endpoints);
  }

  /**
   * How long the answer to an acquire may take beyond the time to wait. An acquire that does not
   * want to wait usually gives the service enough time to find a new leader.
   */
  public long patienceNanos(long waitMillis) {
    return requestTimeoutNanos / (waitMillis == 0 ? TRIES_PER_TIMEOUT : GRACES_PER_TIMEOUT);
  }

  public long attemptTimeoutNanos() {
    return requestTimeoutNanos / ATTEMPTS_PER_TIMEOUT;
  }

  /** Long, because a handshake that is given up is work that a busy peer has done for nothing. */
  public long handshakeTimeoutNanos() {
    return Math.min(HANDSHAKE_NANOS_MAX, Math.max(HANDSHAKE_NANOS_MIN, requestTimeoutNanos));
  }

  @Override
  public String toString() {
    return "CoreSettings[endpoints=" + endpoints + ", client=" + clientName + "]";
  }
}
