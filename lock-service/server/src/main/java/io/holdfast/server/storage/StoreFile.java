package io.holdfast.server.storage;

import static io.holdfast.server.storage.PagedVolume.MAPDB_PAGE_BYTES;
import static io.holdfast.server.storage.PagedVolume.SECTOR_BYTES;
import static io.holdfast.server.storage.PagedVolume.endOfMapDbPage;

import com.google.common.base.Throwables;
import io.holdfast.raft.spi.StorageException;
import io.holdfast.server.storage.DiskFiles.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.mapdb.DataIO;
import org.mapdb.Serializer;
import org.mapdb.StoreDirect;
import org.mapdb.volume.VolumeFactory;

/**
 * One MapDB file used append-only: records get the ids 1, 2, 3 ... and are never changed. So MapDB
 * writes only to space it never used before, and a crash can harm only the record being written
 * (StoreDirectAbstract.allocateRecid and allocateData of MapDB 3.1.0).
 *
 * <p>A record is found by its slot, a pointer that MapDB keeps in another part of the file. So that
 * a commit is one write and not two, the slot of a record may reach the file later if the record
 * <em>follows</em> the one before it: it begins where that one ends, and in the same page of MapDB.
 * It is then found by that place. What does not follow never begins in the sector where the record
 * before it ends.
 *
 * <p>Owned by one thread.
 */
final class StoreFile implements Closeable {
  /** Unchanged slices of 64 KiB a reader keeps: 4 MiB. */
  private static final int KEPT_SLICES_OF_READER = 64;

  /** Where MapDB keeps the end of its records: StoreDirectJava.DATA_TAIL_OFFSET. */
  private static final long DATA_TAIL = 24;

  /** MapDB's lists of free space: StoreDirectJava.RECID_LONG_STACK up to HEAD_END. */
  private static final long FREE_LISTS = 64;

  private static final long FREE_LISTS_END = FREE_LISTS + 8L * (1 + 0xFFF0 / 16) + 32;

  /** Where MapDB keeps the slot of record 1. */
  private static final long FIRST_SLOT = FREE_LISTS_END + 16;

  /** Longer records are chains of pieces: StoreDirectJava.MAX_RECORD_SIZE. */
  private static final int UNLINKED_BYTES_MAX = 0xFFF0;

  private static final long SLOTS_END = 1 << 20;
  private static final long SLOT_LINKED = 0x8;
  private static final long SLOT_OFFSET = 0x0000_FFFF_FFFF_FFF0L;
  private static final int SLOT_SIZE_SHIFT = 48;

  private final String description;
  private final long number;
  private final PagedVolume volume;
  private final StoreDirect store;
  private final RecordCopies copies;
  private final WriteProgress progress;
  private long records;

  /** Space between records that holds only copies and zeros. */
  private long skippedBytes;

  /** The last record whose end was needed, and that end: 0 if no record can follow it. */
  private long endedRecord;

  private long endOfRecord;

  /** Whether every record since the last commit follows the one before it. */
  private boolean allFollow = true;

  /**
   * How a new file grows.
   *
   * @param preallocateBytes by how many zeros at a time; 0 for growth by what is written
   * @param memory for the parts of the file that are in use
   */
  record Growth(int preallocateBytes, SliceMemory memory) {}

  /** The bytes of an unreadable record, taken from its copy, and where they belong. */
  record Repair(long record, long offset, ByteBuffer bytes) {}

  private StoreFile(
      String description, long number, PagedVolume volume, boolean exists, long records) {
    this.description = description;
    this.number = number;
    this.volume = volume;
    this.copies = new RecordCopies(volume);
    this.progress = new WriteProgress(number, records);
    this.records = records;
    this.store =
        new StoreDirect(
            null,
            VolumeFactory.wrap(volume, exists),
            false,
            0,
            false,
            0,
            MAPDB_PAGE_BYTES,
            0,
            false,
            false,
            false,
            false,
            true,
            false);
  }

  /**
   * @param temporary what the file is called until it is renamed
   * @param name what it will be called; messages use this name
   * @param number identifies the file inside its records, so that no record passes for one of
   *     another file
   * @param growth how the file grows
   */
  static StoreFile create(
      DiskFiles disk, String temporary, String name, long number, Growth growth) {
    String description = disk.describe(name);
    DiskFile empty = guarded(description, "creation", () -> disk.create(temporary));
    return createIn(empty, description, number, growth);
  }

  /** Like {@link #create}, in a file that holds nothing but durable zeros. */
  static StoreFile createIn(DiskFile blank, String description, long number, Growth growth) {
    return guarded(
        description,
        "creation",
        () -> {
          PagedVolume volume = new PagedVolume(blank, growth.preallocateBytes(), growth.memory());
          StoreFile file = new StoreFile(description, number, volume, false, 0);
          volume.startSyncing();
          return file;
        });
  }

