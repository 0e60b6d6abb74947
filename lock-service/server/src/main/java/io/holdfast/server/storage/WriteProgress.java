package io.holdfast.server.storage;

import static io.holdfast.server.storage.PagedVolume.MAPDB_PAGE_BYTES;

import io.holdfast.server.storage.DiskFiles.DiskFile;
import java.io.IOException;
import java.util.Arrays;

/**
 * How far a file is written, so that another thread can read it as one commit left it.
 *
 * <p>To a slow reader, a growing segment looks damaged: it finds no record at the end, and later
 * finds records behind that. But a commit only adds slots behind those in use, and changes bytes
 * behind the last record. The writer announces both before it writes, and a {@link View} reads them
 * as the zeros that they were. Every other byte is the disk's, so damage there is still seen.
 */
final class WriteProgress {
  private final long number;

  /** Ends where the next record may begin. */
  private volatile Extent committed;

  /** Ends behind all that was ever written, copies included. */
  private volatile Extent begun;

  private record Extent(long records, long end) {}

  /**
   * @param number of the file
   * @param records that it holds already
   */
  WriteProgress(long number, long records) {
    this.number = number;
    this.committed = new Extent(records, 0);
    this.begun = committed;
  }

  long number() {
    return number;
  }

  /** The writer is about to write up to this record, and up to this offset. */
  void begin(long records, long end) {
    begun = new Extent(records, Math.max(end, begun.end()));
  }

  /**
   * What was begun is durable.
   *
   * @param tail where the next record may begin; 0 for MapDB's next page
   */
  void commit(long tail) {
    long end = tail != 0 ? tail : PagedVolume.roundUp(begun.end(), MAPDB_PAGE_BYTES);
    committed = new Extent(begun.records(), end);
  }

  /** The file as of now. Any thread. */
  View view() {
    return new View(committed);
  }

  /** The file as one commit left it, except that later commits hide its copies. */
  final class View {
    private final Extent seen;

    private View(Extent seen) {
      this.seen = seen;
    }

    long records() {
      return seen.records();
    }

    DiskFile of(DiskFile file) {
      return new DiskFile() {
        @Override
        public int read(long offset, byte[] into, int from, int length) throws IOException {
          int read = file.read(offset, into, from, length);
          Extent later = begun; // after the read, so that it covers all that the read can have met
          if (later.records() > seen.records()) {
            long firstSlot = StoreFile.slotOf(seen.records() + 1);
            long slotsEnd = StoreFile.slotOf(later.records() + 1);
            clear(into, from, read, firstSlot - offset, slotsEnd - offset);
            clear(into, from, read, seen.end() - offset, later.end() - offset);
          }
          return read;
        }

        @Override
        public long size() throws IOException {
          return file.size();
        }

        @Override
        public void write(long offset, byte[] bytes, int from, int length) {
          throw new UnsupportedOperationException("a view is read-only");
        }

        @Override
        public void force() {
          throw new UnsupportedOperationException("a view is read-only");
        }

        @Override
        public void close() throws IOException {
          file.close();
        }
      };
    }
  }

  /** Zeroes as much of a range, which counts from {@code from}, as lies within the length. */
  private static void clear(byte[] bytes, int from, int length, long start, long end) {
    long first = Math.max(start, 0);
    long last = Math.min(end, length);
    if (first < last) {
      Arrays.fill(bytes, from + (int) first, from + (int) last, (byte) 0);
    }
  }
}
