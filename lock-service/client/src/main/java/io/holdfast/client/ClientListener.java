package io.holdfast.client;

import java.time.Duration;

/**
 * Receives the events of a client. The client's callback executor calls the methods one after the
 * other. Every method does nothing unless overridden.
 */
public interface ClientListener {
  /** A connection is in use. */
  default void connected(String address) {}

  /** The connection in use, or an attempt at one, failed. */
  default void disconnected(String address, String reason) {}

  /**
   * No peer has served for a second. Called again once a minute while requests or sessions need
   * one.
   *
   * @param why what happened at each peer
   */
  default void unavailable(String why) {}

  /** A session is open; the TTL is the one in force. */
  default void sessionOpened(long session, Duration ttl) {}

  /** No keep-alive of the session was acknowledged for two thirds of its TTL. */
  default void sessionAtRisk(long session) {}

  /** A session that was at risk is safe again. */
  default void sessionRecovered(long session) {}

  /** The session ended without being closed. All its leases are lost. */
  default void sessionLost(long session, String reason) {}

  /**
   * The service has confirmed the close of a session. Without this call, its locks may stay taken
   * until its TTL has passed.
   */
  default void sessionClosed(long session) {}

  /**
   * The application has dropped a lease without a release, so that the lock stays taken as long as
   * the session lives.
   */
  default void leaseDropped(String lock, long token) {}

  /**
   * An acquire has waited for half a minute for a lock that this client holds itself. Perhaps a
   * release was forgotten. Called once for each such acquire.
   */
  default void waitsForItself(String lock, Duration waited) {}

  /** A listener that writes to {@code System.Logger} under the name {@code io.holdfast.client}. */
  static ClientListener logging() {
    return new LoggingListener();
  }

  /**
   * A {@linkplain PeriodLock#standBy() standby} has met a failure, or any acquire an overloaded
   * cluster, and retries until its wait ends. Called once for each wait.
   */
  default void standbyRetries(String lock, String why) {}
}
