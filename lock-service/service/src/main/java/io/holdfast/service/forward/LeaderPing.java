package io.holdfast.service.forward;

import io.holdfast.raft.PeerId;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a follower reaches the leader that it hears. Late responses do not tell,
 * because a commit may be slow. So while they are late, the follower sends pings, which the leader
 * answers at once.
 */
final class LeaderPing {
  /** Of the timeout, one part passes before the first ping, and one between two pings. */
  private static final int PARTS = 6;

  private final long timeoutNanos;
  private @Nullable PeerId leader;
  private boolean expectsResponse;
  private long lastSentNanos;

  /** Counted instead of the time, so that a pause of this process is not taken for silence. */
  private int silentParts;

  LeaderPing(long timeoutNanos) {
    this.timeoutNanos = timeoutNanos;
  }

  /** A request was forwarded to this leader. */
  void sent(PeerId to, long nowNanos) {
    if (!expectsResponse || !to.equals(leader)) {
      leader = to;
      expectsResponse = true;
      lastSentNanos = nowNanos;
      silentParts = 0;
    }
  }

  /**
   * @param expectsMore whether other requests are still in flight
   */
  void answered(PeerId from, boolean expectsMore, long nowNanos) {
    if (from.equals(leader)) {
      expectsResponse = expectsMore;
      lastSentNanos = nowNanos;
      silentParts = 0;
    }
  }

  /** Whether to ping the current leader in this turn. */
  boolean isDue(PeerId current, long nowNanos) {
    if (!expectsResponse
        || !current.equals(leader)
        || nowNanos - lastSentNanos < timeoutNanos / PARTS) {
      return false;
    }
    lastSentNanos = nowNanos;
    silentParts = Math.min(silentParts + 1, PARTS);
    return true;
  }

  /** Whether the current leader has answered nothing for the timeout. */
  boolean isUnanswered(PeerId current) {
    return silentParts == PARTS && current.equals(leader);
  }

  /** The leader may have changed; its silence so far says nothing about the next term. */
  void reset() {
    expectsResponse = false;
    silentParts = 0;
  }
}
