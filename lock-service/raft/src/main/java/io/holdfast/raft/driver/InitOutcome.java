package io.holdfast.raft.driver;

/** The result of {@link RaftNode#initialize}. */
public sealed interface InitOutcome {
  /**
   * The cluster's first state is durable on this peer, and an election follows.
   *
   * @param index the log begins after this index
   */
  record Initialized(long index) implements InitOutcome {}

  /** A cluster or a restored backup exists. Nothing was changed. */
  record Refused(String reason) implements InitOutcome {}

  /** Nothing was changed, and a retry may succeed. */
  record Unavailable(String reason) implements InitOutcome {}

  /** The peer stopped while it wrote the first state, which may be durable. */
  record Unknown(String reason) implements InitOutcome {}
}
