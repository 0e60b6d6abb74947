package io.holdfast.raft.core;

/**
 * How long a leader's batches take to commit, in two parts. The fastest recent commit shows the
 * latency of network and disk. What commits take beyond it is spent on work and in queues.
 *
 * <p>Queues make commits vary. So if commits become much slower and yet stay alike, the latency has
 * risen, as when a far follower replaces a near one.
 */
final class CommitTime {
  /** Recent are the commits of this window and of the one before it. */
  private static final long WINDOW_NANOS = 10_000_000_000L;

  /** A commit moves the average by one part in so many. */
  private static final int SMOOTHING = 8;

  /** A smaller rise of the latency shows only when the faster commits are no longer recent. */
  private static final long STEP_NANOS_MIN = 5_000_000;

  /** So many slow commits in a row are compared with each other. */
  private static final int STEP_COMMITS = 8;

  private final long workNanosMax;

  /**
   * The end of the batch that is being timed, or 0. Batches overlap, and one at a time is timed.
   */
  private long timedIndex;

  private long timedLeftNanos;
  private long windowBeganNanos;
  private long fastestNanos = Long.MAX_VALUE;
  private long latencyNanos = Long.MAX_VALUE;
  private long workNanos;
  private int slowCommits;
  private long slowNanosMin;
  private long slowNanosMax;

  /**
   * @param workNanosMax a stalled commit counts as this much work
   */
  CommitTime(long workNanosMax) {
    this.workNanosMax = workNanosMax;
  }

  void left(long lastIndex, long nowNanos) {
    if (timedIndex == 0) {
      timedIndex = lastIndex;
      timedLeftNanos = nowNanos;
    }
  }

  void committed(long commitIndex, long nowNanos) {
    if (timedIndex == 0 || commitIndex < timedIndex) {
      return;
    }
    long nanos = nowNanos - timedLeftNanos;
    if (fastestNanos == Long.MAX_VALUE || nowNanos - windowBeganNanos > WINDOW_NANOS) {
      latencyNanos = nowNanos - windowBeganNanos > 2 * WINDOW_NANOS ? nanos : fastestNanos;
      windowBeganNanos = nowNanos;
      fastestNanos = nanos;
    }
    fastestNanos = Math.min(fastestNanos, nanos);
    latencyNanos = Math.min(latencyNanos, nanos);
    workNanos += (Math.min(nanos - latencyNanos, workNanosMax) - workNanos) / SMOOTHING;
    timedIndex = 0;
    followStep(nanos);
  }

  private void followStep(long nanos) {
    if (nanos - latencyNanos < STEP_NANOS_MIN) {
      slowCommits = 0;
      return;
    }
    slowNanosMin = slowCommits == 0 ? nanos : Math.min(slowNanosMin, nanos);
    slowNanosMax = slowCommits == 0 ? nanos : Math.max(slowNanosMax, nanos);
    slowCommits = (slowCommits + 1) % STEP_COMMITS;
    if (slowCommits == 0 && slowNanosMax - slowNanosMin < (slowNanosMin - latencyNanos) / 2) {
      latencyNanos = slowNanosMin;
      fastestNanos = slowNanosMin;
      workNanos = 0;
    }
  }

  /** The average work per commit. */
  long workNanos() {
    return workNanos;
  }

  /** The share of work in a commit, from 0 to 1. */
  double workShare() {
    return workNanos == 0 ? 0 : (double) workNanos / (workNanos + latencyNanos);
  }
}
