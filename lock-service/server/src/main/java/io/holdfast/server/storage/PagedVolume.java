package io.holdfast.server.storage;

import io.holdfast.server.storage.DiskFiles.DiskFile;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.mapdb.DataInput2;
import org.mapdb.volume.Volume;

/**
 * What MapDB writes to: slices of heap memory over one file. Nothing reaches the file before {@link
 * #flush()}, which writes the changed 4 KiB pages in ascending order; {@link #sync()} then forces
 * the file once. Slices are read from the file when first touched.
 *
 * <p>MapDB follows stored pointers. Each {@link #allowReads(long) read} is bounded, so that a
 * damaged chain of pointers ends in an exception instead of running for ever.
 */
final class PagedVolume extends Volume {
  static final int SECTOR_BYTES = 512;
  static final int PAGE_BYTES = 4096;
  static final int SLICE_BYTES = 64 * 1024;

  /** MapDB asks for room in pages of this size. */
  static final int MAPDB_PAGE_BYTES = 1 << 20;

  /**
   * MapDB changes its header and free lists with every record. No reader trusts them, so they reach
   * the file once, when it begins.
   */
  private static final int HEAD_PAGES = 8;

  /** MapDB keeps the slots of records before the records. */
  private static final int FIRST_PAGE_OF_RECORDS = MAPDB_PAGE_BYTES / PAGE_BYTES;

  private static final int PAGES_PER_SLICE = SLICE_BYTES / PAGE_BYTES;

  private static final int ZERO_BYTES = 256 * 1024;
  private static final byte[] ZEROS = new byte[ZERO_BYTES];
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
  private static final VarHandle INTS =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

  private final DiskFile file;
  private final int preallocateBytes;
  private final SliceMemory memory;
  private final List<byte @Nullable []> slices = new ArrayList<>();
  private final BitSet dirtyPages = new BitSet();
  private final BitSet slicesEverLoaded = new BitSet();
  private int loadedSlices;
  private long capacityBytes;

  /** The known length of the file. */
  private long fileBytes;

  private long readsAllowed = Long.MAX_VALUE;
  private boolean syncing;
  private boolean headWritten;
  private boolean slotsWait;

  /**
   * @param preallocateBytes the file grows by this many zeros at a time; 0 for growth by what is
   *     written
   */
  PagedVolume(DiskFile file, int preallocateBytes, SliceMemory memory) throws IOException {
    this.file = file;
    this.preallocateBytes = preallocateBytes;
    this.memory = memory;
    this.fileBytes = file.size();
    this.capacityBytes = roundUp(fileBytes, SLICE_BYTES);
  }

  /** From now on {@link #sync()} writes and forces; before, it does nothing. */
  void startSyncing() {
    syncing = true;
  }

  /** The length of the file, not rounded up as {@link #length()} is. */
  long fileBytes() {
    return fileBytes;
  }

  void allowReads(long bytes) {
    readsAllowed = bytes;
  }

  @Override
  public void ensureAvailable(long end) {
    if (end <= capacityBytes) {
      return;
    }
    capacityBytes = roundUp(end, SLICE_BYTES);
    if (preallocateBytes > 0 && capacityBytes > fileBytes) {
      fillWithZerosUpTo(capacityBytes);
      if (syncing) {
        // Else a crash may keep a slot that points beyond the file's end, which looks like damage.
        force();
      }
    }
  }

  /**
   * Fills MapDB's next page with zeros step by step, as fast as its present one is written. All
   * peers reach a page's end at about the same entry, so filling it only then would stall them all.
   */
  private void preallocateAheadOf(long writtenEnd) {
    if (preallocateBytes > 0) {
      fillWithZerosUpTo((writtenEnd + MAPDB_PAGE_BYTES) / preallocateBytes * preallocateBytes);
    }
  }

  private void fillWithZerosUpTo(long end) {
    try {
      writeZeros(file, fileBytes, end);
      fileBytes = Math.max(fileBytes, end);
    } catch (IOException e) {
      throw new UncheckedIOException("growth to " + end + " bytes failed", e);
    }
  }

  static void writeZeros(DiskFile file, long from, long end) throws IOException {
    for (long at = from; at < end; at += ZERO_BYTES) {
      file.write(at, ZEROS, 0, (int) Math.min(ZERO_BYTES, end - at));
    }
  }

