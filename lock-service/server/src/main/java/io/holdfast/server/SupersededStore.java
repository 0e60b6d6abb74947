package io.holdfast.server;

import io.holdfast.raft.spi.LogStorage.Recovered;
import io.holdfast.raft.spi.StorageException;
import io.holdfast.server.backup.BackupRestore;
import io.holdfast.server.storage.StoppedStore;
import io.holdfast.server.storage.Stores;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Keeps a peer from returning to a cluster that a restore has replaced, and so to lower fencing
 * tokens. Under Compose and systemd, a restore writes to a directory below the old {@code
 * data.dir}, and only a setting points there.
 *
 * <p>A store does not record that its cluster was restored. But such a cluster has another id, and
 * a log index that is at least {@link BackupRestore#RAISE} and above that of every earlier cluster.
 * So an old store that was moved into a subdirectory supersedes nothing.
 */
final class SupersededStore {
  private record Position(String clusterId, long lastIndex) {
    boolean supersedes(Position other) {
      return !clusterId.equals(other.clusterId)
          && lastIndex >= BackupRestore.RAISE
          && lastIndex > other.lastIndex;
    }
  }

  private SupersededStore() {}

  /**
   * Changes nothing.
   *
   * @throws StorageException if a directory directly below holds the store of a later cluster
   */
  static void refuse(Path directory) {
    List<Path> below = Bootstrap.children(directory).stream().filter(Stores::hasFiles).toList();
    Optional<Position> own = below.isEmpty() ? Optional.empty() : position(directory);
    if (own.isEmpty()) {
      return;
    }
    for (Path child : below) {
      Optional<Position> later = position(child).filter(it -> it.supersedes(own.get()));
      if (later.isPresent()) {
        throw new StorageException(
            ("data.dir %s holds cluster \"%s\", but %s holds the later cluster \"%s\", as after a"
                    + " restore. The old one would grant lower fencing tokens, so this peer does not"
                    + " start; no data was changed. Next step: set data.dir and cluster.id to those of"
                    + " the last restore (with Compose, RESTORED_CLUSTER in docker/.env). If that"
                    + " cluster does not replace this one, move its directory out of data.dir")
                .formatted(directory, own.get().clusterId(), child, later.get().clusterId()));
      }
    }
  }

  /** Empty if the store is empty, damaged or in use, which is for its own peer to report. */
  private static Optional<Position> position(Path directory) {
    try (StoppedStore store = StoppedStore.open(directory)) {
      Recovered stored = store.read();
      long lastIndex =
          Math.max(
              stored.head().index() + stored.entries().size(),
              stored.snapshot().map(it -> it.last().index()).orElse(0L));
      return lastIndex == 0
          ? Optional.empty()
          : Optional.of(new Position(store.identity().clusterId(), lastIndex));
    } catch (IOException | UncheckedIOException | StorageException unreadable) {
      return Optional.empty();
    }
  }
}
