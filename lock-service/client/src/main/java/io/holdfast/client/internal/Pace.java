package io.holdfast.client.internal;

import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * When the {@link Search} asks and opens lines. These times only decide how soon the client tries
 * something more: none of them ends a line or chooses a peer.
 */
final class Pace {
  /** Short enough to reach another peer before an election with the default timeouts ends. */
  private static final long PATIENCE_NANOS = 100_000_000L;

  /** The delay between two connection attempts that RFC 8305 recommends. */
  private static final long SHORT_NANOS = 250_000_000L;

  private static final long MEDIUM_NANOS_MIN = 200_000_000L;
  private static final long MEDIUM_NANOS_MAX = 2_000_000_000L;
  private static final int DOUBLINGS_MAX = 8;

  /** A peer or proxy that closes every line after one answer must not cause a busy loop. */
  private static final long AFTER_WELCOME_NANOS = 10_000_000L;

  private static final long BACKOFF_FIRST_NANOS = 50_000_000L;
  private static final long BACKOFF_MAX_NANOS = 1_000_000_000L;

  /** A peer that answers will also tell when the cluster has a leader again. */
  private static final long BACKOFF_IN_TOUCH_MAX_NANOS = 4_000_000_000L;

  private final Endpoints endpoints;
  private final boolean usesTls;
  private final long ttlNanos;
  private final long patienceNanosMax;

  /** Short, medium and long. */
  private final long[] headStartsNanos;

  private final long headStartNanosMax;

  /** How long the last handshake took. */
  private long handshakeNanos;

  /** The address of a line in use that broke; null if a peer has served since. */
  private @Nullable String lostAddress;

  private long lostNanos;

  private int failures;

  Pace(CoreSettings settings, Endpoints endpoints, boolean usesTls) {
    this.endpoints = endpoints;
    this.usesTls = usesTls;
    this.ttlNanos = settings.sessionTtlMillis() * 1_000_000;
    this.patienceNanosMax = Math.min(settings.attemptTimeoutNanos() / 5, ttlNanos / 12);
    long medium =
        Math.min(
            Math.max(MEDIUM_NANOS_MIN, ttlNanos / 8),
            Math.min(settings.attemptTimeoutNanos() / 2, MEDIUM_NANOS_MAX));
    long longest = Math.max(medium, Math.min(ttlNanos, settings.requestTimeoutNanos()) / 3);
    this.headStartsNanos = new long[] {Math.min(SHORT_NANOS, medium), medium, longest};
    this.headStartNanosMax = settings.handshakeTimeoutNanos() / 3;
  }

  /** How long the line in use may owe an answer before it is probed. */
  long patienceNanos(Line line) {
    return Math.min(patienceNanosMax, Math.max(PATIENCE_NANOS, 2 * line.dues.usualSilenceNanos()));
  }

  /** How long after that the search begins. */
  long graceNanos(Line line) {
    return (long) (patienceNanos(line) * (0.75 + line.jitter));
  }

  void welcomed(Line line, long nowNanos) {
    handshakeNanos = nowNanos - line.openedNanos;
  }

  /** How long to put off a move to the leader, which is never urgent. */
  long beforeFollowingNanos(Line line) {
    return (long) (handshakeNanos * line.jitter);
  }

  /**
   * How long a line that may yet serve has to itself. That is short if it probably leads to the
   * peer that has failed, or to none. Otherwise it is a step longer once the line is established,
   * and a step longer if it waits for the TLS handshake of a running peer. It doubles with every
   * second attempt that is open, and the short one with every fourth.
   */
  long headStartNanos(Line line, @Nullable Line used, List<Line> attempts, long nowNanos) {
    boolean isDoubtful =
        leadsToSamePeer(line, used, nowNanos)
            || (!line.wasWelcomed() && endpoints.isUnproven(line.address));
    boolean mayQueue = usesTls && leadsToRunningPeer(line, used, nowNanos);
    int step = isDoubtful ? 0 : (line.isEstablished() ? 1 : 0) + (mayQueue ? 1 : 0);
    long beside =
        mayCostAPeer(line)
            ? attempts.stream().filter(it -> it != line && mayCostAPeer(it)).count()
            : 0;
    long doubled = headStartsNanos[step] << Math.min(beside / (step == 0 ? 4 : 2), DOUBLINGS_MAX);
    return (long) (Math.min(doubled, headStartNanosMax) * line.jitter);
  }

  /** Behind a load balancer, the members' own addresses often drop packets. */
  private boolean mayCostAPeer(Line line) {
    return line.isEstablished() || endpoints.isConfigured(line.address);
  }

  /**
   * If one peer has failed, the other members run, but are busy with the handshakes of its clients.
   * If it sends its clients away and still answers, it runs too.
   */
  private boolean leadsToRunningPeer(Line line, @Nullable Line used, long nowNanos) {
    if (used != null && used != line) {
      return (used.leaving && !isSilent(used, nowNanos))
          || endpoints.areOfTwoMembers(line.address, used.address);
    }
    return lostAddress != null
        && nowNanos - lostNanos < ttlNanos
        && endpoints.areOfTwoMembers(line.address, lostAddress);
  }

  private boolean leadsToSamePeer(Line line, @Nullable Line used, long nowNanos) {
    if (used == null || used == line) {
      return false;
    }
    return line.wasWelcomed()
        ? line.peer().equals(used.peer())
        : line.address.equals(used.address) && isSilent(used, nowNanos);
  }

  private boolean isSilent(Line used, long nowNanos) {
    return used.dues.silentNanos(nowNanos) >= patienceNanos(used);
  }

  /**
   * An attempt has brought nothing. Returns the pause before the next, counted from its start.
   * There is none in the first round over all addresses, because each may be the only one that is
   * up.
   *
   * @param inTouch whether another attempt has reached a peer
   */
  long failed(Line line, boolean inTouch, RandomGenerator random) {
    int rounds = ++failures / endpoints.size();
    if (rounds == 0) {
      return line.wasWelcomed() ? AFTER_WELCOME_NANOS : 0;
    }
    long max = inTouch ? BACKOFF_IN_TOUCH_MAX_NANOS : BACKOFF_MAX_NANOS;
    return Backoff.nanos(rounds, BACKOFF_FIRST_NANOS, max, random);
  }

  /** The line in use has broken. Returns the pause before the next, counted from its start. */
  long lost(Line line, long nowNanos, RandomGenerator random) {
    lostAddress = line.address;
    lostNanos = nowNanos;
    if (line.hasServed || nowNanos - line.openedNanos >= BACKOFF_MAX_NANOS) {
      failures = 0;
      return AFTER_WELCOME_NANOS;
    }
    return failed(line, false, random);
  }

  void succeeded() {
    failures = 0;
    lostAddress = null;
  }
}
