package io.holdfast.server.storage;

import io.holdfast.raft.spi.LogStorage.Recovered;
import io.holdfast.raft.spi.StorageException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.Set;

/** Tells a directory with the data of a cluster from an empty one. Changes nothing. */
public final class Stores {
  private Stores() {}

  /** Whether a directory may hold data, going by the names of its files. */
  public static boolean hasFiles(Path directory) {
    Set<String> names = namesIn(directory);
    return SetAsideFiles.healings(names) > 0 || names.stream().anyMatch(FileNames::isOfStore);
  }

  /** Whether a directory {@link #canResume}, or has damaged files that a peer has set aside. */
  public static boolean holdsData(Path directory) {
    return SetAsideFiles.healings(namesIn(directory)) > 0 || canResume(directory);
  }

  /**
   * Whether a peer would start from log entries or a snapshot, such as a restored backup, and not
   * empty. Files that are damaged or in use count, because a peer refuses them. The files of a peer
   * that never belonged to a cluster do not. Reads the whole store.
   */
  public static boolean canResume(Path directory) {
    Set<String> names = namesIn(directory);
    if (SetAsideFiles.isUnfinished(names) || names.stream().noneMatch(FileNames::isOfStore)) {
      return false;
    }
    try (StoppedStore store = StoppedStore.open(directory)) {
      Recovered stored = store.read();
      return stored.snapshot().isPresent() || !stored.entries().isEmpty();
    } catch (IOException | UncheckedIOException | StorageException unknown) {
      return true;
    }
  }

  /** Whether a running peer has locked the directory. */
  public static boolean isInUse(Path directory) {
    try {
      LocalDiskFiles.readOnly(directory).lockShared().close();
      return false;
    } catch (StorageException locked) {
      return true;
    } catch (IOException unknown) {
      return false;
    }
  }

  private static Set<String> namesIn(Path directory) {
    try {
      return LocalDiskFiles.readOnly(directory).list();
    } catch (AccessDeniedException | NoSuchFileException | NotDirectoryException foreign) {
      return Set.of(); // such as lost+found
    } catch (IOException | UncheckedIOException unreadable) {
      return Set.of(FileNames.LOG_END); // A read error must not pass for an empty directory.
    }
  }
}
