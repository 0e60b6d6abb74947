package io.holdfast.raft.driver;

import io.holdfast.raft.Entry;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.SnapshotDescriptor;
import io.holdfast.raft.core.RaftCore;
import io.holdfast.raft.membership.ConfigurationHistory;
import io.holdfast.raft.spi.LogStorage;
import io.holdfast.raft.spi.StateMachine;
import org.jspecify.annotations.Nullable;

/**
 * Takes snapshots of this peer's state machine, one small piece a turn, so that applying and
 * heartbeats go on.
 */
final class SnapshotTaker {
  /** Chunks handed to storage and not yet written; more wait in the view. */
  private static final int BACKLOG_CHUNKS_MAX = 8;

  /** Encoded in one turn at most: about a millisecond of work. */
  private static final int PIECE_BYTES_MAX = 64 << 10;

  /** In so many parts of the time between two snapshots the members take theirs. */
  private static final int SHIFTS = 8;

  /** A log may grow by this much during a transfer, even if the policy allows less. */
  private static final long SMALL_LOG_BYTES = 16L << 20;

  private final RaftCore core;
  private final LogStorage storage;
  private final StateMachine<?> machine;
  private final SnapshotPolicy policy;
  private long entriesSince;
  private long bytesSince;

  /** The index of the first entry that counts in {@link #bytesSince}. */
  private long firstCountedIndex;

  /** Of the entries before the snapshot under way. */
  private long retainedMax;

  /** Up to where the log must be compacted, whatever the policy says; 0 if it need not be. */
  private long compactUpTo;

  private SnapshotDescriptor.@Nullable Draft draft;
  private StateMachine.@Nullable SnapshotView view;
  private LogStorage.@Nullable SnapshotWriter writer;

  SnapshotTaker(RaftCore core, LogStorage storage, StateMachine<?> machine, SnapshotPolicy policy) {
    this.core = core;
    this.storage = storage;
    this.machine = machine;
    this.policy = policy;
    // The members apply the same entries at the same time, but a majority must always be quick.
    this.entriesSince = core.self().value() % SHIFTS * (policy.entriesBetween() / SHIFTS);
  }

  void applied(Entry entry) {
    if (bytesSince == 0) {
      firstCountedIndex = entry.index();
    }
    entriesSince++;
    bytesSince += entry.payload().length;
  }

  /** Begins a snapshot when one is due, and moves the one under way on. */
  void pump() {
    if (draft == null
        && !isReplaced()
        && knowsItsConfiguration()
        && (isCompactionDue() || (isDue() && !mayWait()))) {
      begin();
    }
    LogStorage.SnapshotWriter current = writer;
    if (view != null
        && current != null
        && current.backlogBytes() < (long) BACKLOG_CHUNKS_MAX * policy.chunkBytes()) {
      byte[] chunk = view.nextChunk(Math.min(PIECE_BYTES_MAX, policy.chunkBytes()));
      if (chunk == null) {
        view.close();
        view = null;
        current.finish(null);
      } else if (chunk.length > 0) {
        current.write(chunk);
      }
    }
  }

  private boolean isDue() {
    return entriesSince >= policy.entriesBetween() || bytesSince >= policy.bytesBetween();
  }

  /**
   * A snapshot waits for followers that are catching up, because it would discard what they are
   * being sent. But the log must stay small enough for a restart, which reads it into memory.
   */
  private boolean mayWait() {
    long transferBytes = core.snapshot().map(last -> last.id().sizeBytes()).orElse(0L);
    return core.catchUpIndex().isPresent()
        && bytesSince < Math.max(policy.bytesBetween(), Math.min(transferBytes, SMALL_LOG_BYTES));
  }

  void compactUpTo(long index) {
    compactUpTo = index;
  }

  /** The log may have been truncated since the request. */
  private boolean isCompactionDue() {
    return compactUpTo != 0
        && core.appliedIndex() >= Math.max(1, Math.min(compactUpTo, core.lastEntry().index()));
  }

  /** Whether a snapshot of another peer replaced the log and the state does not hold it yet. */
  private boolean isReplaced() {
    return core.termAt(core.appliedIndex()) < 0;
  }

  /**
   * A new peer takes no snapshot before its log brought a configuration: its configuration file
   * must not pass for the cluster's members.
   */
  private boolean knowsItsConfiguration() {
    ConfigurationHistory.Placed placed = core.configurationAt(core.appliedIndex());
    return !placed.entry().equals(EntryId.NONE)
        || placed.configuration().members().containsKey(core.self());
  }

  private void begin() {
    long index = core.appliedIndex();
    // A restart reads the whole log into memory, so fewer of its entries stay if they are large.
    boolean areLarge = bytesSince >= policy.bytesBetween();
    retainedMax = areLarge ? index - firstCountedIndex + 1 : Long.MAX_VALUE;
    if (isCompactionDue()) {
      compactUpTo = 0;
      retainedMax = 0;
    }
    entriesSince = 0;
    bytesSince = 0;
    ConfigurationHistory.Placed configuration = core.configurationAt(index);
    draft =
        new SnapshotDescriptor.Draft(
            new EntryId(core.termAt(index), index),
            configuration.configuration(),
            configuration.entry());
    view = machine.beginSnapshot();
    writer = storage.writeSnapshot(draft);
  }

  /** Whether pieces wait for storage to catch up. */
  boolean isUnderWay() {
    return view != null;
  }

  /**
   * @return whether this was the snapshot taken here
   */
  boolean saved(SnapshotDescriptor snapshot) {
    boolean finished = draft != null && view == null;
    if (!finished
        || !snapshot.equals(draft.complete(snapshot.id().sizeBytes(), snapshot.id().crc32c()))) {
      return false; // a leader's snapshot may end at the same entry as this peer's unfinished one
    }
    draft = null;
    writer = null;
    core.snapshotTaken(snapshot, retainedMax);
    return true;
  }

  /** Storage could not keep a snapshot. The next one comes no earlier than after a good one. */
  void rejected(SnapshotDescriptor.Draft rejected) {
    if (rejected.equals(draft)) {
      abort();
      writer = null;
      draft = null;
    }
  }

  /** The state machine is being replaced, so the snapshot under way is useless. */
  void restored() {
    entriesSince = 0;
    bytesSince = 0;
    abort();
  }

  void abort() {
    if (view != null) {
      view.close();
      view = null;
      if (writer != null) {
        writer.abort();
      }
      writer = null;
      draft = null;
    }
  }
}
