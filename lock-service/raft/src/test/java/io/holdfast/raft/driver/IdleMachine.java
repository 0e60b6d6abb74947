package io.holdfast.raft.driver;

import io.holdfast.raft.EntryId;
import io.holdfast.raft.spi.StateMachine;
import org.jspecify.annotations.Nullable;

/** A state machine that does nothing and whose snapshots have a given size. */
final class IdleMachine implements StateMachine<Long> {
  private final int snapshotBytes;

  IdleMachine(int snapshotBytes) {
    this.snapshotBytes = snapshotBytes;
  }

  @Override
  public Long apply(EntryId id, byte[] command) {
    return id.index();
  }

  @Override
  public SnapshotView beginSnapshot() {
    return new SnapshotView() {
      private int left = snapshotBytes;

      @Override
      public byte @Nullable [] nextChunk(int bytesMax) {
        int length = Math.min(left, bytesMax);
        left -= length;
        return length == 0 ? null : new byte[length];
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public Restore beginRestore() {
    return new Restore() {
      @Override
      public void accept(byte[] chunk) {}

      @Override
      public void finish() {}
    };
  }
}
