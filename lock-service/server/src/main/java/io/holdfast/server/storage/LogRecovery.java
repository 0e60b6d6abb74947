package io.holdfast.server.storage;

import io.holdfast.raft.Configuration;
import io.holdfast.raft.Entry;
import io.holdfast.raft.HardState;
import io.holdfast.raft.spi.StorageException;
import io.holdfast.server.storage.DiskFiles.DiskFile;
import io.holdfast.server.storage.LogOperation.SegmentStart;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Reads the segments in order and replays their records, changing nothing. The rules:
 *
 * <ul>
 *   <li>A segment got its name only after its first record was durable: it must be readable.
 *   <li>A segment with a successor counts exactly the records its successor names: the successor
 *       was started after a commit, or after a recovery that had settled the end.
 *   <li>The log reaches at least the record that {@link LogEnd} names.
 *   <li>In the newest segment, an intact {@link RecordCopies copy} replaces an unreadable record.
 *   <li>The newest segment ends at its first unreadable record, if that is torn (one commit was
 *       under way) and nothing follows it. Anything else is damage to acknowledged data.
 *   <li>Every sector of the newest segment is readable, because a start writes the file again.
 *   <li>Segments may be missing at the front only, and only if no entry of the log was in them.
 * </ul>
 *
 * <p>A {@link Scrub} replays one segment at a time by the same rules.
 */
final class LogRecovery {
  private final DiskFiles disk;
  private final StorageIdentity identity;
  private final UnaryOperator<DiskFile> view;
  private final boolean keepsEntries;
  private final EntryLocations locations = new EntryLocations();
  private final ArrayDeque<Entry> entries = new ArrayDeque<>();
  private final List<StoreFile.Repair> repairs = new ArrayList<>();
  private HardState hardState = HardState.INITIAL;
  private @Nullable SegmentStart start;
  private boolean readsUnusedSpace = true;

  /**
   * The log as it was found.
   *
   * @param newestSegment 0 when nothing was ever stored
   * @param newestRecords how many records of the newest segment are valid
   * @param repairs what must be written to the newest segment so that all of those are readable
   */
  record RecoveredLog(
      HardState hardState,
      EntryLocations locations,
      List<Entry> entries,
      long newestSegment,
      long newestRecords,
      List<StoreFile.Repair> repairs) {}

  LogRecovery(DiskFiles disk, StorageIdentity identity) {
    this(disk, identity, UnaryOperator.identity(), true);
  }

  private LogRecovery(
      DiskFiles disk,
      StorageIdentity identity,
      UnaryOperator<DiskFile> view,
      boolean keepsEntries) {
    this.disk = disk;
    this.identity = identity;
    this.view = view;
    this.keepsEntries = keepsEntries;
  }

  /**
   * Whether to read what only a start needs. The rules that find the end of the log apply anyway,
   * and read every place where a further record could have left its trace.
   */
  LogRecovery readingUnusedSpace(boolean reads) {
    readsUnusedSpace = reads;
    return this;
  }

  /**
   * @param acknowledged the log must reach this record
   */
  RecoveredLog run(SortedSet<String> names, LogEnd.Position acknowledged) {
    RecoveredLog found = replayAll(FileNames.segments(names));
    requireAcknowledged(found, acknowledged);
    return found;
  }

  private void requireAcknowledged(RecoveredLog found, LogEnd.Position acknowledged) {
    String description = disk.describe(FileNames.segment(acknowledged.segment()));
    if (found.newestSegment() < acknowledged.segment()) {
      throw StoreFile.damaged(
          description, "the file is missing, and with it the end of the log", null);
    }
    if (found.newestSegment() == acknowledged.segment()
        && found.newestRecords() < acknowledged.record()) {
      throw lostRecord(description, found.newestRecords() + 1, acknowledged.record());
    }
  }

  private static StorageException lostRecord(String description, long record, long durable) {
    return StoreFile.damaged(
        description,
        "record " + record + " is unreadable, of " + durable + " records that were durable",
        null);
  }

