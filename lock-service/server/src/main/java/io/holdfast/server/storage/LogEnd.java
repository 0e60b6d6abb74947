package io.holdfast.server.storage;

import io.holdfast.raft.spi.StorageException;
import io.holdfast.server.storage.DiskFiles.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The file that names the last record that may have been acknowledged.
 *
 * <p>A segment alone cannot show where it ends: a last record whose sectors were lost later looks
 * exactly like one that a power cut tore. Whatever is unreadable up to the position in this file is
 * damage, so a position is written only after its record is durable. A record without a {@link
 * RecordCopies copy} is acknowledged only when its position is durable too. For one with a copy the
 * position is written without an fsync: it survives the process, and a power cut only after the
 * next {@link #sync}.
 *
 * <p>A durable position is stored twice, in different pages, and the higher readable copy counts.
 * So one damaged or stale sector here does not hide it. A position is only a lower bound, and stays
 * true when a version that does not know this file writes further segments.
 *
 * <p>Owned by the thread that commits.
 */
final class LogEnd {
  private static final int COPIES = 2;
  private static final int BODY_BYTES = 2 * Long.BYTES;
  private static final int COPY_BYTES = Frame.sizeOf(BODY_BYTES);

  /** In frames; no segment has this number. */
  private static final long FILE_NUMBER = 0;

  private final DiskFiles disk;
  private final String description;
  private final byte[] pages = new byte[COPIES * PagedVolume.PAGE_BYTES];
  private @Nullable DiskFile file;
  private @Nullable Position notDurable;

  /** A record of a segment. */
  record Position(long segment, long record) {
    /** Before every record. */
    static final Position NONE = new Position(0, 0);

    private static final Comparator<Position> ORDER =
        Comparator.comparingLong(Position::segment).thenComparingLong(Position::record);
  }

  LogEnd(DiskFiles disk) {
    this.disk = disk;
    this.description = disk.describe(FileNames.LOG_END);
  }

  /**
   * The stored position; {@link Position#NONE} in a directory without the file. Changes nothing.
   *
   * @throws StorageException if no copy is readable
   */
  Position read(Set<String> names) {
    return names.contains(FileNames.LOG_END) ? readCopies(new ArrayList<>()) : Position.NONE;
  }

  /** Reads the file as a start would, but tolerates no read error. */
  void requireIntact() {
    List<IOException> readErrors = new ArrayList<>();
    Position unused = readCopies(readErrors);
    requireNone(readErrors);
  }

  private Position readCopies(List<IOException> readErrors) {
    Position highest = Position.NONE;
    try (DiskFile found = disk.open(FileNames.LOG_END)) {
      for (int copy = 0; copy < COPIES; copy++) {
        byte[] stored = new byte[COPY_BYTES];
        try {
          found.read((long) copy * PagedVolume.PAGE_BYTES, stored, 0, COPY_BYTES);
        } catch (DiskFiles.UnreadableException e) {
          readErrors.add(e);
          continue;
        }
        ByteBuffer body = Frame.open(stored, FILE_NUMBER, 1);
        Position position = body == null ? highest : new Position(body.getLong(), body.getLong());
        highest = Position.ORDER.compare(position, highest) > 0 ? position : highest;
      }
    } catch (IOException e) {
      throw StoreFile.ioFailure(description, "reading", e);
    }
    if (highest.equals(Position.NONE)) {
      requireNone(readErrors);
      throw StoreFile.damaged(
          description, "both copies of the log's end marker are unreadable", null);
    }
    return highest;
  }

  private void requireNone(List<IOException> readErrors) {
    if (!readErrors.isEmpty()) {
      throw StoreFile.ioFailure(description, "reading", readErrors.get(0));
    }
  }

  /**
   * Stores a position durably, and creates the file if it is missing.
   *
   * @param position of a record that is durable, in a segment whose name is durable
   */
  void moveTo(Position position) {
    byte[] sealed = seal(position);
    for (int copy = 0; copy < COPIES; copy++) {
      System.arraycopy(sealed, 0, pages, copy * PagedVolume.PAGE_BYTES, COPY_BYTES);
    }
    try {
      writeDurably(file());
      notDurable = null;
    } catch (IOException e) {
      throw failure(position, e);
    }
  }

  /**
   * Like {@link #moveTo}, but leaves it to the kernel when the position reaches the disk. That may
   * happen in the middle of a later write, so the second copy is left alone.
   */
  void moveWithoutFsync(Position position) {
    try {
      file().write(0, seal(position), 0, COPY_BYTES);
      notDurable = position;
    } catch (IOException e) {
      throw failure(position, e);
    }
  }

  /** Makes the newest position durable, unless it is. */
  void sync() {
    if (notDurable != null) {
      moveTo(notDurable);
    }
  }

  private static byte[] seal(Position position) {
    ByteBuffer frame =
        Frame.allocate(BODY_BYTES).putLong(position.segment()).putLong(position.record());
    return Frame.seal(frame, FILE_NUMBER, 1, 0);
  }

  private StorageException failure(Position position, IOException cause) {
    String segment = disk.describe(FileNames.segment(position.segment()));
    return StoreFile.ioFailure(
        description,
        "writing the end marker for record " + position.record() + " of " + segment,
        cause);
  }

  private DiskFile file() throws IOException {
    if (file == null) {
      file = openOrCreate();
    }
    return file;
  }

  /** The file gets its name only when it is readable, so that no crash looks like damage. */
  private DiskFile openOrCreate() throws IOException {
    if (!disk.list().contains(FileNames.LOG_END)) {
      String temporary = FileNames.temporary(FileNames.LOG_END);
      try (DiskFile created = disk.create(temporary)) {
        writeDurably(created);
      }
      disk.rename(temporary, FileNames.LOG_END);
      disk.forceDirectory();
    }
    return disk.open(FileNames.LOG_END);
  }

  private void writeDurably(DiskFile target) throws IOException {
    target.write(0, pages, 0, pages.length);
    target.force();
  }

  void close() {
    DiskFile open = file;
    file = null;
    if (open != null) {
      try {
        open.close();
      } catch (IOException e) {
        throw StoreFile.ioFailure(description, "close", e);
      }
    }
  }
}
