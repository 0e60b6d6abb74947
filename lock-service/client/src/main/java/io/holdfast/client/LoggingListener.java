package io.holdfast.client;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;

/** Writes the events to the platform's logger: dangers as warnings, the rest as debug messages. */
final class LoggingListener implements ClientListener {
  private final Logger logger = System.getLogger("io.holdfast.client");

  @Override
  public void connected(String address) {
    logger.log(Level.DEBUG, "connected to {0}", address);
  }

  @Override
  public void disconnected(String address, String reason) {
    logger.log(Level.DEBUG, "disconnected from {0}: {1}", address, reason);
  }

  @Override
  public void unavailable(String why) {
    logger.log(Level.WARNING, "no peer is available: {0}", why);
  }

  @Override
  public void standbyRetries(String lock, String why) {
    logger.log(Level.WARNING, "the standby for {0} retries until its wait ends: {1}", lock, why);
  }

  @Override
  public void sessionOpened(long session, Duration ttl) {
    logger.log(Level.DEBUG, "session {0} is open with a TTL of {1}", id(session), ttl);
  }

  @Override
  public void sessionAtRisk(long session) {
    logger.log(Level.WARNING, "session {0} is at risk: no keep-alive acknowledged", id(session));
  }

  @Override
  public void sessionRecovered(long session) {
    logger.log(Level.INFO, "session {0} is no longer at risk", id(session));
  }

  @Override
  public void sessionLost(long session, String reason) {
    logger.log(Level.WARNING, "session {0} has ended: {1}", id(session), reason);
  }

  @Override
  public void leaseDropped(String lock, long token) {
    logger.log(
        Level.WARNING,
        "the lease of {0} with token {1} was dropped without a release: the lock" + " remains held",
        lock,
        id(token));
  }

  @Override
  public void waitsForItself(String lock, Duration waited) {
    logger.log(
        Level.WARNING,
        "an acquire has waited for {0} for {1}, which this client holds itself: was a release"
            + " forgotten?",
        waited,
        lock);
  }

  /** As a text, because the logger's formatter would group the digits of a number. */
  private static String id(long number) {
    return Long.toString(number);
  }
}