  /** Opens a file for {@link #get}. Nothing is ever written to it. */
  static StoreFile open(DiskFiles disk, String name, long number) throws IOException {
    return open(disk, name, number, UnaryOperator.identity());
  }

  /**
   * @param view through which the file is read
   */
  static StoreFile open(DiskFiles disk, String name, long number, UnaryOperator<DiskFile> view)
      throws IOException {
    StoreFile file = readHeader(view.apply(disk.open(name)), disk.describe(name), number);
    if (file == null) {
      throw damaged(disk.describe(name), "its MapDB header is unreadable", null);
    }
    return file;
  }

  /** Like {@link #open}, but returns null if this is no MapDB file. */
  static @Nullable StoreFile openIfReadable(DiskFiles disk, String name, long number)
      throws IOException {
    return readHeader(disk.open(name), disk.describe(name), number);
  }

  private static @Nullable StoreFile readHeader(DiskFile file, String description, long number)
      throws IOException {
    try {
      PagedVolume volume = new PagedVolume(file, 0, new SliceMemory(KEPT_SLICES_OF_READER));
      return new StoreFile(description, number, volume, true, 0);
    } catch (UncheckedIOException e) {
      file.close();
      throw ioFailure(description, "opening", e);
    } catch (RuntimeException | AssertionError e) {
      file.close();
      return null;
    }
  }

  /** Appends a record; {@link #commit} makes it durable. */
  void put(ByteBuffer frame) {
    boolean unused = put(frame, false);
  }

  /**
   * Appends a record and makes it durable with one fsync. If it follows, its slot may reach the
   * file later.
   *
   * @return whether the record has a {@link RecordCopies copy}
   */
  boolean commitWithCopy(ByteBuffer frame) {
    boolean copied = put(frame, true);
    volume.letSlotsWait(allFollow);
    commit();
    volume.letSlotsWait(false);
    return copied;
  }

  private boolean put(ByteBuffer frame, boolean wantsCopy) {
    long record = records + 1;
    byte[] bytes = Frame.seal(frame, number, record, records);
    return guarded(
        description,
        "record " + record,
        () -> {
          boolean canFollow = endOfRecord != 0 && endOfRecord == dataTail();
          boolean copied = wantsCopy && canFollow && copies.add(endOfRecord, bytes);
          if (!copied) {
            skipCopies();
          }
          requireId(record, put(record, bytes));
          records = record;
          return copied;
        });
  }

  private void requireId(long record, long stored) {
    if (stored != record) {
      throw new StorageException(
          description
              + ": MapDB returned record id "
              + stored
              + " where "
              + record
              + " was expected. Stop this peer and report it; its data is unchanged");
    }
  }

  private long put(long record, byte[] bytes) {
    if (bytes.length > UNLINKED_BYTES_MAX) {
      beginNextSector();
    }
    long stored = store.put(bytes, Serializer.BYTE_ARRAY_NOSIZE);
    long pointer = volume.getLong(slotOf(record));
    boolean follows = endOfRecord != 0 && (pointer & SLOT_OFFSET) == endOfRecord;
    if (!follows) {
      // MapDB began a page and keeps the rest of the last one in a list. From there it would take
      // space for a later record, which would not lie behind all others then.
      for (long list = FREE_LISTS; list < FREE_LISTS_END; list += Long.BYTES) {
        volume.putLong(list, DataIO.parity4Set(0));
      }
    }
    allFollow &= follows;
    endedRecord = record;
    endOfRecord = endByPointer(pointer);
    return stored;
  }

  private void beginNextSector() {
    long tail = dataTail();
    if (tail != 0) {
      moveDataTail((tail / SECTOR_BYTES + 1) * SECTOR_BYTES);
    }
  }

  private void skipCopies() {
    long end = copies.leaveBehind();
    if (end != 0) {
      skippedBytes += end - dataTail();
      moveDataTail(end);
    }
  }

  private long dataTail() {
    return volume.getLong(DATA_TAIL) & SLOT_OFFSET;
  }

  private void moveDataTail(long offset) {
    volume.putLong(DATA_TAIL, DataIO.parity4Set(endAt(offset)));
  }

  /** Writes the new records, and forces the file once. */
  void commit() {
    guarded(
        description,
        "commit of record " + records,
        () -> {
          progress.begin(records, volume.changedEnd());
          store.commit();
          progress.commit(dataTail());
          return records;
        });
    allFollow = true;
  }

  /** Writes the new records without forcing them. */
  void flush() {
    guarded(
        description,
        "write up to record " + records,
        () -> {
          volume.flush();
          return records;
        });
  }

  long records() {
    return records;
  }

  /** Follows the commits; a {@link #flush} is not announced. */
  WriteProgress progress() {
    return progress;
  }

