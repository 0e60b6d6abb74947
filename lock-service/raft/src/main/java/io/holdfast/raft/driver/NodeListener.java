package io.holdfast.raft.driver;

import io.holdfast.raft.Configuration;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.PeerId;
import io.holdfast.raft.core.Role;
import java.util.Optional;

/**
 * Hears what happens to a peer. All methods are called on the loop and may call the node back.
 *
 * @param <R> the result of a command
 */
public interface NodeListener<R> {
  /** A command was applied; called on every peer in the order of the log, after the callback. */
  void applied(EntryId id, R result);

  /** Role, term and leader changed together (the pair of term and leader is never torn). */
  void roleChanged(Role role, long term, Optional<PeerId> leader);

  /** This peer leads and has applied an entry of its own term: it may serve. */
  void leaderReady(long term, long nowNanos);

  void applicationMessage(PeerId from, byte[] payload);

  /**
   * Whether an application message is one that peers send periodically, whatever else happens. It
   * shows neither that its sender serves clients nor that Raft's messages get through.
   */
  default boolean isPeriodic(byte[] payload) {
    return false;
  }

  /** The state machine was replaced by a snapshot that ends with this entry. */
  void restored(EntryId snapshotLast);

  /**
   * The peer takes no part until it is restarted: storage failed, or something that must not be.
   */
  void degraded(String reason);

  /**
   * A change of the members was applied.
   *
   * @param newest what this peer's log says; maybe newer than what was applied
   */
  default void membersChanged(Configuration newest) {}

  /**
   * The peer takes part in no cluster yet, for this reason. Called again when the reason changes.
   */
  default void waiting(String why) {}

  /**
   * The disk was put back to an earlier state. The peer counts as one that lost its store until the
   * leader has brought it up to date.
   *
   * @param attested up to where it once held the log
   */
  default void rolledBack(long attested) {}

  /** A majority of the voters ignores this process as a copy. Its new store identity is durable. */
  default void gaveUpStore() {}

  /**
   * This peer's store is damaged, and a peer of its cluster claims to lead. See {@link
   * RaftNode#heal}.
   */
  default void leaderHeardInQuarantine(PeerId leader, long term) {}

  /**
   * The leader closed its connection, so its answers may never come. {@link #roleChanged} has
   * reported that there is no leader.
   */
  default void leaderDisconnected(PeerId leader) {}

  /** A follower takes long to catch up. Called after 2 s, then every 10 s, and at the end. */
  default void catchingUp(CatchUp progress) {}

  /** A message was refused: the peer belongs to a cluster that was founded at another time. */
  default void foreignCluster(PeerId from) {}

  /**
   * The loop was not run when it should have been (paused process, suspended machine, slow step).
   * Called before anything else of the turn that ends the gap.
   *
   * @param gapNanos the time between the starts of the two turns around the gap
   */
  default void stalled(long gapNanos) {}
}
