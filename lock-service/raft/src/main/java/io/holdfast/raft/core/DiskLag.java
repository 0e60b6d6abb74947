package io.holdfast.raft.core;

/**
 * Decides whether a leader's disk is worse than those of its followers. An election takes several
 * fsyncs in a row, during which no session is renewed, so it must gain something.
 *
 * <p>Among equally slow disks, the leader's is often the last to finish a write, and by far if
 * their fsyncs vary. So a lag counts only beyond a multiple of the recent waits that the leader
 * shared with its followers, in which they were not ahead of it. While they are healthy, those
 * waits are too short to matter.
 */
final class DiskLag {
  private static final int SHARED_WAIT_TIMES = 3;

  /** Keep-alives wait for the lag, so no more than this many election timeouts are tolerated. */
  private static final int TOLERATED_TIMEOUTS_MAX = 5;

  /** Each heartbeat lowers the tolerance by one part in so many. By default it lasts 20 s. */
  private static final int DECAY = 256;

  private final RaftState state;
  private long durableIndex;

  /** When {@link #durableIndex} last rose or covered the whole log, or followers were absent. */
  private long sharedSinceNanos;

  /** When {@link #durableIndex} last rose, or the followers were not ahead of it. */
  private long keptUpNanos;

  private long toleratedNanos;
  private boolean hangs;

  DiskLag(RaftState state) {
    this.state = state;
    sharedSinceNanos = state.now();
    keptUpNanos = state.now();
  }

  /**
   * Called once per heartbeat.
   *
   * @param followersRespond whether a majority without the leader does; a wait for an absent peer
   *     says nothing about its disk
   * @param followersAreAhead whether a majority without the leader could commit more than it has
   */
  void observe(boolean followersRespond, boolean followersAreAhead) {
    long now = state.now();
    long timeout = state.timing.electionTimeoutMaxNanos();
    long durable = state.persist().durableIndex();
    if (durable != durableIndex || durable == state.log().lastIndex()) {
      durableIndex = durable;
      sharedSinceNanos = now;
      keptUpNanos = now;
    }
    if (!followersRespond) {
      sharedSinceNanos = now;
    }
    toleratedNanos -= toleratedNanos / DECAY;
    if (!followersAreAhead) {
      keptUpNanos = now;
      long sharedNanos = Math.min(now - sharedSinceNanos, state.persist().oldestAgeNanos(now));
      toleratedNanos =
          Math.max(
              toleratedNanos,
              Math.min(SHARED_WAIT_TIMES * sharedNanos, TOLERATED_TIMEOUTS_MAX * timeout));
    }
    hangs = now - keptUpNanos >= Math.max(timeout, toleratedNanos);
  }

  /** Whether the disk has finished nothing for an election timeout, with the followers ahead. */
  boolean hangs() {
    return hangs;
  }

  /** Whether committed entries wait for a write that has already taken over a heartbeat. */
  boolean isSlow() {
    return state.commitIndex() > state.persist().durableIndex()
        && state.persist().oldestAgeNanos(state.now())
            > Math.max(state.timing.heartbeatNanos(), toleratedNanos);
  }
}
