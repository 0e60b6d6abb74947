package io.holdfast.server.storage;

import io.holdfast.raft.SnapshotDescriptor;
import io.holdfast.raft.spi.LogStorage.Recovered;
import io.holdfast.raft.spi.StorageException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedSet;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The data directory of a stopped peer, whichever peer that is. Needs only read access. */
public final class StoppedStore implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(StoppedStore.class);

  private static final int CHUNK_BYTES = 256 << 10;

  private final Closeable lock;
  private final StorageIdentity identity;
  private final StorageCore core;

  private StoppedStore(Closeable lock, LocalDiskFiles disk, StorageIdentity identity) {
    this.lock = lock;
    this.identity = identity;
    this.core = new StorageCore(disk, identity, StorageLimits.DEFAULT);
  }

  /**
   * Keeps peers out of the directory until {@link #close}.
   *
   * @throws StorageException if the directory is in use, damaged or no peer's
   */
  public static StoppedStore open(Path directory) throws IOException {
    LocalDiskFiles disk = LocalDiskFiles.readOnly(directory);
    if (!Files.isDirectory(directory) || FileNames.segments(disk.list()).isEmpty()) {
      throw new StorageException(directory + " holds no log; name the data.dir of a peer");
    }
    Closeable lock = disk.lockShared();
    try {
      SortedSet<Long> segments = FileNames.segments(disk.list());
      return new StoppedStore(
          lock, disk, ReadRetries.SLEEPING.run(() -> LogRecovery.ownerOf(disk, segments.last())));
    } catch (IOException | RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  public StorageIdentity identity() {
    return identity;
  }

  /**
   * What the peer would find if it started.
   *
   * @throws StorageException if the data is damaged
   */
  public Recovered read() {
    return ReadRetries.SLEEPING.run(core::inspect);
  }

  /** Like {@link #read}, but only warns of unreadable space that can hide no record. */
  public Recovered rescue() {
    return core.rescue(ReadRetries.SLEEPING, LOG::warn);
  }

  /** Passes on the bytes of the snapshot that {@link #read} found. */
  public void readSnapshot(SnapshotDescriptor snapshot, Consumer<byte[]> chunks) {
    long offset = 0;
    while (offset < snapshot.id().sizeBytes()) {
      long from = offset;
      byte[] chunk = ReadRetries.SLEEPING.run(() -> readChunk(snapshot, from));
      chunks.accept(chunk);
      offset += chunk.length;
    }
  }

  private byte[] readChunk(SnapshotDescriptor snapshot, long offset) {
    byte[] chunk = core.readSnapshot(snapshot.id(), offset, CHUNK_BYTES);
    if (chunk == null) {
      throw new StorageException("the snapshot up to " + snapshot.last() + " is unreadable");
    }
    return chunk;
  }

  @Override
  public void close() throws IOException {
    core.closeReaders();
    lock.close();
  }
}
