package io.holdfast.server.storage;

import static io.holdfast.server.storage.PagedVolume.PAGE_BYTES;
import static io.holdfast.server.storage.PagedVolume.SECTOR_BYTES;
import static io.holdfast.server.storage.PagedVolume.endOfMapDbPage;
import static io.holdfast.server.storage.PagedVolume.roundUp;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Copies of a segment's two newest records, in the unused space ahead of them. A record and its
 * copy reach the disk with one write and one fsync. Either of them restores the record; if both are
 * unreadable, it was never acknowledged. A copy also proves that all earlier records were durable.
 *
 * <pre>
 * | ... 7 8 9 zeros          | zeros   copy of 9   copy of 8   zeros |
 *   one page of 4 KiB          the next page
 * </pre>
 *
 * <ul>
 *   <li>A copy shares no page with its record, so that one bad sector of either size spares one.
 *   <li>A commit leaves the sectors of the previous copy as they are, because it may be torn. It
 *       erases the copy before that.
 *   <li>A record is written over durable zeros only, and zeros follow it. So a torn record has a
 *       zero sector, and to versions that know no copies they look like part of a torn write.
 * </ul>
 *
 * <p>Owned by one thread.
 */
final class RecordCopies {
  /** Beyond this, the additional bytes cost about as much as a second fsync. */
  static final int RECORD_BYTES_MAX = 16 * 1024;

  /** Space between a record and its copy, in addition to that for two of the largest records. */
  private static final int HEADROOM_BYTES = 1536;

  /** With each record, the largest size seen is reduced by one part in so many. */
  private static final int DECAY = 32;

  private final PagedVolume volume;
  private Sectors older = Sectors.NONE;
  private Sectors newer = Sectors.NONE;
  private int largestBytes;

  /** Whole sectors of the file. */
  private record Sectors(long start, long end) {
    static final Sectors NONE = new Sectors(0, 0);

    static Sectors from(long offset, int bytes) {
      long start = roundUp(offset, SECTOR_BYTES);
      return new Sectors(start, start + roundUp(bytes, SECTOR_BYTES));
    }

    boolean overlap(long from, long to) {
      return start < to && from < end;
    }
  }

  RecordCopies(PagedVolume volume) {
    this.volume = volume;
  }

  /**
   * Adds the copy of a record that is about to be put at an offset.
   *
   * @return false, with the volume unchanged, if the record is too large, would reach an earlier
   *     copy, or is too near the end of MapDB's page
   */
  boolean add(long offset, byte[] record) {
    if (record.length > RECORD_BYTES_MAX) {
      return false;
    }
    largestBytes = Math.max(record.length, largestBytes - largestBytes / DECAY);
    long end = offset + record.length;
    long earliest = Math.max(roundUp(end, PAGE_BYTES), end + HEADROOM_BYTES + 2L * largestBytes);
    Sectors copy = Sectors.from(earliest, record.length);
    if (newer.overlap(copy.start(), copy.end())) {
      copy = Sectors.from(newer.end(), record.length);
    }
    boolean reachesCopy = older.overlap(offset, end + 1) || newer.overlap(offset, end + 1);
    if (reachesCopy || copy.end() > endOfMapDbPage(offset)) {
      return false;
    }
    // Adjacent pages are one request to the disk, so the unchanged ones in between are written too.
    volume.markChanged(offset, Math.max(older.end(), copy.end()));
    volume.clear(older.start(), older.end());
    volume.putData(copy.start(), record, 0, record.length);
    older = newer;
    newer = copy;
    return true;
  }

  /**
   * Leaves the present copies in the file for good.
   *
   * @return the offset at which the next record must begin, or 0 if there were no copies. It is the
   *     end of MapDB's page or no sector's start, so that {@link #find} does not take that record
   *     for a copy.
   */
  long leaveBehind() {
    long end = Math.max(older.end(), newer.end());
    older = Sectors.NONE;
    newer = Sectors.NONE;
    return end % PagedVolume.MAPDB_PAGE_BYTES == 0 ? end : end + Frame.UNIT_BYTES;
  }

  /**
   * The intact copy of a record, or null.
   *
   * @param written the file's bytes from the offset at which the record belongs
   */
  static byte @Nullable [] find(byte[] written, long offset, long fileNumber, long record) {
    int at = (int) (roundUp(offset + 1, SECTOR_BYTES) - offset);
    while (at < written.length) {
      byte[] copy = copyAt(written, at, fileNumber, record);
      if (copy != null) {
        return copy;
      }
      // Clients choose what earlier copies contain, so an intact one is skipped as a whole.
      byte[] earlier = copyAt(written, at, fileNumber, record - 1);
      earlier = earlier != null ? earlier : copyAt(written, at, fileNumber, record - 2);
      at += earlier == null ? SECTOR_BYTES : (int) roundUp(earlier.length, SECTOR_BYTES);
    }
    return null;
  }

  private static byte @Nullable [] copyAt(byte[] written, int at, long fileNumber, long record) {
    byte[] header = Arrays.copyOfRange(written, at, at + Frame.HEADER_BYTES);
    int size = Frame.sizeByHeader(header, fileNumber, record);
    if (size <= 0 || size > RECORD_BYTES_MAX) {
      return null;
    }
    byte[] copy = Arrays.copyOfRange(written, at, at + size);
    return Frame.open(copy, fileNumber, record) == null ? null : copy;
  }
}
