/**
 * Majorities of plain and joint configurations, and the configurations a log brought.
 *
 * <p>A cluster without an identity gets one by a log entry, which counts only once committed. The
 * leader then appends it again, so that a restarted peer can tell that it is final.
 *
 * <p>A peer with a restored backup bootstraps like an empty one, and peers configured to join
 * accept it. It ignores leaders and candidates whose log ends before the backup, because their
 * cluster did not start from it.
 *
 * <p>A peer that lost its store, or was down while the cluster grew, may not know a leader's or
 * candidate's address. A member that has not heard from another for two heartbeats therefore sends
 * it its own address. This confers no vote: only the log defines membership. A peer that missed a
 * move prefers this address to the stored one if the sender is its leader or has campaigned with a
 * more up-to-date log.
 */
@NullMarked
package io.holdfast.raft.membership;

import org.jspecify.annotations.NullMarked;
