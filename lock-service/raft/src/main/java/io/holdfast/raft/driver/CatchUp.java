package io.holdfast.raft.driver;

import io.holdfast.raft.PeerId;

/**
 * How far a follower is behind its leader.
 *
 * @param elapsedNanos since it began to catch up
 * @param snapshotBytesLeft 0 unless it is being sent a snapshot
 * @param entriesLeft committed entries that it has not acknowledged
 * @param done whether it has caught up; no report follows
 */
public record CatchUp(
    PeerId peer, long elapsedNanos, long snapshotBytesLeft, long entriesLeft, boolean done) {}