  long skippedBytes() {
    return skippedBytes;
  }

  /** The body of a record, or null if the record is missing or damaged. */
  @Nullable ByteBuffer get(long record) {
    ByteBuffer body = getBySlot(record);
    return body != null ? body : read(record, () -> readFollowing(record));
  }

  private @Nullable ByteBuffer getBySlot(long record) {
    return read(record, () -> store.get(record, Serializer.BYTE_ARRAY_NOSIZE));
  }

  /** Whether the slot of a readable record is damaged, so that the record's end is unknown. */
  boolean hasWrongSlot(long record) {
    return readSlot(record) != 0 && getBySlot(record) == null;
  }

  /**
   * Replaces an unreadable record by its copy, in memory only. The record before it must be
   * readable and have no {@link #hasWrongSlot wrong slot}.
   *
   * @return null if there is no intact copy
   */
  @Nullable Repair restoreFromCopy(long record) {
    long offset = endOf(record - 1);
    byte[] copy =
        offset == 0 ? null : RecordCopies.find(writtenFrom(offset), offset, number, record);
    if (copy == null) {
      return null;
    }
    volume.putData(offset, copy, 0, copy.length);
    return new Repair(record, offset, ByteBuffer.wrap(copy));
  }

  private @Nullable ByteBuffer read(long record, Supplier<byte @Nullable []> place) {
    byte @Nullable [] stored;
    try {
      volume.allowReads(volume.length() + SLOTS_END);
      stored = place.get();
    } catch (UncheckedIOException e) {
      throw ioFailure(description, "reading record " + record, e);
    } catch (StorageException unreadableSlot) {
      throw unreadableSlot;
    } catch (RuntimeException | AssertionError e) {
      // MapDB reports a bad pointer with many kinds of exceptions, and also with assertion errors.
      return null;
    } finally {
      volume.allowReads(Long.MAX_VALUE);
    }
    return stored == null ? null : Frame.open(stored, number, record);
  }

  private byte @Nullable [] readFollowing(long record) {
    long offset = endOf(record - 1);
    int size = offset == 0 ? -1 : sizeAt(offset, record);
    return size < 0 ? null : bytesAt(offset, size);
  }

  /** Where a record that follows this one begins; 0 if none can. */
  private long endOf(long record) {
    long known = record;
    while (known > 0 && known != endedRecord && readSlot(known) == 0) {
      known--;
    }
    if (known == 0) {
      return 0;
    }
    long end = known == endedRecord ? endOfRecord : endByPointer(readSlot(known));
    while (known < record && end != 0) {
      known++;
      int size = sizeAt(end, known);
      end = size < 0 ? 0 : endAt(end + size);
    }
    endedRecord = record;
    endOfRecord = end;
    return end;
  }

  private static long endByPointer(long pointer) {
    boolean linked = (pointer & SLOT_LINKED) != 0;
    return linked ? 0 : endAt((pointer & SLOT_OFFSET) + (pointer >>> SLOT_SIZE_SHIFT));
  }

  private static long endAt(long offset) {
    return offset % MAPDB_PAGE_BYTES == 0 ? 0 : offset;
  }

  /** The size of a record that follows another, by its header; -1 if it is not there. */
  private int sizeAt(long offset, long record) {
    int size = Frame.sizeByHeader(bytesAt(offset, Frame.HEADER_BYTES), number, record);
    return size <= MAPDB_PAGE_BYTES - offset % MAPDB_PAGE_BYTES ? size : -1;
  }

  private byte[] bytesAt(long offset, int size) {
    byte[] bytes = new byte[size];
    volume.getData(offset, bytes, 0, size);
    return bytes;
  }

  /** Reads the parts of the file that nothing has needed so far. */
  void readRest() {
    volume.readRest();
  }

  /** The highest record id with any trace in the file; 0 if there is none. */
  long lastTrace() {
    return guarded(
        description,
        "reading the record index",
        () -> {
          long lastByte = volume.lastNonZero(FIRST_SLOT, Math.min(SLOTS_END, volume.length()));
          return lastByte < 0 ? 0 : (lastByte - FIRST_SLOT) / Long.BYTES + 1;
        });
  }

  /**
   * Whether a crash tore an unreadable record: then its slot or one of its sectors still holds the
   * zeros that the file was filled with.
   *
   * @param slotsWait whether the record may be whole although it has no slot
   */
  boolean isTorn(long record, boolean slotsWait) {
    long pointer = readSlot(record);
    if (pointer == 0) {
      return !slotsWait || isTornWithoutSlot(record);
    }
    if (Long.bitCount(pointer) % 2 == 0) {
      return false;
    }
    try {
      volume.allowReads(2 * volume.length());
      while (true) {
        long offset = pointer & SLOT_OFFSET;
        if (hasZeroSector(offset, (int) (pointer >>> SLOT_SIZE_SHIFT))) {
          return true;
        }
        if ((pointer & SLOT_LINKED) == 0) {
          return false;
        }
        pointer = volume.getLong(offset);
      }
    } catch (IndexOutOfBoundsException e) {
      return false;
    } finally {
      volume.allowReads(Long.MAX_VALUE);
    }
  }

