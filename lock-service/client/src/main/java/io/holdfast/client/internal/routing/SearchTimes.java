package io.holdfast.client.internal.routing;

import io.holdfast.client.internal.common.CoreSettings;

/**
 * The times of the {@link Search}, in nanoseconds. They only decide how soon the client tries
 * something more: none of them chooses a peer.
 */
final class SearchTimes {
  static final long NEVER = Long.MAX_VALUE;

  private static final long MILLI = 1_000_000;

  /** Short enough to reach another peer before an election with the default timeouts ends. */
  static final long PROBE_TIMEOUT_MIN = 100 * MILLI;

  /** The delay between two connection attempts that RFC 8305 recommends. */
  private static final long HEAD_START_SHORT = 250 * MILLI;

  private static final long HEAD_START_MAX = 2_500 * MILLI;

  /** The initial timeout of RFC 6298, for a client that knows little about its cluster. */
  private static final long INITIAL_TIMEOUT = 1_000 * MILLI;

  /** A peer or proxy that closes every connection after one answer must not cause a busy loop. */
  static final long RECONNECT_MIN = 10 * MILLI;

  /** A peer reports overload once a connection has waited for so long. */
  static final long WELCOME_LATE = 1_000 * MILLI;

  /** For how long a peer that has sent the client away is left although it serves. */
  static final long DRAIN = 5_000 * MILLI;

  /** Beside an open connection, a client may dial so often at once, and then once per interval. */
  static final int BUDGET_DIALS = 16;

  /** Shorter than the longest backoff, so that a long outage leaves the budget full. */
  static final long BUDGET_INTERVAL = 500 * MILLI;

  /** On all its connections, a client may probe so often at once, and then once per interval. */
  static final int BUDGET_PROBES = 8;

  static final long PROBE_INTERVAL = 125 * MILLI;

  private static final long DIAL_BACKOFF_FIRST = 40 * MILLI;
  private static final long PROBE_BACKOFF_FIRST = 16 * MILLI;
  private static final long BACKOFF_MAX = 800 * MILLI;

  /** A peer that has welcomed an attempt will report when the cluster has a leader again. */
  private static final long BACKOFF_WELCOMED_MAX = 3_200 * MILLI;

  private static final int DOUBLINGS_MAX = 8;

  /** The client hurries when a deadline is this close. It is the time that a try may take. */
  final long haste;

  /** A connection on which nothing at all has arrived for this long counts as broken. */
  final long broken;

  /** For so long after a sign of overload, the cluster counts as overloaded. */
  final long overloadLasts;

  /** A peer is behind once a request has waited for this long, even if it answers earlier ones. */
  final long behind;

  private final long probeTimeoutHurriedMax;
  private final long initialTimeout;
  private final long headStartMax;

  SearchTimes(CoreSettings settings) {
    long ttl = settings.sessionTtlMillis() * MILLI;
    haste = settings.patienceNanos(0);
    broken = settings.attemptTimeoutNanos();
    overloadLasts = settings.requestTimeoutNanos();
    probeTimeoutHurriedMax = Math.min(broken / 5, ttl / 12);
    initialTimeout =
        Math.max(HEAD_START_SHORT, Math.min(INITIAL_TIMEOUT, Math.min(ttl / 8, broken / 2)));
    behind = initialTimeout;
    headStartMax = Math.max(initialTimeout, Math.min(HEAD_START_MAX, Math.min(ttl / 4, broken)));
  }

  /** How long the peer in use may owe an answer before it is probed. */
  long probeTimeout(long latency, boolean hurried, boolean warm) {
    long least = hurried || warm ? PROBE_TIMEOUT_MIN : initialTimeout;
    return Math.min(hurried ? probeTimeoutHurriedMax : broken, Math.max(least, 2 * latency));
  }

  /** The head start of an attempt that probably leads to no peer, or to the one that has failed. */
  long shortHeadStart(boolean hurried, boolean warm) {
    return hurried || warm ? HEAD_START_SHORT : initialTimeout;
  }

  /** The head start of an attempt that may be queued at a busy peer. */
  long longHeadStart(long timeLeft) {
    return Math.min(headStartMax, Math.max(initialTimeout, timeLeft / 3));
  }

  /**
   * Until a client has been welcomed, each earlier attempt that is still open doubles a head start,
   * as far as the deadline leaves time for further dials.
   */
  long newHeadStart(long first, int earlier, long timeLeft) {
    return Math.max(first, doubled(first, earlier + 1, timeLeft - broken));
  }

  /** The pause after a dial. The first round has none, because any address may be the only one. */
  static long dialBackoff(int rounds, boolean isWelcomed) {
    long max = isWelcomed ? BACKOFF_WELCOMED_MAX : BACKOFF_MAX;
    return rounds == 0 ? 0 : doubled(DIAL_BACKOFF_FIRST, rounds, max);
  }

  static long probeBackoff(int refusals) {
    return doubled(PROBE_BACKOFF_FIRST, refusals, BACKOFF_MAX);
  }

  private static long doubled(long first, int times, long max) {
    return Math.min(max, first << Math.min(times - 1, DOUBLINGS_MAX));
  }
}
