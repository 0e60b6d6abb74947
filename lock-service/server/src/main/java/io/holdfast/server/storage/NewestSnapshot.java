package io.holdfast.server.storage;

import io.holdfast.raft.Configuration;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.spi.StorageException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;

/** The header of the newest snapshot in another peer's data directory. */
public record NewestSnapshot(
    Path directory, String clusterId, long index, Configuration configuration) {

  /**
   * Reads only headers, and takes no lock, which would fail a peer that starts there just now.
   *
   * @return empty if there is no snapshot, or it cannot be read
   */
  public static Optional<NewestSnapshot> in(Path directory) {
    if (!Files.exists(directory.resolve(FileNames.LOG_END))) {
      return Optional.empty(); // An unrelated directory may be too large to list.
    }
    LocalDiskFiles disk = LocalDiskFiles.readOnly(directory);
    try {
      SortedSet<String> names = disk.list();
      SortedSet<Long> segments = FileNames.segments(names);
      List<EntryId> snapshots = FileNames.snapshots(names);
      if (segments.isEmpty() || snapshots.isEmpty()) {
        return Optional.empty();
      }
      StorageIdentity owner = LogRecovery.ownerOf(disk, segments.last());
      EntryId last = snapshots.get(0);
      Configuration configuration = new SnapshotStore(disk, owner).configurationOf(last);
      return Optional.of(
          new NewestSnapshot(directory, owner.clusterId(), last.index(), configuration));
    } catch (IOException | UncheckedIOException | StorageException unreadable) {
      return Optional.empty();
    }
  }

  public boolean hasMemberAt(String peerAddress) {
    return configuration.members().values().stream()
        .anyMatch(member -> member.peerAddress().equals(peerAddress));
  }
}
