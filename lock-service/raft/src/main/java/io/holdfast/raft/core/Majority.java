package io.holdfast.raft.core;

import io.holdfast.raft.PeerId;
import io.holdfast.raft.membership.Quorum;
import io.holdfast.raft.tracker.PeerTracker;
import java.util.SortedMap;
import java.util.function.ToLongFunction;

/** What a majority of the voters has reached, as far as the leader's trackers know. */
final class Majority {
  private final RaftState state;
  private final SortedMap<PeerId, PeerTracker> trackers;

  Majority(RaftState state, SortedMap<PeerId, PeerTracker> trackers) {
    this.state = state;
    this.trackers = trackers;
  }

  /** The greatest value that a majority has, if the leader itself has {@code own}. */
  long reached(ToLongFunction<PeerTracker> of, long own) {
    return Quorum.reachedBy(state.configuration(), peer -> valueOf(peer, of, own, 0));
  }

  /** How long ago this was last true of a majority, the leader included. */
  long ageNanos(ToLongFunction<PeerTracker> time) {
    // Counted back from now, because times may be negative and the quorum needs the smallest ages.
    ToLongFunction<PeerTracker> ago = tracker -> time.applyAsLong(tracker) - state.now();
    return -Quorum.reachedBy(
        state.configuration(), peer -> valueOf(peer, ago, 0, Long.MIN_VALUE / 2));
  }

  /**
   * What a voter adds to a majority: nothing, unless it speaks with the store that the
   * configuration names.
   */
  private long valueOf(PeerId peer, ToLongFunction<PeerTracker> of, long own, long nothing) {
    PeerTracker tracker = trackers.get(peer);
    if (tracker == null) {
      return peer.equals(state.self) ? own : nothing;
    }
    return state.configuration().names(peer, tracker.store()) ? of.applyAsLong(tracker) : nothing;
  }
}
