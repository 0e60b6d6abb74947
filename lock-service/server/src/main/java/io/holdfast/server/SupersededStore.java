package io.holdfast.server;

import io.holdfast.raft.spi.LogStorage.Recovered;
import io.holdfast.raft.spi.StorageException;
import io.holdfast.server.backup.BackupRestore;
import io.holdfast.server.config.Config;
import io.holdfast.server.config.ConfigKeys;
import io.holdfast.server.storage.NewestSnapshot;
import io.holdfast.server.storage.StoppedStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Keeps a peer from returning to a cluster that a restore has replaced, and so to lower fencing
 * tokens. A restore writes to a new directory, usually below or beside the old {@code data.dir},
 * and only a setting points there. Unrelated clusters may share a parent directory, but not an
 * address, so a store beside this one counts only if one of its members has this peer's address.
 *
 * <p>A store does not record that its cluster was restored. But such a cluster has another id, and
 * begins with a snapshot whose index is at least {@link BackupRestore#RAISE} and above the log of
 * every earlier cluster. So an old store that was moved next to a later one supersedes nothing.
 */
final class SupersededStore {
  private record Position(String clusterId, long lastIndex) {}

  private SupersededStore() {}

  /**
   * Changes nothing.
   *
   * @throws StorageException if a later cluster has replaced the one in {@code data.dir}
   */
  static void refuse(Config config) {
    Path directory = config.get(ConfigKeys.DATA_DIR).toAbsolutePath().normalize();
    List<NewestSnapshot> candidates =
        Stream.concat(below(directory), beside(directory, config))
            .filter(it -> it.index() >= BackupRestore.RAISE)
            .toList();
    Optional<Position> own = candidates.isEmpty() ? Optional.empty() : position(directory);
    if (own.isEmpty()) {
      return;
    }
    Optional<NewestSnapshot> later =
        candidates.stream()
            .filter(it -> !it.clusterId().equals(own.get().clusterId()))
            .filter(it -> it.index() > own.get().lastIndex())
            .max(Comparator.comparingLong(NewestSnapshot::index));
    if (later.isPresent()) {
      throw new StorageException(
          ("data.dir %s holds cluster \"%s\", but %s holds the later cluster \"%s\", as after a"
                  + " restore. The old one would grant lower fencing tokens, so this peer does not"
                  + " start; no data was changed. Next step: set data.dir and cluster.id to those of"
                  + " the last restore (with Compose, RESTORED_CLUSTER in docker/.env). If that"
                  + " cluster does not replace this one, move its directory so that it is neither in"
                  + " nor beside data.dir")
              .formatted(
                  directory,
                  own.get().clusterId(),
                  later.get().directory(),
                  later.get().clusterId()));
    }
  }

  private static Stream<NewestSnapshot> below(Path directory) {
    return Bootstrap.children(directory).stream().flatMap(it -> NewestSnapshot.in(it).stream());
  }

  /**
   * Without the peers of this cluster, for which the own store would be read twice at each start.
   */
  private static Stream<NewestSnapshot> beside(Path directory, Config config) {
    String address =
        Objects.requireNonNull(
                config.get(ConfigKeys.CLUSTER_PEERS).byId().get(config.get(ConfigKeys.PEER_ID)))
            .peerAddress();
    return Stream.ofNullable(directory.getParent())
        .flatMap(SupersededStore::below)
        .filter(it -> !it.clusterId().equals(config.get(ConfigKeys.CLUSTER_ID)))
        .filter(it -> it.hasMemberAt(address));
  }

  /** Empty if the store is empty, damaged or in use, which its recovery reports. */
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
