package io.holdfast.server.history;

import io.holdfast.raft.wire.WireException;
import io.holdfast.raft.wire.WireReader;
import io.holdfast.raft.wire.WireWriter;
import io.holdfast.server.history.HistoryRecord.OfLock;
import io.holdfast.server.storage.DiskFiles.DiskFile;
import io.holdfast.server.storage.DiskFiles.UnreadableException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * An append-only file of records that is also a hash table by lock: each record of a lock points to
 * the previous one of its bucket. So a lock's records are read from the newest to the oldest
 * without a scan, and the memory does not depend on the number of records or names.
 *
 * <p>A frame is {@code checksum (4) | body length (2) | previous (4) | body}, big-endian. The
 * checksum is the CRC32C of the rest, plus the frame's offset, so no frame is valid in another
 * place. {@code previous} is an offset, or -1.
 */
final class RecordFile implements Closeable {
  /** The name has the version of the format, so no release misreads the file of another. */
  static final String NAME = "history-v2.log";

  static final int NONE = -1;

  static final int BUCKETS = 1 << 17;

  private static final int PAGE_BYTES = 4_096;
  private static final int HEADER_BYTES = 10;
  private static final int FRAME_BYTES_MAX = 2_560;
  private static final int BUFFER_BYTES = 64 << 10;

  /** Bounds the unwritten pages, which an fsync of the Raft log may have to wait for. */
  private static final int UNSYNCED_BYTES_MAX = 4 << 20;

  record Frame(int offset, int bytes, int previous, HistoryRecord record) {}

  interface Visitor {
    void visit(Frame frame) throws IOException;
  }

  /** A frame that was valid once is not any more. */
  static final class DamagedException extends IOException {
    private static final long serialVersionUID = 1L;

    DamagedException(int offset) {
      super("the record at offset " + offset + " is damaged");
    }
  }

  private final DiskFile file;

  /** The offset of each bucket's newest frame. */
  private final int[] newest = new int[BUCKETS];

  /** Frames that are appended but not written yet. They belong at {@link #written}. */
  private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);

  private int written;
  private int synced;

  RecordFile(DiskFile file) {
    this.file = file;
    Arrays.fill(newest, NONE);
  }

  /** The size of the record's frame. */
  static int bytesOf(HistoryRecord record) {
    return HEADER_BYTES + encode(record).length;
  }

  static int bucketOf(String lock) {
    return Shares.hash(lock, BUCKETS);
  }

  int size() {
    return written + buffer.position();
  }

  /**
   * Reads all valid frames, the oldest first. The next append goes behind the last of them, over
   * whatever a crash has left of a write.
   *
   * @return whether there are unreadable bytes, or invalid ones before a valid frame
   */
  boolean load(Visitor visitor) throws IOException {
    boolean damaged = false;
    long end = Math.min(file.size(), Integer.MAX_VALUE - BUFFER_BYTES);
    ByteBuffer window = ByteBuffer.allocate(BUFFER_BYTES).limit(0);
    written = 0;
    for (int offset = 0; offset < end; ) {
      if (window.remaining() < FRAME_BYTES_MAX && offset + (long) window.remaining() < end) {
        int length = (int) Math.min(BUFFER_BYTES, end - offset);
        damaged |= !readOrZero(offset, window.array(), length);
        window.clear().limit(length);
      }
      Frame frame = parse(window, offset);
      if (frame != null) {
        damaged |= offset != written;
        written = offset + frame.bytes();
        link(frame.record(), offset);
        visitor.visit(frame);
      }
      int step = frame == null ? 1 : frame.bytes();
      offset += step;
      window.position(Math.min(window.limit(), window.position() + step));
    }
    synced = written;
    return damaged;
  }

  /** Adds a record, which can be read after {@link #flush}. Returns the size of its frame. */
  int append(HistoryRecord record) throws IOException {
    if (buffer.remaining() < FRAME_BYTES_MAX) {
      flush();
    }
    byte[] body = encode(record);
    int offset = size();
    int at = buffer.position();
    buffer.putInt(0).putShort((short) body.length).putInt(link(record, offset)).put(body);
    buffer.putInt(at, checksum(buffer, at, body.length, offset));
    return HEADER_BYTES + body.length;
  }

  /** Writes what was appended. That survives the end of the process, but not of the machine. */
  void flush() throws IOException {
    file.write(written, buffer.array(), 0, buffer.position());
    written = size();
    buffer.clear();
    if (written - synced > UNSYNCED_BYTES_MAX) {
      sync();
    }
  }

  void sync() throws IOException {
    file.force();
    synced = written;
  }

  /** The offset of the newest frame that may be of this lock, or {@link #NONE}. */
  int newestOf(String lock) {
    return newest[bucketOf(lock)];
  }

  /** The frame that an offset from this file points to. */
  Frame read(int offset) throws IOException {
    byte[] bytes = new byte[FRAME_BYTES_MAX];
    readOrZero(offset, bytes, bytes.length);
    Frame frame = parse(ByteBuffer.wrap(bytes), offset);
    if (frame == null) {
      throw new DamagedException(offset);
    }
    return frame;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }

  /** Pages that the disk fails to deliver twice read as zeros. Returns whether there were none. */
  private boolean readOrZero(long offset, byte[] into, int length) throws IOException {
    try {
      Arrays.fill(into, file.read(offset, into, 0, length), length, (byte) 0);
      return true;
    } catch (UnreadableException somewhere) {
      boolean whole = true;
      for (int at = 0; at < length; ) {
        int part = (int) Math.min(length - at, PAGE_BYTES - (offset + at) % PAGE_BYTES);
        try {
          Arrays.fill(into, at + file.read(offset + at, into, at, part), at + part, (byte) 0);
        } catch (UnreadableException here) {
          Arrays.fill(into, at, at + part, (byte) 0);
          whole = false;
        }
        at += part;
      }
      return whole;
    }
  }

  /** Makes the record the newest of its bucket, and returns the offset of the one before. */
  private int link(HistoryRecord record, int offset) {
    if (!(record instanceof OfLock ofLock)) {
      return NONE;
    }
    int bucket = bucketOf(ofLock.lock());
    int previous = newest[bucket];
    newest[bucket] = offset;
    return previous;
  }

  private static byte[] encode(HistoryRecord record) {
    WireWriter out = new WireWriter(256, FRAME_BYTES_MAX - HEADER_BYTES);
    record.write(out);
    return out.toByteArray();
  }

  /** The frame at the position of the bytes, which does not move. */
  private static @Nullable Frame parse(ByteBuffer bytes, int offset) {
    int at = bytes.position();
    int length = bytes.remaining() < HEADER_BYTES ? 0 : bytes.getShort(at + 4);
    if (length <= 0
        || HEADER_BYTES + length > Math.min(bytes.remaining(), FRAME_BYTES_MAX)
        || bytes.getInt(at) != checksum(bytes, at, length, offset)
        || bytes.getInt(at + 6) >= offset) {
      return null;
    }
    try {
      WireReader body =
          new WireReader(bytes.array(), bytes.arrayOffset() + at + HEADER_BYTES, length);
      return new Frame(
          offset, HEADER_BYTES + length, bytes.getInt(at + 6), HistoryRecord.read(body));
    } catch (WireException noRecord) {
      return null;
    }
  }

  private static int checksum(ByteBuffer bytes, int at, int bodyLength, int offset) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.slice(at + 4, HEADER_BYTES - 4 + bodyLength));
    return (int) crc.getValue() + offset;
  }
}
