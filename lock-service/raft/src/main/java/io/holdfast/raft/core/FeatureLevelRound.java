package io.holdfast.raft.core;

import io.holdfast.raft.Member;
import io.holdfast.raft.tracker.PeerTracker;
import java.util.Collection;

/**
 * Finds the highest feature level that every member knows. An earlier answer proves nothing: that
 * member may have been stopped for a rollback before the last one was upgraded. So all must answer
 * a round that began when all had announced the level.
 */
final class FeatureLevelRound {
  private final RaftState state;
  private final ReadIndexTracker reads;
  private final Collection<PeerTracker> trackers;

  /** The feature level that every member had announced before {@link #announcedRound} began. */
  private int announcedLevel;

  private long announcedRound;

  /**
   * @param trackers a view that follows the leader's trackers
   */
  FeatureLevelRound(RaftState state, ReadIndexTracker reads, Collection<PeerTracker> trackers) {
    this.state = state;
    this.reads = reads;
    this.trackers = trackers;
  }

  /** The term begins, and every member has a tracker. */
  void start() {
    announcedLevel = Math.max(state.foundersLevel, lowestLevel());
    announcedRound = reads.round();
  }

  /** A peer's answer named this level. */
  void announced(PeerTracker tracker, int level) {
    tracker.featureLevel(level);
    announcedLevel = Math.min(announcedLevel, level);
  }

  /** Begins a round if all have announced a higher level. The next heartbeat carries it. */
  void beginIfHigher() {
    int level = lowestLevel();
    if (level > announcedLevel) {
      announcedLevel = level;
      announcedRound = reads.beginEmptyRound();
    }
  }

  /** The level that all have confirmed; 0 while an answer to the round is missing. */
  int confirmedLevel() {
    for (PeerTracker tracker : trackers) {
      if (hasRun(tracker) && tracker.ackedRound() < announcedRound) {
        return 0;
      }
    }
    return announcedLevel;
  }

  private int lowestLevel() {
    int common = state.featureLevel;
    for (PeerTracker tracker : trackers) {
      if (hasRun(tracker)) {
        common = Math.min(common, tracker.featureLevel());
      }
    }
    return common;
  }

  /** A founder that the cluster began without holds nothing, and may never run. */
  private boolean hasRun(PeerTracker tracker) {
    return tracker.store() != Member.UNKNOWN_STORE
        || !state.configuration().isVoter(tracker.peer());
  }
}
