package io.holdfast.server.storage;

import static io.holdfast.server.storage.PagedVolume.MAPDB_PAGE_BYTES;

import io.holdfast.server.storage.DiskFiles.DiskFile;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * The files of the next segments. To fill a new file with zeros stalls a disk, and so does the
 * deletion of an old one. So old segments are used again, and the next file gets its zeros step by
 * step while the present segment fills.
 *
 * <p>A spare has a temporary name, so recovery never reads it. If an operator deletes it, the log
 * takes another file. Owned by the thread that commits.
 */
final class SpareFiles {
  private static final int SPARES_MAX = 2;

  /** MapDB's page of slots and its first page of records. */
  private static final long NEW_FILE_BYTES = 2L * MAPDB_PAGE_BYTES;

  /** Until the segment is so full, the one before it has time to become a spare. */
  private static final double CLEARED_FROM_FULLNESS = 0.5;

  private final DiskFiles disk;
  private final StorageLimits limits;
  private final Queue<Spare> spares = new ArrayDeque<>();

  /** So much of the first spare is durable zeros. */
  private long clearedBytes;

  private record Spare(String name, long bytes) {}

  /** An open file that holds nothing but durable zeros. */
  record Blank(String name, DiskFile file) {}

  SpareFiles(DiskFiles disk, StorageLimits limits) {
    this.disk = disk;
    this.limits = limits;
  }

  /**
   * Keeps a segment that is no longer needed, or deletes it. The caller forces the directory next:
   * else a crash could leave zeros under the name of a segment.
   */
  void keepOrDelete(String segment) throws IOException {
    long bytes;
    try (DiskFile file = disk.open(segment)) {
      bytes = file.size();
    } catch (NoSuchFileException deleted) {
      return;
    }
    boolean heldHugeBatch = bytes > limits.segmentBytes() + 2 * NEW_FILE_BYTES;
    if (heldHugeBatch || spares.size() == SPARES_MAX) {
      disk.delete(segment);
    } else {
      Spare spare = new Spare(FileNames.temporary(segment), bytes);
      disk.rename(segment, spare.name());
      spares.add(spare);
    }
  }

  /**
   * Writes the zeros that are due by now.
   *
   * @param segment the number of the next segment
   * @param fullness of the present segment, 0 to 1
   */
  void prepare(long segment, double fullness) throws IOException {
    double part = (fullness - CLEARED_FROM_FULLNESS) / (1 - CLEARED_FROM_FULLNESS);
    if (part <= 0) {
      return;
    }
    Spare next = first(segment);
    long dueBytes = (long) (part * next.bytes());
    if (dueBytes > clearedBytes) {
      long end = PagedVolume.roundUp(dueBytes, limits.preallocateBytes());
      try (DiskFile file = disk.open(next.name())) {
        clear(file, Math.min(end, next.bytes()));
      } catch (NoSuchFileException deleted) {
        forgetFirst();
      }
    }
  }

  /** Gives away the file for a segment; the caller renames it. */
  Blank take(long segment) throws IOException {
    while (!spares.isEmpty()) {
      Spare next = spares.element();
      try (DiskFile file = disk.open(next.name())) {
        clear(file, PagedVolume.roundUp(file.size(), PagedVolume.SLICE_BYTES));
        return new Blank(next.name(), disk.open(next.name()));
      } catch (NoSuchFileException deleted) {
        // Another file will do.
      } finally {
        forgetFirst();
      }
    }
    String name = FileNames.temporary(FileNames.segment(segment));
    return new Blank(name, disk.create(name));
  }

  void deleteAll() throws IOException {
    while (!spares.isEmpty()) {
      disk.delete(spares.element().name());
      forgetFirst();
    }
  }

  private Spare first(long segment) throws IOException {
    if (spares.isEmpty()) {
      Spare spare = new Spare(FileNames.temporary(FileNames.segment(segment)), NEW_FILE_BYTES);
      disk.create(spare.name()).close();
      spares.add(spare);
    }
    return spares.element();
  }

  private void clear(DiskFile file, long end) throws IOException {
    if (clearedBytes < end) {
      PagedVolume.writeZeros(file, clearedBytes, end);
      file.force();
      clearedBytes = end;
    }
  }

  private void forgetFirst() {
    spares.remove();
    clearedBytes = 0;
  }
}
