package io.holdfast.raft.core;

/**
 * How long a leader's batches take to commit, in two parts. The fastest recent commit shows the
 * latency of network and disk. What commits take beyond it is spent on work and in queues.
 */
final class CommitTime {
  /** Recent are the commits of this window and of the one before it. */
  private static final long WINDOW_NANOS = 10_000_000_000L;

  /** A commit moves the average by one part in so many. */
  private static final int SMOOTHING = 8;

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
