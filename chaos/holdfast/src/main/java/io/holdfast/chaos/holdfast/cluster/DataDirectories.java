package io.holdfast.chaos.holdfast.cluster;

import io.holdfast.server.OfflineRestore;
import io.holdfast.server.config.Config;
import io.holdfast.server.config.ConfigException;
import io.holdfast.server.config.ConfigSources;
import io.holdfast.service.backup.BackupException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What an operator does to data directories on this machine. */
public final class DataDirectories {
  private DataDirectories() {}

  /**
   * Makes a peer's data directory from a backup, as {@code holdfast snapshot restore} does.
   *
   * @param configuration the peer's configuration file, if it has one
   * @param keys of its configuration, as {@code key=value}
   */
  public static void restore(Path backup, Optional<Path> configuration, List<String> keys)
      throws IOException {
    try {
      OfflineRestore.restore(backup, Config.load(new ConfigSources(configuration, Map.of(), keys)));
    } catch (BackupException | ConfigException refused) {
      throw new IOException("the backup was not restored: " + refused.getMessage(), refused);
    }
  }
}
