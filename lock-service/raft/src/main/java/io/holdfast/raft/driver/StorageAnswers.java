package io.holdfast.raft.driver;

import io.holdfast.raft.Entry;
import io.holdfast.raft.SnapshotDescriptor;
import io.holdfast.raft.SnapshotId;
import io.holdfast.raft.spi.LogStorage;
import io.holdfast.raft.spi.StorageException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Passes the answers of storage, which come on any thread, to the loop.
 *
 * @param restored called on the loop when a snapshot was put into the state machine
 * @param broken called on the loop when storage failed
 */
record StorageAnswers<R>(
    Mailbox mailbox,
    NodeParts<R> parts,
    Consumer<SnapshotDescriptor> restored,
    Consumer<RuntimeException> broken)
    implements LogStorage.Listener {
  @Override
  public void durable(long batchNumber) {
    mailbox.durable(batchNumber);
  }

  @Override
  public void fetched(long ticket, List<Entry> entries) {
    mailbox.storageAnswered(() -> parts.core().fetched(ticket, entries));
  }

  @Override
  public void snapshotSaved(SnapshotDescriptor snapshot) {
    mailbox.storageAnswered(
        () -> {
          if (!parts.initializer().saved(snapshot) && !parts.taker().saved(snapshot)) {
            parts.receiver().saved(snapshot);
          }
        });
  }

  @Override
  public void snapshotRejected(SnapshotDescriptor.Draft draft, String reason) {
    mailbox.storageAnswered(
        () -> {
          // Both may be writing a snapshot that ends at this entry; then both begin again.
          parts.taker().rejected(draft);
          parts.receiver().rejected(draft);
          parts.initializer().rejected(draft, reason);
        });
  }

  @Override
  public void snapshotRead(SnapshotId id, long offset, byte @Nullable [] bytes) {
    mailbox.storageAnswered(
        () -> {
          parts.sender().read(id, offset, bytes);
          parts.restorer().read(id, offset, bytes).ifPresent(restored);
        });
  }

  @Override
  public void failed(StorageException failure) {
    mailbox.storageAnswered(() -> broken.accept(failure));
  }
}