  /** Whether {@link #flush()} writes records only; their slots then wait for a later one. */
  void letSlotsWait(boolean wait) {
    slotsWait = wait;
  }

  /** The end of the last page that the next {@link #flush()} writes. */
  long changedEnd() {
    return (long) dirtyPages.length() * PAGE_BYTES;
  }

  /** Writes the changed pages. */
  void flush() {
    if (headWritten) {
      dirtyPages.clear(0, HEAD_PAGES);
    }
    int from = slotsWait ? FIRST_PAGE_OF_RECORDS : 0;
    headWritten |= from == 0 && dirtyPages.get(0);
    for (int first = dirtyPages.nextSetBit(from); first >= 0; ) {
      int endOfSlice = (first / PAGES_PER_SLICE + 1) * PAGES_PER_SLICE;
      int end = Math.min(dirtyPages.nextClearBit(first), endOfSlice);
      long offset = (long) first * PAGE_BYTES;
      write(offset, slice(offset), (int) (offset % SLICE_BYTES), (end - first) * PAGE_BYTES);
      first = dirtyPages.nextSetBit(end);
    }
    preallocateAheadOf(changedEnd());
    dirtyPages.clear(from, Math.max(from, dirtyPages.length()));
    if (loadedSlices > memory.slicesKept()) {
      dropSlices();
    }
  }

  @Override
  public void sync() {
    if (!syncing) {
      return;
    }
    flush();
    force();
  }

  private void force() {
    try {
      file.force();
    } catch (IOException e) {
      throw new UncheckedIOException("fsync failed", e);
    }
  }

  private void write(long offset, byte[] bytes, int from, int length) {
    try {
      file.write(offset, bytes, from, length);
      fileBytes = Math.max(fileBytes, offset + length);
    } catch (IOException e) {
      throw new UncheckedIOException(
          "write of " + length + " bytes at offset " + offset + " failed", e);
    }
  }

  /** Keeps what is newer than the file: the head in the first slice, and slots that wait. */
  private void dropSlices() {
    loadedSlices = 0;
    for (int number = 0; number < slices.size(); number++) {
      int firstPage = number * PAGES_PER_SLICE;
      boolean changed = !dirtyPages.get(firstPage, firstPage + PAGES_PER_SLICE).isEmpty();
      if (number > 0 && !changed) {
        drop(number);
      } else if (slices.get(number) != null) {
        loadedSlices++;
      }
    }
  }

  private void drop(int number) {
    byte[] slice = slices.set(number, null);
    if (slice != null) {
      memory.giveBack(slice);
    }
  }

  private byte[] slice(long offset) {
    if (offset < 0 || offset >= capacityBytes) {
      throw new IndexOutOfBoundsException("offset " + offset + " of " + capacityBytes);
    }
    int number = (int) (offset / SLICE_BYTES);
    while (slices.size() <= number) {
      slices.add(null);
    }
    byte[] slice = slices.get(number);
    return slice != null ? slice : load(number);
  }

  private byte[] load(int number) {
    if (loadedSlices > memory.slicesKept() && dirtyPages.isEmpty()) {
      dropSlices();
    }
    byte[] slice = memory.take();
    long offset = (long) number * SLICE_BYTES;
    if (offset < fileBytes) {
      try {
        file.read(offset, slice, 0, SLICE_BYTES);
      } catch (IOException e) {
        throw new UncheckedIOException("read at offset " + offset + " failed", e);
      }
    }
    slices.set(number, slice);
    slicesEverLoaded.set(number);
    loadedSlices++;
    return slice;
  }

  /** Reads the slices that nothing has needed so far. */
  void readRest() {
    for (int number = 0; (long) number * SLICE_BYTES < fileBytes; number++) {
      if (!slicesEverLoaded.get(number)) {
        byte[] unused = slice((long) number * SLICE_BYTES);
      }
    }
  }

  private byte[] sliceToChange(long offset, int length) {
    byte[] slice = slice(offset);
    markChanged(offset, offset + length);
    return slice;
  }

  /** Makes the next {@link #flush()} write the pages of a range. */
  void markChanged(long from, long to) {
    dirtyPages.set((int) (from / PAGE_BYTES), (int) ((to - 1) / PAGE_BYTES) + 1);
  }

