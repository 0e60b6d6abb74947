package io.holdfast.chaos.sim.cluster;

import io.holdfast.locks.LockStateMachine;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.SnapshotDescriptor;
import io.holdfast.raft.driver.SnapshotPolicy;
import io.holdfast.raft.sim.SimWorld;
import io.holdfast.raft.spi.StateMachine;
import io.holdfast.server.backup.BackupRestore;
import io.holdfast.service.backup.BackupException;
import io.holdfast.service.backup.BackupHeader;
import io.holdfast.service.backup.BackupReader;
import java.io.ByteArrayOutputStream;
import java.time.Instant;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** The state of a peer at one moment, which the production {@link BackupRestore} restores. */
public final class Backup {
  /** The wall clock at the start of a run; restored indexes and tokens begin near 2^51. */
  private static final long START_EPOCH_SECONDS = 1L << 31;

  private final SimWorld world;
  private final Ledger ledger;
  private final BackupHeader header;
  private final byte[] state;

  public Backup(SimWorld world, Ledger ledger, ServicePeer leader) {
    this(
        world,
        ledger,
        new BackupHeader("simulated", leader.node().lastApplied(), leader.core().configuration()),
        leader.machine());
  }

  public Backup(SimWorld world, Ledger ledger, BackupHeader header, LockStateMachine machine) {
    this.world = world;
    this.ledger = ledger;
    this.header = header;
    this.state = bytes(machine.beginSnapshot());
  }

  private static byte[] bytes(StateMachine.SnapshotView view) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    try (view) {
      byte @Nullable [] chunk = view.nextChunk(SnapshotPolicy.DEFAULT.chunkBytes());
      while (chunk != null) {
        all.writeBytes(chunk);
        chunk = view.nextChunk(SnapshotPolicy.DEFAULT.chunkBytes());
      }
    }
    return all.toByteArray();
  }

  /** How long a lease may outlive the cluster, as {@code snapshot inspect} prints it. */
  public long leaseMillisMax() {
    return new BackupReader.Backup(header, load(), state.length).leaseMillisMax();
  }

  public boolean isOfRestoredCluster() {
    return header.last().index() >= BackupRestore.RAISE;
  }

  /** Whether this hold had yet to confirm its start, by the log and not by the saved state. */
  public boolean isUnconfirmed(String lock, long token) {
    return ledger
        .hold(lock, token)
        .filter(it -> it.confirmedIndex > header.last().index())
        .isPresent();
  }

  /** A new copy of the state. */
  public LockStateMachine load() {
    LockStateMachine machine = new LockStateMachine();
    StateMachine.Restore loading = machine.beginRestore();
    loading.accept(state);
    loading.finish();
    return machine;
  }

  /**
   * Restores the backup on the empty disk of a stopped peer.
   *
   * @param store the identity of the new data directory
   * @return the entry after which the new log begins; empty after a violation
   */
  public Optional<EntryId> restoreTo(ServicePeer peer, long store) {
    // Real restores are seconds apart, so each virtual millisecond counts as one.
    Instant now = Instant.ofEpochSecond(START_EPOCH_SECONDS + world.now() / 1_000_000);
    try {
      BackupRestore restore =
          BackupRestore.prepare(new BackupReader.Backup(header, load(), state.length), now);
      byte[] restored = bytes(restore.beginSnapshot());
      CRC32C crc = new CRC32C();
      crc.update(restored);
      SnapshotDescriptor snapshot =
          restore
              .snapshot(peer.initialConfiguration())
              .complete(restored.length, (int) crc.getValue());
      peer.restoreBackup(snapshot, restored, restore.firstBatch(store));
      return Optional.of(snapshot.last());
    } catch (BackupException refused) {
      world.violate("restore", "the state after " + header.last() + ": " + refused.getMessage());
      return Optional.empty();
    }
  }
}
