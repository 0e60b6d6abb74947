package io.holdfast.server;

import io.holdfast.raft.core.BootstrapMode;
import io.holdfast.raft.spi.StorageException;
import io.holdfast.server.config.Config;
import io.holdfast.server.config.ConfigKeys;
import io.holdfast.server.config.DevelopmentNode;
import io.holdfast.server.storage.Stores;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How a peer takes part in the bootstrap of a cluster if its data directory is empty.
 *
 * <p>A peer never bootstraps beside a store or a restored backup, because {@code data.dir} is then
 * probably wrong. "Beside" means in the parent of an empty {@code data.dir}, or in a directory
 * directly below it. Siblings do not count: several peers or clusters may share a parent. Nor does
 * the store of a running peer, which is either another cluster's or vetoes the bootstrap itself.
 *
 * @param joins whether the peer is not among its own initial members
 * @param refusal the answer to {@code holdfast init}
 */
record Bootstrap(BootstrapMode mode, boolean joins, Optional<String> refusal) {
  private static final Logger LOG = LoggerFactory.getLogger("io.holdfast.server");

  /**
   * @param unset the mode if {@code cluster.auto-init} is not set
   * @throws StorageException if the only peer would bootstrap beside other data
   */
  static Bootstrap of(Config config, BootstrapMode unset) {
    boolean alone = config.get(ConfigKeys.CLUSTER_PEERS).byId().size() == 1;
    boolean join = config.get(ConfigKeys.CLUSTER_JOIN);
    BootstrapMode configured =
        config.get(ConfigKeys.CLUSTER_AUTO_INIT)
            ? BootstrapMode.FROM_EMPTY_LOG
            : BootstrapMode.ON_REQUEST;
    BootstrapMode unlessJoining = config.isSet(ConfigKeys.CLUSTER_AUTO_INIT) ? configured : unset;
    BootstrapMode mode = join ? BootstrapMode.ON_REQUEST : unlessJoining;
    Path directory = config.get(ConfigKeys.DATA_DIR).toAbsolutePath().normalize();
    Optional<Path> store = storeBeside(directory);
    if (store.isEmpty()) {
      return new Bootstrap(mode, join && !alone, Optional.empty());
    }
    String reason =
        ("data.dir %s is empty, but %s holds a store or a restored backup. This peer does not"
                + " bootstrap a cluster. Next step: set data.dir to that directory, restore a"
                + " backup into data.dir, or move that data elsewhere; then restart it")
            .formatted(directory, store.get());
    if (alone && mode != BootstrapMode.ON_REQUEST) {
      throw new StorageException(reason);
    }
    LOG.warn("{}. If another peer has the data, this one joins it and needs no change", reason);
    return new Bootstrap(BootstrapMode.ON_REQUEST, !alone, Optional.of(reason));
  }

  private static Optional<Path> storeBeside(Path directory) {
    List<Path> candidates = neighbours(directory).filter(Stores::hasFiles).toList();
    return candidates.isEmpty() || Stores.holdsData(directory)
        ? Optional.empty()
        : candidates.stream().filter(it -> !Stores.isInUse(it) && Stores.holdsData(it)).findFirst();
  }

  private static Stream<Path> neighbours(Path directory) {
    return Stream.concat(Stream.ofNullable(directory.getParent()), children(directory).stream());
  }

  /** The directories directly below one that may hold a store. */
  static List<Path> children(Path directory) {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries
          .filter(entry -> Files.isDirectory(entry) && !entry.endsWith(DevelopmentNode.NAME))
          .sorted()
          .toList();
    } catch (IOException | UncheckedIOException missing) {
      return List.of(); // The storage creates the directory, or reports why it cannot be used.
    }
  }
}
