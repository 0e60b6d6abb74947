package io.holdfast.server.storage;

import io.holdfast.raft.EntryId;
import io.holdfast.raft.spi.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * Rereads the files that a restart would need, while other threads write and retire them. It has
 * its own file handles, and writes nothing. Owned by one thread.
 */
public final class Scrub {
  /** A file that changed during the first read is intact, or out of use, at the second. */
  private static final int READS = 2;

  private final DiskFiles disk;
  private final StorageIdentity identity;
  private final SegmentedLog log;
  private final SnapshotStore snapshots;
  private long newestBefore;

  Scrub(DiskFiles disk, StorageIdentity identity, SegmentedLog log, SnapshotStore snapshots) {
    this.disk = disk;
    this.identity = identity;
    this.log = log;
    this.snapshots = snapshots;
    this.newestBefore = log.syncedEnd().segment();
  }

  /**
   * Reads each file once. Of the newest segment it reads only the first record, unless that was the
   * newest in the previous pass too. A busy log soon seals it, so its commits hardly meet this
   * reader.
   *
   * @return each damaged file with what is wrong with it
   * @throws StorageException if a file cannot be opened, and no damage was found before it
   */
  public List<String> pass() {
    Set<String> found = new TreeSet<>();
    try {
      checkAll(found);
    } catch (StorageException e) {
      if (found.isEmpty()) {
        throw e;
      }
    }
    return new ArrayList<>(found);
  }

  private void checkAll(Set<String> found) {
    LogEnd.Position end = log.syncedEnd();
    boolean readsNewest = end.segment() == newestBefore;
    newestBefore = end.segment();
    long last = readsNewest ? end.segment() : end.segment() - 1;
    for (long number = Math.max(1, oldestSegment()); number <= last; number++) {
      checkSegment(number, end).ifPresent(found::add);
    }
    if (readsNewest && list().contains(FileNames.LOG_END)) {
      check(FileNames.LOG_END, () -> new LogEnd(disk).requireIntact(), () -> true)
          .ifPresent(found::add);
    }
    for (EntryId snapshot : snapshotsInUse()) {
      Optional<String> damage =
          check(
              FileNames.snapshot(snapshot),
              () -> new SnapshotStore(disk, identity).requireIntact(snapshot),
              () -> snapshotsInUse().contains(snapshot));
      if (damage.isPresent()) {
        found.add(damage.get());
        snapshots.markDamaged(snapshot);
      }
    }
  }

  private Optional<String> checkSegment(long number, LogEnd.Position end) {
    LogRecovery reader = new LogRecovery(disk, identity);
    BooleanSupplier inUse = () -> number >= oldestSegment();
    if (number == end.segment()) {
      return check(FileNames.segment(number), () -> reader.verify(number, end.record()), inUse);
    }
    String next = FileNames.segment(number + 1);
    AtomicLong records = new AtomicLong();
    return check(next, () -> records.set(reader.readStart(number + 1).previousRecords()), inUse)
        .or(
            () ->
                check(
                    FileNames.segment(number), () -> reader.verify(number, records.get()), inUse));
  }

  private long oldestSegment() {
    return log.locations().oldestSegment(log.syncedEnd().segment());
  }

  private SortedSet<EntryId> snapshotsInUse() {
    SortedSet<EntryId> all = new TreeSet<>(SnapshotStore.NEWEST_FIRST);
    all.addAll(FileNames.snapshots(list()));
    snapshots.stored().forEach(snapshot -> all.add(snapshot.last()));
    return all;
  }

  private Optional<String> check(String name, Runnable read, BooleanSupplier inUse) {
    Optional<String> damage = Optional.empty();
    for (int attempt = 0; attempt < READS && inUse.getAsBoolean(); attempt++) {
      try {
        read.run();
        return Optional.empty();
      } catch (StorageException e) {
        damage =
            list().contains(name)
                ? e.damage()
                : Optional.of(disk.describe(name) + ": the file is missing");
        if (damage.isEmpty() && inUse.getAsBoolean()) {
          throw e;
        }
      }
    }
    return inUse.getAsBoolean() ? damage : Optional.empty();
  }

  private Set<String> list() {
    return StoreFile.guarded(disk.describe(""), "listing", disk::list);
  }
}
