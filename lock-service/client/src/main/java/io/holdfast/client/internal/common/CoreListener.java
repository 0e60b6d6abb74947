package io.holdfast.client.internal.common;

/** Receives the events of the core. Called inside tasks of the runtime; must not block. */
public interface CoreListener {
  /** A connection is in use. */
  void connected(String address);

  /** The connection in use, or an attempt at one, failed. */
  void disconnected(String address, String reason);

  /** No peer has served for a second. Called again once a minute while that lasts. */
  void unavailable(String why);

  /** A standby retries after a failure. Called once for each standby. */
  default void standbyRetries(String lock, String why) {}

  /** A session is open. */
  void sessionOpened(long session, long ttlMillis);

  /** A session has been without an acknowledged keep-alive for two thirds of its TTL. */
  void sessionAtRisk(long session);

  /** A session that was at risk is safe again. */
  void sessionRecovered(long session);

  /** A session is lost. */
  void sessionLost(long session, String reason);

  /** The service has answered the close of a session, which now holds and awaits nothing. */
  default void sessionClosed(long session) {}

  /** The application has dropped a lease without a release. */
  void leaseDropped(String lock, long token);

  /** An acquire has waited for long for a lock that this client holds itself. */
  void waitsForItself(String lock, long waitedMillis);
}
