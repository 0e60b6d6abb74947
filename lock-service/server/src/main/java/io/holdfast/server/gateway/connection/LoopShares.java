package io.holdfast.server.gateway.connection;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Shares out the time in which the gateway reads what clients send. Some of it costs much and never
 * reaches the peer, which serves its clients in turn: pings, broken requests, credentials to check.
 * A client that has used more than its share while others are there is read later. Any thread.
 */
final class LoopShares {
  /** So much a client may use at once. */
  static final long AT_ONCE_NANOS = 20_000_000;

  /** To read a request costs no more. What lasts longer stood still for another reason. */
  static final long REQUEST_NANOS_MAX = 5_000_000;

  /** The same for what is no request and can cost more, such as new keys of TLS. */
  static final long OTHER_NANOS_MAX = 50_000_000;

  /** Who sent nothing for so long is not there. */
  static final long PRESENT_NANOS = 1_000_000_000;

  /** The connections of one client that have to wait come one after the other. */
  private static final long TURNS_APART_NANOS = 1_000_000;

  private final int percent;
  private final Map<String, Use> uses = new LinkedHashMap<>();
  private String latest = "";
  private long othersSeenNanos;
  private boolean othersSeen;

  /** What one client uses. */
  private static final class Use {
    /** When it will have paid for what it used. */
    private long paidNanos;

    /** When the last of its connections that wait will be read. */
    private long lastTurnNanos;

    private Use(long nowNanos) {
      paidNanos = nowNanos;
      lastTurnNanos = nowNanos;
    }

    private boolean isOver(long nowNanos) {
      return paidNanos - nowNanos <= 0 && lastTurnNanos - nowNanos <= 0;
    }
  }

  /**
   * @param percent of the time that one client may use
   */
  LoopShares(int percent) {
    this.percent = percent;
  }

  /** How long a connection of this client has to wait until it is read; 0 if it is its turn. */
  synchronized long restNanos(String client, long nowNanos) {
    if (!client.equals(latest)) {
      othersSeen = !latest.isEmpty();
      othersSeenNanos = nowNanos;
      latest = client;
      uses.values().removeIf(use -> use.isOver(nowNanos));
    }
    Use use = uses.get(client);
    if (use == null
        || percent == 100
        || isAlone(nowNanos)
        || use.paidNanos - nowNanos <= AT_ONCE_NANOS) {
      return 0;
    }
    use.lastTurnNanos =
        nowNanos
            + Math.max(
                use.paidNanos - AT_ONCE_NANOS - nowNanos,
                use.lastTurnNanos + TURNS_APART_NANOS - nowNanos);
    return use.lastTurnNanos - nowNanos;
  }

  /**
   * Whether a client is well within its share. Otherwise its new connections wait, so that they do
   * not delay the reads of its established ones.
   */
  synchronized boolean hasTimeToSpare(String client, long nowNanos) {
    Use use = uses.get(client);
    return use == null
        || percent == 100
        || isAlone(nowNanos)
        || use.paidNanos - nowNanos <= AT_ONCE_NANOS / 2;
  }

  /** Counts what it cost to take what a client had sent. */
  synchronized void used(String client, long nanos, boolean isRequest, long nowNanos) {
    if (client.equals(latest)) {
      othersSeenNanos += nanos; // Meanwhile they could not be seen.
    }
    willCost(client, Math.min(nanos, isRequest ? REQUEST_NANOS_MAX : OTHER_NANOS_MAX), nowNanos);
  }

  /** Counts what something will cost later, outside the gateway. */
  synchronized void willCost(String client, long nanos, long nowNanos) {
    Use use = uses.computeIfAbsent(client, unused -> new Use(nowNanos));
    long owed = Math.max(0, use.paidNanos - nowNanos) + nanos * 100 / percent;
    use.paidNanos = nowNanos + (isAlone(nowNanos) ? Math.min(owed, AT_ONCE_NANOS) : owed);
  }

  private boolean isAlone(long nowNanos) {
    return !othersSeen || nowNanos - othersSeenNanos > PRESENT_NANOS;
  }
}
