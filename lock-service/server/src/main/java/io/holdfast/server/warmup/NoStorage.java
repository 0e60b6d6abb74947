package io.holdfast.server.warmup;

import io.holdfast.raft.EntryId;
import io.holdfast.raft.HardState;
import io.holdfast.raft.SnapshotDescriptor;
import io.holdfast.raft.SnapshotId;
import io.holdfast.raft.spi.LogStorage;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Confirms every batch and keeps nothing. It suits a log that is too short for a snapshot. */
final class NoStorage implements LogStorage {
  private @Nullable Listener listener;

  @Override
  public Recovered recover() {
    return new Recovered(HardState.INITIAL, EntryId.NONE, List.of(), Optional.empty());
  }

  @Override
  public void start(Listener started) {
    listener = started;
  }

  @Override
  public void persist(Batch batch) {
    Objects.requireNonNull(listener).durable(batch.number());
  }

  @Override
  public void fetch(Fetch request) {
    throw keepsNothing();
  }

  @Override
  public SnapshotWriter writeSnapshot(SnapshotDescriptor.Draft draft) {
    throw keepsNothing();
  }

  @Override
  public void readSnapshot(SnapshotId id, long offset, int lengthMax) {
    throw keepsNothing();
  }

  @Override
  public void close() {}

  private static UnsupportedOperationException keepsNothing() {
    return new UnsupportedOperationException("the warm-up stores nothing");
  }
}
