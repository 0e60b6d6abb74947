package io.holdfast.server.storage;

import io.holdfast.raft.Configuration;
import io.holdfast.raft.Entry;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.EntryType;
import io.holdfast.raft.spi.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** Finds out from the readable parts of a damaged store whose it is. Changes nothing. */
final class Salvage {
  private final DiskFiles disk;
  private final StorageIdentity identity;
  private final SortedSet<Long> clusters = new TreeSet<>();

  private Salvage(DiskFiles disk, StorageIdentity identity) {
    this.disk = disk;
    this.identity = identity;
  }

  /**
   * The cluster identities in all readable configurations.
   *
   * @throws StorageException if a file belongs to another peer or a newer version
   */
  static SortedSet<Long> clusters(DiskFiles disk, StorageIdentity identity, Set<String> names) {
    Salvage salvage = new Salvage(disk, identity);
    for (long number : FileNames.segments(names)) {
      despiteDamage(() -> salvage.readSegment(number));
    }
    SnapshotStore snapshots = new SnapshotStore(disk, identity);
    for (EntryId last : FileNames.snapshots(names)) {
      despiteDamage(() -> salvage.note(snapshots.configurationOf(last)));
    }
    return salvage.clusters;
  }

  private static void despiteDamage(Runnable read) {
    try {
      read.run();
    } catch (StorageException e) {
      if (e.damage().isEmpty()) {
        throw e;
      }
    }
  }

  private void readSegment(long number) {
    String name = FileNames.segment(number);
    try (StoreFile file = StoreFile.open(disk, name, number)) {
      long lastSlot = Math.max(1, lastSlotOf(file));
      ByteBuffer body = null;
      for (long record = 1; record <= lastSlot || body != null; record++) {
        body = file.get(record);
        if (body != null) {
          LogRecovery.decode(body, disk.describe(name), record).forEach(it -> read(name, it));
        }
      }
    } catch (IOException e) {
      throw StoreFile.ioFailure(disk.describe(name), "opening", e);
    }
  }

  /** An unreadable sector among the unused slots must not hide the records. */
  private static long lastSlotOf(StoreFile file) {
    try {
      return file.lastTrace();
    } catch (StorageException e) {
      if (e.damage().isEmpty()) {
        throw e;
      }
      return 0;
    }
  }

  private void read(String name, LogOperation operation) {
    if (operation instanceof LogOperation.SegmentStart start) {
      LogRecovery.requireOwn(disk.describe(name), start.identity(), identity);
    } else if (operation instanceof LogOperation.Append append) {
      for (Entry entry : append.entries()) {
        if (entry.type() == EntryType.CONFIGURATION) {
          note(LogRecovery.decodeConfiguration(entry.payload(), disk.describe(name)));
        }
      }
    }
  }

  private void note(Configuration configuration) {
    if (configuration.founding() > 0) {
      clusters.add(configuration.founding());
    }
  }
}