  private boolean isTornWithoutSlot(long record) {
    long offset = endOf(record - 1);
    if (offset == 0) {
      return true; // It would have a slot.
    }
    byte[] written = writtenFrom(offset);
    if (written.length == 0) {
      return true;
    }
    int size = Frame.sizeByHeader(written, number, record);
    if (size > 0 && size <= written.length) {
      return hasZeroSector(offset, size);
    }
    boolean endsWithSector = (offset + written.length) % SECTOR_BYTES == 0;
    boolean isCutOff = endsWithSector && (size > 0 || written.length < Frame.HEADER_BYTES);
    return hasZeroSector(offset, written.length)
        || (isCutOff && !Frame.isWholeButForItsLength(written, number, record));
  }

  /**
   * Whether the file ends within the last page that holds records. A page is durable in its whole
   * length before anything is written to it.
   */
  boolean isCut() {
    return volume.fileBytes() < endOfMapDbPage(lastPage());
  }

  /**
   * Whether a later record or its copy was begun, which shows that this one was durable. The last
   * page may hold nothing but a torn write, so this record's own page is searched too.
   */
  boolean hasRecordAfter(long record) {
    long offset = endOf(record - 1);
    long lastPage = lastPage();
    return Frame.hasHeaderAfter(writtenFrom(lastPage), number, record)
        || (offset != 0
            && offset < lastPage
            && Frame.hasHeaderAfter(writtenFrom(offset), number, record));
  }

  private long lastPage() {
    return volume.lastNonZero(0, volume.length()) / MAPDB_PAGE_BYTES * MAPDB_PAGE_BYTES;
  }

  /** The rest of a page up to its last byte that is not zero, in whole units. */
  private byte[] writtenFrom(long offset) {
    long lastByte = volume.lastNonZero(offset, Math.min(endOfMapDbPage(offset), volume.length()));
    int units = lastByte < offset ? 0 : (int) (lastByte - offset) / Frame.UNIT_BYTES + 1;
    return bytesAt(offset, units * Frame.UNIT_BYTES);
  }

  private boolean hasZeroSector(long offset, int size) {
    byte[] bytes = bytesAt(offset, size);
    int from = 0;
    while (from < size) {
      int end = (int) Math.min(size, from + SECTOR_BYTES - (offset + from) % SECTOR_BYTES);
      boolean zero = true;
      for (int i = from; i < end && zero; i++) {
        zero = bytes[i] == 0;
      }
      if (zero) {
        return true;
      }
      from = end;
    }
    return false;
  }

  static long slotOf(long record) {
    return FIRST_SLOT + (record - 1) * Long.BYTES;
  }

  private long readSlot(long record) {
    long slot = slotOf(record);
    return slot + Long.BYTES > volume.length()
        ? 0
        : guarded(description, "reading the slot of record " + record, () -> volume.getLong(slot));
  }

  /** Closes the file. Uncommitted records are lost. */
  @Override
  public void close() {
    guarded(
        description,
        "close",
        () -> {
          store.close();
          return records;
        });
  }

  static StorageException damaged(String description, String what, @Nullable Throwable cause) {
    String damage = description + ": " + what;
    String message =
        damage
            + ". Stored data is damaged and was left unchanged; this peer must not"
            + " participate. Next step: check the disk, move the data directory aside,"
            + " and start this peer with an empty one: the leader brings it up to date."
            + " With data.heal = true the peer does that by itself."
            + " If the other peers do not form a majority, restore a backup instead";
    return new StorageException(message, cause, damage);
  }

  static StorageException ioFailure(String description, String what, Throwable cause) {
    String failure = description + ": " + what + " failed: " + Throwables.getRootCause(cause);
    return new StorageException(
        failure
            + ". No further writes are attempted. Next step: check that the disk has"
            + " space and is healthy, then restart this peer",
        cause,
        isReadError(cause) ? failure : null);
  }

  /** Unlike wrong bytes, such damage may be gone at the next attempt. */
  static boolean isReadError(Throwable failure) {
    return Throwables.getCausalChain(failure).stream()
        .anyMatch(DiskFiles.UnreadableException.class::isInstance);
  }

  static <T> T guarded(String description, String what, DiskAction<T> action) {
    try {
      return action.run();
    } catch (StorageException e) {
      throw e;
    } catch (IOException | RuntimeException | AssertionError e) {
      throw ioFailure(description, what, e);
    }
  }

  interface DiskAction<T> {
    T run() throws IOException;
  }
}
