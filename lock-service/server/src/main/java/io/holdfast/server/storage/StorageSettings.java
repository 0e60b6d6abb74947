package io.holdfast.server.storage;

import io.holdfast.raft.PeerId;
import java.nio.file.Path;

/** Where a peer keeps its data, whose data it is, and how large its files grow. */
public record StorageSettings(
    Path directory, StorageIdentity identity, StorageLimits limits, Care care) {

  /**
   * What is done about damage.
   *
   * @param heals whether a damaged store is replaced instead of rejected
   * @param scrubIntervalMillis between two readings of all files; 0 for none
   */
  public record Care(boolean heals, long scrubIntervalMillis) {
    public static final Care NONE = new Care(false, 0);
  }

  /** Without healing and scrubbing. */
  public StorageSettings(Path directory, StorageIdentity identity, StorageLimits limits) {
    this(directory, identity, limits, Care.NONE);
  }

  public StorageSettings withCare(Care value) {
    return new StorageSettings(directory, identity, limits, value);
  }

  /** The usual limits. */
  public StorageSettings(Path directory, String clusterId, PeerId peerId) {
    this(directory, new StorageIdentity(clusterId, peerId), StorageLimits.DEFAULT);
  }
}
