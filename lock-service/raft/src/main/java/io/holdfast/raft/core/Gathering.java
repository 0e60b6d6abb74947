package io.holdfast.raft.core;

/**
 * Decides when a leader's new entries leave, for its followers and for its own disk. A batch costs
 * every peer a message and a forced write, however small it is. If entries left at once, a fraction
 * of the possible load would keep all processors and disks busy (thesis §10.2.2).
 *
 * <p>So a busy leader expects as many entries for the next batch as were under way when the last
 * one was committed: answered clients tend to ask once more. Waiting for them saves work, but no
 * latency, so it waits long only if commits consist mostly of work. Across a network they do not,
 * and overlapping batches are faster. To the protocol, a wait is no different from a slow network
 * and a slow disk.
 */
final class Gathering {
  /** With fewer entries under way nothing waits: a lone client, or a lock that is handed on. */
  private static final int BUSY_ENTRIES_MIN = 4;

  /** So many entries are worth a batch, also while the last one is under way. */
  private static final int ENTRIES_MAX = 64;

  /** If commits are all work, the leader waits for this multiple of that work. */
  private static final int WORK_TIMES_MAX = 12;

  /** A few clients gain little from a batch, whatever delays their commits. */
  private static final long NANOS_PER_ENTRY_MAX = 300_000;

  /** No commit waits for a spare follower, so its entries may wait this many times as long. */
  private static final int SPARE_TIMES = 5;

  private final long nanosMax;
  private final CommitTime commitTime;

  private long beforeBatchIndex;
  private long batchLastIndex;
  private long batchLeftNanos;
  private boolean batchCommitted = true;

  /** How long the last batch took to commit, or 0 if a turn found it still in flight. */
  private long batchCommitNanos;

  private long knownCommitIndex;

  /** The last commit, or the end of the leader's own wait after it. */
  private long progressNanos;

  private long expectedEntries;
  private boolean waiting;

  /**
   * @param nanosMax how long an entry waits at most; 0 lets all leave at once
   * @param lastIndex where the log ends before the leader's first entry
   */
  Gathering(long nanosMax, long lastIndex) {
    this.nanosMax = nanosMax;
    this.commitTime = new CommitTime(nanosMax);
    this.batchLastIndex = lastIndex;
  }

  /** Ends a turn. Unless this {@link #isWaiting} afterwards, the caller lets all entries leave. */
  void decide(long lastIndex, long commitIndex, long nowNanos) {
    commitTime.committed(commitIndex, nowNanos);
    if (commitIndex > knownCommitIndex || (waiting && batchCommitted)) {
      knownCommitIndex = commitIndex;
      progressNanos = nowNanos;
    }
    if (!batchCommitted) {
      expectedEntries = Math.min(lastIndex - beforeBatchIndex, ENTRIES_MAX);
      batchCommitted = commitIndex >= batchLastIndex;
      batchCommitNanos = batchCommitted ? nowNanos - batchLeftNanos : 0;
    }
    long gathered = lastIndex - batchLastIndex;
    boolean expectsMore = expectedEntries >= BUSY_ENTRIES_MIN && gathered < expectedEntries;
    waiting = gathered > 0 && expectsMore && nowNanos - deadlineNanos() < 0;
    if (gathered > 0 && !waiting) {
      beforeBatchIndex = batchLastIndex;
      batchLastIndex = lastIndex;
      batchLeftNanos = nowNanos;
      batchCommitted = false;
      commitTime.left(lastIndex, nowNanos);
    }
  }

  /**
   * When a follower that the majority did without must get its next batch. That is at once when
   * commits pause, because the leader is idle or because one of the majority stalls.
   *
   * @param sentNanos when it got the last batch
   */
  long spareDeadlineNanos(long sentNanos) {
    long pausedNanos = progressNanos + nanosMax;
    long fullNanos = sentNanos + SPARE_TIMES * nanosMax;
    return pausedNanos - fullNanos < 0 ? pausedNanos : fullNanos;
  }

  /** Whether new entries wait for more. */
  boolean isWaiting() {
    return waiting;
  }

  /**
   * When the entries that wait must leave. The wait counts from the last batch's departure, and
   * starts over at its commit, because its clients cannot ask again before they are answered.
   */
  long deadlineNanos() {
    long byWork = (long) (WORK_TIMES_MAX * commitTime.workNanos() * commitTime.workShare());
    long waitNanos = Math.min(byWork, NANOS_PER_ENTRY_MAX * expectedEntries);
    return batchLeftNanos + Math.min(nanosMax, batchCommitNanos + waitNanos);
  }
}
