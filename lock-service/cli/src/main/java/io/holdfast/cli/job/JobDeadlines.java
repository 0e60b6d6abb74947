package io.holdfast.cli.job;

import io.holdfast.api.Limits;
import io.holdfast.cli.text.Durations;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * When a job must be ended, so that <b>it is dead before its lock can move</b>. Its session lasts
 * for {@code --ttl} and a grace, and each acknowledged keep-alive moves both deadlines. With the
 * defaults, counted from the last one:
 *
 * <pre>
 *  3.3 s  the next keep-alive is due
 *  9.5 s  SIGTERM
 * 19.5 s  SIGKILL, when the lease turns invalid
 * 20.5 s  the service may grant the lock
 * </pre>
 *
 * <p>Any thread.
 */
final class JobDeadlines {
  /** A lease is valid for all but one of this many parts of its session's TTL. */
  private static final int PARTS_PER_TTL = 20;

  /** The least time for finding and killing the processes. */
  private static final Duration KILL_TIME_MIN = Duration.ofMillis(500);

  private static final long TICK_MILLIS_MIN = 100;
  private static final long TICK_MILLIS_MAX = 1000;

  /** While this process runs, the guard leaves it this part of the TTL to send SIGTERM itself. */
  private static final int LAST_WORD_PARTS_PER_TTL = 4;

  private final Duration ttl;
  private final Duration grace;
  private final Supplier<Duration> remaining;

  /** The latest known end of the lease, by {@link System#nanoTime}. Guarded by this. */
  private long sigkillNanos = System.nanoTime();

  /**
   * @param sessionTtl as the service has granted it
   * @param sessionGrace the part of it that is a grace
   * @param remaining for how long the lock is certainly held without a further keep-alive
   */
  JobDeadlines(Duration sessionTtl, Duration sessionGrace, Supplier<Duration> remaining) {
    this.ttl = sessionTtl.minus(sessionGrace);
    this.grace = sessionGrace.minus(sessionGrace.dividedBy(PARTS_PER_TTL));
    this.remaining = remaining;
  }

  /** By how much a session must outlast {@code --ttl} for a job with this {@code --grace}. */
  static Duration sessionGrace(Duration grace) {
    long millis = Math.min(Job.finite(grace).toMillis(), Limits.TTL_MILLIS_MAX);
    long margin = Math.max(millis / (PARTS_PER_TTL - 1), KILL_TIME_MIN.toMillis());
    return Duration.ofMillis(Math.min(millis + margin, Limits.TTL_MILLIS_MAX));
  }

  /** Negative once it has passed. */
  Duration untilSigterm() {
    return untilSigkill().minus(grace);
  }

  /**
   * Negative once it has passed. A lease also has no time left after a jump of the wall clock,
   * until the next keep-alive, so that does not move the deadline.
   */
  synchronized Duration untilSigkill() {
    long nowNanos = System.nanoTime();
    Duration left = remaining.get();
    if (!left.isZero()) {
      sigkillNanos = nowNanos + left.toNanos();
    }
    return Duration.ofNanos(sigkillNanos - nowNanos);
  }

  /** For how long the guard waits for another word of this process before it acts alone. */
  Duration silence() {
    Duration untilSigterm = untilSigterm().minus(tick()); // Its clock may be late by that.
    Duration lastWord = Durations.shorter(ttl.dividedBy(LAST_WORD_PARTS_PER_TTL), untilSigkill());
    return untilSigterm.compareTo(lastWord) > 0 ? untilSigterm : lastWord;
  }

  /** How often the deadlines must be read. */
  Duration tick() {
    long millis = ttl.toMillis() / PARTS_PER_TTL;
    return Duration.ofMillis(Math.max(TICK_MILLIS_MIN, Math.min(TICK_MILLIS_MAX, millis)));
  }
}
