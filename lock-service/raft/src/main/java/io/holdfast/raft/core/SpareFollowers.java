package io.holdfast.raft.core;

import io.holdfast.raft.PeerId;
import io.holdfast.raft.tracker.PeerTracker;
import java.util.Map;

/**
 * Decides which followers get their entries late, and until when. A voter that the last commit did
 * without is <em>spare</em>: fewer and larger batches save its work and delay no commit. If one of
 * the majority stalls, the spare follower answers first and is no longer spare.
 */
final class SpareFollowers {
  private final RaftState state;
  private final Gathering gathering;
  private final Map<PeerId, PeerTracker> trackers;

  SpareFollowers(RaftState state, Gathering gathering, Map<PeerId, PeerTracker> trackers) {
    this.state = state;
    this.gathering = gathering;
    this.trackers = trackers;
  }

  /**
   * The commit index rose.
   *
   * @param needsAll whether the leader may have to choose a successor
   */
  void committed(boolean needsAll) {
    for (PeerTracker tracker : trackers.values()) {
      tracker.spare(!needsAll && isDispensable(tracker));
    }
  }

  /** A voter whose clients asked something lately is needed for their grants. */
  private boolean isDispensable(PeerTracker tracker) {
    return tracker.matchIndex() < state.commitIndex()
        && state.configuration().isVoter(tracker.peer())
        && state.now() - tracker.askedNanos() > state.timing.electionTimeoutMinNanos();
  }

  /** The peer passed on a request of a client. */
  void servesClients(PeerId peer) {
    PeerTracker tracker = trackers.get(peer);
    if (tracker != null) {
      tracker.asked(state.now());
    }
  }

  /** No follower is spare until the next commit. */
  void needAll() {
    for (PeerTracker tracker : trackers.values()) {
      tracker.spare(false);
    }
  }

  /** Whether new entries wait for more before they go to this peer. */
  boolean gathersFor(PeerTracker tracker) {
    return tracker.isSpare()
        && tracker.maySendEntries()
        && tracker.nextIndex() <= state.log().lastIndex();
  }

  /** Whether the peer gets its new entries now. */
  boolean isDue(PeerTracker tracker) {
    return !gathersFor(tracker) || state.now() - dueNanos(tracker) >= 0;
  }

  /** When entries must leave for a spare follower, or {@code latestNanos} if that is earlier. */
  long deadlineNanos(long latestNanos) {
    long next = latestNanos;
    for (PeerTracker tracker : trackers.values()) {
      if (gathersFor(tracker) && dueNanos(tracker) - next < 0) {
        next = dueNanos(tracker);
      }
    }
    return next;
  }

  private long dueNanos(PeerTracker tracker) {
    return gathering.spareDeadlineNanos(tracker.sentAllNanos());
  }
}
