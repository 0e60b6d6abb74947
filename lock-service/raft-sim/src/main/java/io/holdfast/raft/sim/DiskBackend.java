package io.holdfast.raft.sim;

import io.holdfast.raft.Entry;
import io.holdfast.raft.SnapshotDescriptor;
import io.holdfast.raft.SnapshotId;
import io.holdfast.raft.spi.LogStorage;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The disk below a {@link SimStorage}: a model, or the real storage on a volume in memory. */
public interface DiskBackend {
  /**
   * A process starts on this disk.
   *
   * @throws io.holdfast.raft.spi.StorageException if the data is damaged
   */
  LogStorage.Recovered recover();

  /** Makes batches durable; the image follows. */
  void commit(List<LogStorage.Batch> group);

  List<Entry> fetch(LogStorage.Fetch request);

  byte @Nullable [] readSnapshot(SnapshotId id, long offset, int lengthMax);

  /**
   * Stores a whole snapshot.
   *
   * @return the reason why it was rejected, or null
   */
  @Nullable String store(
      SnapshotDescriptor descriptor, byte[] bytes, @Nullable SnapshotId expected);

  /**
   * The process ends at once while these batches are not durable yet; a part of them may survive.
   */
  void crash(List<LogStorage.Batch> undecided, RandomGenerator random);

  /** The process stops cleanly. */
  void close();

  /** The durable content, for the invariants. */
  DiskImage image();

  /**
   * Replaces this disk by an empty one; only while no process uses it.
   *
   * @return the durable content of the old one
   */
  DiskImage replace();

  /**
   * Copies what is stored now, as a snapshot of a virtual machine does.
   *
   * @return an action that replaces the disk by the copy; only while no process uses it
   */
  Runnable copy();

  /** Replaces this disk by a copy of another peer's disk. False if the two are equal. */
  boolean copyFrom(DiskBackend other);

  /** Whether a second process on the directory of the one that runs is refused. */
  boolean refusesSecondProcess();

  /** Whether a file was ever damaged, or the data is another peer's, so that it may be refused. */
  boolean isDamaged();

  /**
   * The process ends while it writes a snapshot.
   *
   * @param bytes its bytes so far
   * @param whole whether that is all of it
   */
  void crashInSnapshot(
      SnapshotDescriptor.Draft draft, byte[] bytes, boolean whole, RandomGenerator random);

  /**
   * Changes a stored bit; only while no process uses the disk. Returns false if the disk is empty.
   */
  boolean flipBit(RandomGenerator random);

  /**
   * Zeroes a sector, gives it an earlier content, or cuts or deletes a file; only while no process
   * uses the disk. A model has no files.
   */
  default void damageFile(RandomGenerator random) {}

  /** Checks what a start would make of such damage, and leaves the disk as it is. */
  default void damageCopiesOfFiles(RandomGenerator random) {}

  /** Writes the first batch of an empty disk, as a tool does before the process starts. */
  default void prepare(LogStorage.Batch first) {
    LogStorage.Recovered unused = recover();
    commit(List.of(first));
    close();
  }

  /** The same with a snapshot below the log. */
  default void prepare(SnapshotDescriptor snapshot, byte[] state, LogStorage.Batch first) {
    LogStorage.Recovered unused = recover();
    String rejection = store(snapshot, state, null);
    if (rejection != null) {
      throw new IllegalStateException(rejection);
    }
    commit(List.of(first));
    close();
  }
}
