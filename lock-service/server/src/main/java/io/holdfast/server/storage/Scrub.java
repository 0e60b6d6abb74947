package io.holdfast.server.storage;

import io.holdfast.raft.EntryId;
import io.holdfast.raft.spi.StorageException;
import io.holdfast.server.storage.LogOperation.SegmentStart;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

/**
 * Rereads the files with the code of a start, while other threads write and retire them, and so
 * finds whatever a start would reject. It has its own file handles, and writes nothing. Owned by
 * one thread.
 */
public final class Scrub {
  /** A file that changed during the first read is intact, or out of use, at the second. */
  private static final int READS = 2;

  private final DiskFiles disk;
  private final StorageIdentity identity;
  private final SegmentedLog log;
  private final SnapshotStore snapshots;
  private final ReadRetries retries;

  Scrub(
      DiskFiles disk,
      StorageIdentity identity,
      SegmentedLog log,
      SnapshotStore snapshots,
      ReadRetries retries) {
    this.disk = disk;
    this.identity = identity;
    this.log = log;
    this.snapshots = snapshots;
    this.retries = retries;
  }

  /**
   * Reads each file once.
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
    long last = log.newest().number();
    for (long number = Math.max(1, oldestSegment()); number <= last; number++) {
      checkSegment(number).ifPresent(found::add);
    }
    if (list().contains(FileNames.LOG_END)) {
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

  private Optional<String> checkSegment(long number) {
    String name = FileNames.segment(number);
    BooleanSupplier inUse = () -> number >= oldestSegment();
    WriteProgress newest = log.newest();
    if (number == newest.number()) {
      return check(name, () -> LogRecovery.verifyNewest(disk, identity, newest), inUse);
    }
    AtomicReference<SegmentStart> next = new AtomicReference<>();
    Runnable readNext = () -> next.set(new LogRecovery(disk, identity).readStart(number + 1));
    Runnable replay =
        () -> LogRecovery.verifySealed(disk, identity, number, Objects.requireNonNull(next.get()));
    return check(FileNames.segment(number + 1), readNext, inUse)
        .or(() -> check(name, replay, inUse));
  }

  /** The names of the segments and snapshots that a start needs. Reads no file. */
  List<String> namesInUse() {
    List<String> names = new ArrayList<>();
    long last = log.newest().number();
    for (long number = Math.max(1, oldestSegment()); number <= last; number++) {
      names.add(FileNames.segment(number));
    }
    snapshots.stored().forEach(snapshot -> names.add(FileNames.snapshot(snapshot.last())));
    return names;
  }

  private long oldestSegment() {
    return log.locations().oldestSegment(log.newest().number());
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
        return retries.run(
            () -> {
              read.run();
              return Optional.empty();
            });
      } catch (StorageException e) {
        damage =
            list().contains(name)
                ? e.damage()
                : Optional.of(disk.describe(name) + ": the file is missing");
        if (damage.isEmpty() && inUse.getAsBoolean()) {
          throw e;
        }
        if (StoreFile.isReadError(e)) {
          break; // It has had its retries.
        }
      }
    }
    return inUse.getAsBoolean() ? damage : Optional.empty();
  }

  private Set<String> list() {
    return StoreFile.guarded(disk.describe(""), "listing", disk::list);
  }
}