  private RecoveredLog replayAll(SortedSet<Long> numbers) {
    if (numbers.isEmpty()) {
      return new RecoveredLog(hardState, locations, List.of(), 0, 0, repairs);
    }
    long newest = numbers.last();
    long oldest = newest;
    while (numbers.contains(oldest - 1)) {
      oldest--;
    }
    long newestRecords = 0;
    for (long number = oldest; number <= newest; number++) {
      long counted = number == newest ? 0 : readStart(number + 1).previousRecords();
      newestRecords = replay(number, counted);
    }
    long missing = locations.firstMissing();
    if (missing <= locations.lastIndex()) {
      throw StoreFile.damaged(
          disk.describe(FileNames.segment(oldest - 1)),
          "the file is missing, and with it the log entries from index " + missing,
          null);
    }
    return new RecoveredLog(
        hardState, locations, new ArrayList<>(entries), newest, newestRecords, repairs);
  }

  /**
   * Replays a segment.
   *
   * @param counted the number of its valid records, or 0 to find it out
   * @return the number of its valid records
   */
  private long replay(long number, long counted) {
    String description = disk.describe(FileNames.segment(number));
    try (StoreFile file = open(number)) {
      SegmentStart begun = startOf(file, description);
      begin(description, begun);
      long record = 2;
      while (counted == 0 || record <= counted) {
        ByteBuffer body = file.get(record);
        if (body == null && counted == 0) {
          body = restore(file, description, record);
        }
        if (body == null) {
          requireEnd(file, description, record, counted, LogCodec.letsSlotsWait(begun.format()));
          break;
        }
        for (LogOperation operation : decode(body, description, record)) {
          apply(operation, number, record, description);
        }
        record++;
      }
      if (counted == 0 && readsUnusedSpace) {
        file.readRest();
      }
      return record - 1;
    } catch (UncheckedIOException e) {
      throw StoreFile.ioFailure(description, "reading", e);
    }
  }

  private @Nullable ByteBuffer restore(StoreFile file, String description, long record) {
    if (file.hasWrongSlot(record - 1)) {
      throw StoreFile.damaged(
          description, "the slot of record " + (record - 1) + " is unreadable", null);
    }
    StoreFile.Repair repair = file.restoreFromCopy(record);
    if (repair == null) {
      return null;
    }
    repairs.add(repair);
    return file.get(record);
  }

  private static void requireEnd(
      StoreFile file, String description, long record, long counted, boolean slotsWait) {
    if (counted != 0) {
      throw lostRecord(description, record, counted);
    }
    long last = file.lastTrace();
    if (last > record) {
      throw StoreFile.damaged(
          description,
          "record "
              + record
              + " is unreadable although record "
              + last
              + " was written after it was durable",
          null);
    }
    if (!file.isTorn(record, slotsWait)) {
      throw StoreFile.damaged(
          description, "record " + record + " was written completely but fails its checksum", null);
    }
    if (slotsWait) {
      requireNothingAfter(file, description, record);
    }
  }

  /** Slots do not show the latest records, and {@link LogEnd} may be behind or missing. */
  private static void requireNothingAfter(StoreFile file, String description, long record) {
    if (file.isCut()) {
      throw StoreFile.damaged(
          description, "the file is truncated at record " + record + " or later", null);
    }
    if (file.hasRecordAfter(record)) {
      throw StoreFile.damaged(
          description,
          "record " + record + " is unreadable although later records follow it",
          null);
    }
  }

  SegmentStart readStart(long number) {
    try (StoreFile file = open(number)) {
      return startOf(file, disk.describe(FileNames.segment(number)));
    }
  }

  private StoreFile open(long number) {
    String name = FileNames.segment(number);
    try {
      return StoreFile.open(disk, name, number, view);
    } catch (IOException e) {
      throw StoreFile.ioFailure(disk.describe(name), "opening", e);
    }
  }

  /** Whose data a segment holds. */
  static StorageIdentity ownerOf(DiskFiles disk, long number) {
    String name = FileNames.segment(number);
    try (StoreFile file = StoreFile.open(disk, name, number)) {
      return anyStartOf(file, disk.describe(name)).identity();
    } catch (IOException e) {
      throw StoreFile.ioFailure(disk.describe(name), "opening", e);
    }
  }

  /** Replays a segment that has a successor, which begins as given. */
  static void verifySealed(
      DiskFiles disk, StorageIdentity identity, long number, SegmentStart successor) {
    LogRecovery recovery = new LogRecovery(disk, identity, UnaryOperator.identity(), false);
    long unused = recovery.replay(number, successor.previousRecords());
    recovery.begin(disk.describe(FileNames.segment(number + 1)), successor);
  }