  private void spend(long bytes) {
    readsAllowed -= Math.max(bytes, Long.BYTES);
    if (readsAllowed < 0) {
      throw new IndexOutOfBoundsException("a record extends past the end of its file");
    }
  }

  @Override
  public void putLong(long offset, long value) {
    LONGS.set(sliceToChange(offset, Long.BYTES), (int) (offset % SLICE_BYTES), value);
  }

  @Override
  public void putInt(long offset, int value) {
    INTS.set(sliceToChange(offset, Integer.BYTES), (int) (offset % SLICE_BYTES), value);
  }

  @Override
  public void putByte(long offset, byte value) {
    sliceToChange(offset, 1)[(int) (offset % SLICE_BYTES)] = value;
  }

  @Override
  public void putData(long offset, byte[] source, int from, int size) {
    int done = 0;
    while (done < size) {
      int at = (int) ((offset + done) % SLICE_BYTES);
      int length = Math.min(size - done, SLICE_BYTES - at);
      System.arraycopy(source, from + done, sliceToChange(offset + done, length), at, length);
      done += length;
    }
  }

  @Override
  public void putData(long offset, ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.get(bytes);
    putData(offset, bytes, 0, bytes.length);
  }

  @Override
  public void clear(long start, long end) {
    for (long at = start; at < end; ) {
      int within = (int) (at % SLICE_BYTES);
      int length = (int) Math.min(end - at, SLICE_BYTES - within);
      Arrays.fill(sliceToChange(at, length), within, within + length, (byte) 0);
      at += length;
    }
  }

  @Override
  public long getLong(long offset) {
    spend(Long.BYTES);
    return (long) LONGS.get(slice(offset), (int) (offset % SLICE_BYTES));
  }

  @Override
  public int getInt(long offset) {
    spend(Integer.BYTES);
    return (int) INTS.get(slice(offset), (int) (offset % SLICE_BYTES));
  }

  @Override
  public byte getByte(long offset) {
    spend(1);
    return slice(offset)[(int) (offset % SLICE_BYTES)];
  }

  @Override
  public void getData(long offset, byte[] into, int from, int size) {
    spend(size);
    int done = 0;
    while (done < size) {
      int at = (int) ((offset + done) % SLICE_BYTES);
      int length = Math.min(size - done, SLICE_BYTES - at);
      System.arraycopy(slice(offset + done), at, into, from + done, length);
      done += length;
    }
  }

  /** The last byte of a range that is not zero, or -1. */
  long lastNonZero(long from, long to) {
    long end = to;
    while (end > from) {
      long start = Math.max(from, (end - 1) / SLICE_BYTES * SLICE_BYTES);
      byte[] slice = slice(start);
      int within = (int) (start % SLICE_BYTES);
      int length = (int) (end - start);
      if (Arrays.mismatch(slice, within, within + length, ZEROS, 0, length) >= 0) {
        int last = within + length - 1;
        while (slice[last] == 0) {
          last--;
        }
        return start + last - within;
      }
      end = start;
    }
    return -1;
  }

  @Override
  public DataInput2 getDataInput(long offset, int size) {
    byte[] bytes = new byte[size];
    getData(offset, bytes, 0, size);
    return new DataInput2.ByteArray(bytes);
  }

  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      for (int number = 0; number < slices.size(); number++) {
        drop(number);
      }
      try {
        file.close();
      } catch (IOException e) {
        throw new UncheckedIOException("close failed", e);
      }
    }
  }

  @Override
  public long length() {
    return capacityBytes;
  }

  @Override
  public void truncate(long size) {
    throw new UnsupportedOperationException("files are append-only");
  }

  @Override
  public int sliceSize() {
    return -1;
  }

  @Override
  public boolean isSliced() {
    return false;
  }

  @Override
  public boolean isReadOnly() {
    return false;
  }

  /** There is no file to return: it belongs to this volume. */
  @Override
  public @Nullable File getFile() {
    return null;
  }

  @Override
  public boolean getFileLocked() {
    return false;
  }

  static long endOfMapDbPage(long offset) {
    return (offset / MAPDB_PAGE_BYTES + 1) * MAPDB_PAGE_BYTES;
  }

  static long roundUp(long value, long multiple) {
    return (value + multiple - 1) / multiple * multiple;
  }
}
