package io.holdfast.raft.driver;

import io.holdfast.raft.EntryId;
import io.holdfast.raft.core.BootstrapMode;
import io.holdfast.raft.spi.StateMachine;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * When an empty peer bootstraps a cluster, and with which state.
 *
 * @param initialSnapshot called on the loop at the moment of a bootstrap, unless that begins with
 *     an empty log
 * @param refusal why this peer refuses a request to bootstrap
 */
public record BootstrapPolicy(
    BootstrapMode mode, Supplier<InitialSnapshot> initialSnapshot, Optional<String> refusal) {
  /** For a node that never gets {@link RaftNode#initialize}. */
  public static final BootstrapPolicy EMPTY_LOG =
      new BootstrapPolicy(
          BootstrapMode.FROM_EMPTY_LOG,
          () -> {
            throw new IllegalStateException("the bootstrap policy has no initial snapshot");
          },
          Optional.empty());

  /**
   * The first state of a cluster.
   *
   * @param last the log begins after this position, whose term is 1
   * @param view small enough to be written in one turn
   */
  public record InitialSnapshot(EntryId last, StateMachine.SnapshotView view) {}
}