  /**
   * Replays the newest segment as its latest commit left it. A record that only its copy restores
   * counts as damage here, because one more bad sector would lose it.
   */
  static void verifyNewest(DiskFiles disk, StorageIdentity identity, WriteProgress newest) {
    WriteProgress.View view = newest.view();
    LogRecovery recovery = new LogRecovery(disk, identity, view::of, false);
    long found = recovery.replay(newest.number(), 0);
    long intact = recovery.repairs.isEmpty() ? found : recovery.repairs.get(0).record() - 1;
    if (intact < view.records()) {
      throw lostRecord(
          disk.describe(FileNames.segment(newest.number())), intact + 1, view.records());
    }
  }

  private SegmentStart startOf(StoreFile file, String description) {
    SegmentStart found = anyStartOf(file, description);
    requireOwn(description, found.identity(), identity);
    return found;
  }

  private static SegmentStart anyStartOf(StoreFile file, String description) {
    ByteBuffer body = file.get(1);
    if (body == null) {
      throw StoreFile.damaged(description, "record 1, which begins the file, is unreadable", null);
    }
    List<LogOperation> operations = decode(body, description, 1);
    if (operations.size() != 1 || !(operations.get(0) instanceof SegmentStart found)) {
      throw StoreFile.damaged(description, "record 1 does not begin a segment", null);
    }
    return found;
  }

  /** Refuses the data of another peer or cluster. */
  static void requireOwn(String description, StorageIdentity found, StorageIdentity own) {
    if (!found.equals(own)) {
      throw new StorageException(
          description
              + ": the file belongs to "
              + found
              + ", but this is "
              + own
              + ". Nothing was changed. Next step: start this peer with its own data directory,"
              + " or correct the cluster id or peer id in its configuration");
    }
  }

  static List<LogOperation> decode(ByteBuffer body, String description, long record) {
    try {
      return LogCodec.decode(body);
    } catch (LogCodec.UnknownFormatException e) {
      throw unknownFormat(description, e);
    } catch (IllegalArgumentException e) {
      throw StoreFile.damaged(description, "record " + record + ": " + e.getMessage(), e);
    }
  }

  /** A newer format is no damage, so it is neither skipped nor healed. */
  static Configuration decodeConfiguration(byte[] bytes, String description) {
    try {
      return Configuration.decode(bytes);
    } catch (IllegalArgumentException e) {
      if (Configuration.hasNewerFormat(bytes)) {
        throw new StorageException(
            description + ": " + e.getMessage() + ". Nothing was changed", e);
      }
      throw e;
    }
  }

  static StorageException unknownFormat(String description, LogCodec.UnknownFormatException e) {
    return new StorageException(
        description
            + ": "
            + e.getMessage()
            + ". Nothing was changed. Next step: start this peer with the version that"
            + " wrote the file, or a newer one",
        e);
  }

  private void begin(String description, SegmentStart found) {
    if (start == null) {
      locations.reset(found.head(), found.lastIndex());
      hardState = found.hardState();
    } else if (!found.hardState().equals(hardState)
        || !found.head().equals(locations.head())
        || found.lastIndex() != locations.lastIndex()) {
      throw StoreFile.damaged(
          description, "record 1 does not continue the segment before it", null);
    }
    start = found;
  }

  private void apply(LogOperation operation, long segment, long record, String description) {
    if (operation instanceof LogOperation.SetHardState set) {
      hardState = set.hardState();
    } else if (operation instanceof LogOperation.MoveHead move) {
      locations.moveHead(move.head());
      while (!entries.isEmpty() && entries.getFirst().index() <= move.head().index()) {
        entries.removeFirst();
      }
    } else if (operation instanceof LogOperation.TruncateFrom truncate) {
      locations.truncateFrom(truncate.index());
      while (!entries.isEmpty() && entries.getLast().index() > locations.lastIndex()) {
        entries.removeLast();
      }
    } else if (operation instanceof LogOperation.Append append) {
      for (Entry entry : append.entries()) {
        if (entry.index() != locations.lastIndex() + 1) {
          throw StoreFile.damaged(
              description,
              "record "
                  + record
                  + " holds entry "
                  + entry.id()
                  + " where the log ends at index "
                  + locations.lastIndex(),
              null);
        }
        locations.append(1, segment, record);
        if (keepsEntries) {
          entries.addLast(entry);
        }
      }
    } else {
      throw StoreFile.damaged(description, "record " + record + " begins a segment", null);
    }
  }
}
