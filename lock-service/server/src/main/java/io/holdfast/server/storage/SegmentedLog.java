package io.holdfast.server.storage;

import io.holdfast.raft.Entry;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.HardState;
import io.holdfast.raft.spi.LogStorage.Batch;
import io.holdfast.raft.spi.StorageException;
import io.holdfast.server.storage.DiskFiles.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log and the hard state: a row of append-only segment files. Each call of {@link #append} is
 * one record, which is forced and then noted in {@link LogEnd}; if it has a {@link RecordCopies
 * copy}, that takes one fsync. Single-threaded and deterministic; after an exception it must not be
 * used again, because what the disk holds is then unknown.
 */
final class SegmentedLog {
  private static final Logger LOG = LoggerFactory.getLogger(SegmentedLog.class);

  /** A record is one durable batch, so this bounds a single batch. */
  static final long RECORD_BYTES_MAX = 256L << 20;

  /**
   * Slices of the current segment that stay in memory. Full slices are not needed again. The few
   * slices still in use are read again.
   */
  private static final int SLICES_KEPT = 16;

  /** A start that finds this many segments joins them into one. */
  static final int SEGMENTS_GATHERED = 8;

  private static final long GATHERED_BYTES_MAX = RECORD_BYTES_MAX / 4;

  private final DiskFiles disk;
  private final StorageIdentity identity;
  private final StorageLimits limits;
  private final SpareFiles spares;
  private final LogEnd end;
  private final SliceMemory memory = new SliceMemory(SLICES_KEPT);
  private final SortedSet<Long> segments = new TreeSet<>();
  private HardState hardState;
  private volatile EntryLocations locations;

  /** Set before anything in the segment can be found; 0 before the first write. */
  private volatile long activeSegment;

  private volatile WriteProgress newest = new WriteProgress(0, 0);

  private @Nullable StoreFile active;
  private long activeBytes;
  private boolean activeLetsSlotsWait;
  private long newestSegment;
  private long newestRecords;

  /** Older segments may lie on bad sectors, so they do not become spares. */
  private long firstReusableSegment;

  private List<StoreFile.Repair> repairs = List.of();

  SegmentedLog(DiskFiles disk, StorageIdentity identity, StorageLimits limits) {
    this.disk = disk;
    this.identity = identity;
    this.limits = limits;
    this.spares = new SpareFiles(disk, limits);
    this.end = new LogEnd(disk);
    this.hardState = HardState.INITIAL;
    this.locations = new EntryLocations();
  }

  /** Reads what is stored. Changes nothing. */
  LogRecovery.RecoveredLog recover(SortedSet<String> names, boolean readsUnusedSpace) {
    LogRecovery.RecoveredLog found =
        new LogRecovery(disk, identity)
            .readingUnusedSpace(readsUnusedSpace)
            .run(names, end.read(names));
    segments.clear();
    segments.addAll(FileNames.segments(names));
    hardState = found.hardState();
    locations = found.locations();
    newestSegment = found.newestSegment();
    newestRecords = found.newestRecords();
    newest = new WriteProgress(newestSegment, newestRecords);
    repairs = found.repairs();
    return found;
  }

  /**
   * Makes durable what was recovered. A killed process may have left its last writes in the page
   * cache only, and after a force that failed the kernel no longer remembers that they are missing
   * on the disk; so storage writes the same bytes again and forces them.
   */
  void makeRecoveredDurable() throws IOException {
    if (newestSegment == 0) {
      return;
    }
    String name = FileNames.segment(newestSegment);
    try (DiskFile file = disk.open(name)) {
      for (StoreFile.Repair repair : repairs) {
        LOG.warn(
            "{}: restoring record {} from its copy. Unless the power failed, check the disk",
            disk.describe(name),
            repair.record());
        file.write(repair.offset(), repair.bytes().array(), 0, repair.bytes().capacity());
      }
      byte[] zeros = new byte[PagedVolume.PAGE_BYTES];
      byte[] slice = new byte[PagedVolume.SLICE_BYTES];
      long size = file.size();
      for (long at = 0; at < size; at += slice.length) {
        int length = file.read(at, slice, 0, slice.length);
        for (int from = 0; from < length; from += zeros.length) {
          int part = Math.min(zeros.length, length - from);
          if (!Arrays.equals(slice, from, from + part, zeros, 0, part)) {
            file.write(at + from, slice, from, part);
          }
        }
      }
      file.force();
    } catch (DiskFiles.UnreadableException e) {
      throw StoreFile.ioFailure(disk.describe(name), "reading", e);
    }
    disk.forceDirectory();
  }

  /**
   * Begins a new store. So a snapshot without a segment always means that the log is lost, also if
   * the first snapshot came from the leader while the log still waited for the disk.
   */
  void beginIfNew() {
    if (newestSegment == 0) {
      StoreFile unused = startSegment();
    }
  }

  /** From here on a start refuses a log without the newest record. That must be durable. */
  void markEnd() {
    end.moveTo(new LogEnd.Position(newestSegment, newestRecords));
  }

  /** See {@link LogEnd#sync}. */
  void syncEnd() {
    end.sync();
  }

  /** How far the newest segment is written. Any thread. */
  WriteProgress newest() {
    return newest;
  }

  /**
   * Continues in a new file, so that compaction can retire the present ones. None of them is used
   * again, and no spare has to be zeroed first.
   */
  void beginSegment() {
    try {
      spares.deleteAll();
    } catch (IOException e) {
      throw StoreFile.ioFailure(disk.describe(""), "deleting the spare segments", e);
    }
    StoreFile unused = startSegment();
    firstReusableSegment = newestSegment;
    markEnd();
  }

  /**
   * Every start begins a segment of two megabytes. A peer that restarts over and over would fill
   * its disk, so the entries of many segments are written into one new segment, and the old ones
   * are deleted.
   */
  void gatherSegments(List<Entry> entries) {
    long bytes = 0;
    for (Entry entry : entries) {
      bytes += entry.payload().length;
    }
    if (segments.size() >= SEGMENTS_GATHERED && bytes <= GATHERED_BYTES_MAX && !entries.isEmpty()) {
      append(List.of(new Batch(0, null, null, entries.get(0).index(), entries)));
    }
  }

  /** Makes the batches durable, all of them or none, as one record. */
  void append(List<Batch> batches) {
    List<LogOperation> operations = new ArrayList<>();
    Bounds bounds = new Bounds(locations.head(), locations.lastIndex());
    boolean hasHardState = false;
    for (Batch batch : batches) {
      bounds = addOperations(operations, bounds, batch);
      hasHardState |= batch.hardState() != null;
    }
    ByteBuffer frame = LogCodec.encode(operations);
    if (frame.capacity() > RECORD_BYTES_MAX) {
      throw new StorageException(
          "batch "
              + batches.get(0).number()
              + " takes "
              + frame.capacity()
              + " bytes, more than the "
              + RECORD_BYTES_MAX
              + " allowed per record. It was not stored. Next step: reduce the size of"
              + " proposals and replication batches");
    }
    StoreFile file = segmentFor(frame.capacity());
    long skippedBefore = file.skippedBytes();
    boolean copied = false;
    if (activeLetsSlotsWait) {
      copied = file.commitWithCopy(frame);
    } else {
      file.put(frame);
      file.commit();
    }
    newestRecords = file.records();
    // A copy is lost with its file, so the end marker must name each segment durably. Terms and
    // votes are too rare for the second fsync to matter.
    if (copied && activeBytes > 0 && !hasHardState) {
      end.moveWithoutFsync(new LogEnd.Position(newestSegment, newestRecords));
    } else {
      markEnd();
    }
    activeBytes += frame.capacity() + file.skippedBytes() - skippedBefore;
    for (LogOperation operation : operations) {
      apply(operation);
    }
  }

  private void apply(LogOperation operation) {
    if (operation instanceof LogOperation.SetHardState set) {
      hardState = set.hardState();
    } else if (operation instanceof LogOperation.MoveHead move) {
      locations.moveHead(move.head());
    } else if (operation instanceof LogOperation.TruncateFrom truncate) {
      locations.truncateFrom(truncate.index());
    } else if (operation instanceof LogOperation.Append append) {
      locations.append(append.entries().size(), newestSegment, newestRecords);
    }
  }

  private static Bounds addOperations(List<LogOperation> operations, Bounds before, Batch batch) {
    Bounds bounds = before;
    HardState newHardState = batch.hardState();
    if (newHardState != null) {
      operations.add(new LogOperation.SetHardState(newHardState));
    }
    EntryId newHead = batch.head();
    if (newHead != null) {
      bounds = bounds.afterHead(newHead, batch.number());
      operations.add(new LogOperation.MoveHead(newHead));
    }
    if (batch.truncateFrom() != 0) {
      bounds = bounds.afterTruncation(batch.truncateFrom());
      operations.add(new LogOperation.TruncateFrom(batch.truncateFrom()));
    }
    if (!batch.entries().isEmpty()) {
      bounds = bounds.afterEntries(batch.entries(), batch.number());
      operations.add(new LogOperation.Append(batch.entries()));
    }
    return bounds;
  }

  private StoreFile segmentFor(int recordBytes) {
    StoreFile file = active;
    if (file != null
        && file.records() < limits.segmentRecordsMax()
        && activeBytes + recordBytes <= limits.segmentBytes()) {
      return file;
    }
    return startSegment();
  }

  /**
   * Starts the next segment. It gets its name only once it is durable, and nothing in it is
   * acknowledged before the name is durable too.
   */
  private StoreFile startSegment() {
    StoreFile previous = active;
    active = null;
    if (previous != null) {
      previous.close();
    }
    long number = newestSegment + 1;
    String name = FileNames.segment(number);
    SpareFiles.Blank blank =
        StoreFile.guarded(disk.describe(name), "creation", () -> spares.take(number));
    StoreFile.Growth growth = new StoreFile.Growth(limits.preallocateBytes(), memory);
    StoreFile file = StoreFile.createIn(blank.file(), disk.describe(name), number, growth);
    // Programs without identities may still read the files of an old store, never those of a new.
    int format = LogCodec.formatFor(newestSegment == 0 || hardState.store() != 0);
    file.put(
        LogCodec.encode(
            List.of(
                new LogOperation.SegmentStart(
                    format,
                    identity,
                    newestRecords,
                    hardState,
                    locations.head(),
                    locations.lastIndex()))));
    file.commit();
    try {
      disk.rename(blank.name(), name);
      disk.forceDirectory();
    } catch (IOException e) {
      throw StoreFile.ioFailure(disk.describe(name), "renaming the new segment", e);
    }
    active = file;
    activeBytes = 0;
    activeLetsSlotsWait = LogCodec.letsSlotsWait(format);
    activeSegment = number;
    newest = file.progress();
    newestSegment = number;
    newestRecords = file.records();
    segments.add(number);
    return file;
  }

  /** Deletes the segments that hold nothing of the log any more. */
  void deleteUnneededSegments() throws IOException {
    removeUnneededSegments(disk::delete);
  }

  /** See {@link StorageCore#tidy}. */
  void tidy() throws IOException {
    removeUnneededSegments(spares::keepOrDelete);
    double byBytes = (double) activeBytes / limits.segmentBytes();
    double byRecords = (double) newestRecords / limits.segmentRecordsMax();
    spares.prepare(newestSegment + 1, Math.min(1, Math.max(byBytes, byRecords)));
  }

  private interface Removal {
    void remove(String segment) throws IOException;
  }

  private void removeUnneededSegments(Removal removal) throws IOException {
    SortedSet<Long> unneeded = segments.headSet(locations.oldestSegment(newestSegment));
    if (unneeded.isEmpty()) {
      return;
    }
    for (long number : unneeded) {
      String name = FileNames.segment(number);
      if (number < firstReusableSegment) {
        disk.delete(name);
      } else {
        removal.remove(name);
      }
    }
    unneeded.clear();
    disk.forceDirectory();
  }

  /**
   * Leaves a last record without operations. So if the record before it is unreadable, it was
   * damaged, not torn, also for a version that does not read {@link LogEnd}. Nothing depends on
   * this record.
   */
  void close() {
    StoreFile file = active;
    active = null;
    try (file) {
      if (file != null) {
        markEnd();
        if (file.records() < StorageLimits.SEGMENT_RECORDS_CEILING) {
          file.put(Frame.allocate(0));
          file.commit();
        }
      }
    } finally {
      end.close();
    }
  }

  /** Closes the file without writing; for use after a failure. */
  void abandon() {
    end.close();
    StoreFile file = active;
    if (file != null) {
      active = null;
      file.close();
    }
  }

  EntryLocations locations() {
    return locations;
  }

  /** The segment being written; those below it are final. 0 before the first write. Any thread. */
  long activeSegment() {
    return activeSegment;
  }

  /** The extent of the log while batches are checked, before anything is written. */
  private record Bounds(EntryId head, long lastIndex) {
    Bounds afterHead(EntryId newHead, long batch) {
      if (newHead.index() < head.index()) {
        throw refused(batch, "moves the head from " + head + " back to " + newHead);
      }
      return new Bounds(newHead, Math.max(lastIndex, newHead.index()));
    }

    Bounds afterTruncation(long from) {
      return new Bounds(head, Math.min(lastIndex, Math.max(from - 1, head.index())));
    }

    Bounds afterEntries(List<Entry> entries, long batch) {
      long end = lastIndex;
      for (Entry entry : entries) {
        if (entry.index() != end + 1) {
          throw refused(batch, "appends entry " + entry.id() + " to a log that ends at " + end);
        }
        end++;
      }
      return new Bounds(head, end);
    }

    private static StorageException refused(long batch, String what) {
      return new StorageException(
          "batch "
              + batch
              + " "
              + what
              + ". It was not stored. Next step: stop this peer and report it; its data is"
              + " intact");
    }
  }
}
