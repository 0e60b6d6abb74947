package io.holdfast.server.storage;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The envelope of every MapDB record: {@code crc32c | file number | record | watermark | body
 * length | body | padding}. MapDB itself does not checksum data.
 *
 * <p>New space is filled with zeros, and all bytes after the checksum are mixed with a sequence
 * that depends on the place. So if a sector (512 bytes) of a record reads as zeros, a power loss
 * may have torn the write; {@link LogEnd} decides that. If a record fails its checksum and no
 * sector is zero, it was written whole and damaged later.
 */
final class Frame {
  static final int HEADER_BYTES = 4 + 8 + 8 + 8 + 4;

  /** MapDB allocates in units of 16 bytes; whole units leave no short tail. */
  static final int UNIT_BYTES = 16;

  private Frame() {}

  static int sizeOf(int bodyBytes) {
    return (HEADER_BYTES + bodyBytes + UNIT_BYTES - 1) / UNIT_BYTES * UNIT_BYTES;
  }

  /** A buffer positioned at the body; fill it and {@link #seal} it. */
  static ByteBuffer allocate(int bodyBytes) {
    return ByteBuffer.allocate(sizeOf(bodyBytes)).position(HEADER_BYTES);
  }

  /**
   * @param watermark every record of the file up to this one was durable when this was written
   */
  static byte[] seal(ByteBuffer frame, long fileNumber, long record, long watermark) {
    if (frame.arrayOffset() != 0) {
      throw new IllegalArgumentException("not a buffer of allocate()");
    }
    int bodyBytes = frame.position() - HEADER_BYTES;
    frame.putLong(4, fileNumber).putLong(12, record).putLong(20, watermark).putInt(28, bodyBytes);
    byte[] bytes = frame.array();
    mix(bytes, fileNumber, record);
    frame.putInt(0, checksum(bytes));
    return bytes;
  }

  /** The body, or null if the bytes are damaged or belong to another place. */
  static @Nullable ByteBuffer open(byte[] stored, long fileNumber, long record) {
    if (stored.length < HEADER_BYTES || stored.length % UNIT_BYTES != 0) {
      return null;
    }
    byte[] bytes = stored.clone();
    ByteBuffer frame = ByteBuffer.wrap(bytes);
    if (frame.getInt(0) != checksum(bytes)) {
      return null;
    }
    mix(bytes, fileNumber, record);
    if (sizeInHeader(frame, fileNumber, record) != stored.length) {
      return null;
    }
    return frame.position(HEADER_BYTES).limit(HEADER_BYTES + frame.getInt(28)).slice();
  }

  /** How long the frame is that begins with these bytes; -1 if it is not the one expected. */
  static int sizeByHeader(byte[] start, long fileNumber, long record) {
    byte[] header = Arrays.copyOf(start, HEADER_BYTES);
    mix(header, fileNumber, record);
    return sizeInHeader(ByteBuffer.wrap(header), fileNumber, record);
  }

  /** Whether the header of any later record is in the bytes of a page. */
  static boolean hasHeaderAfter(byte[] bytes, long fileNumber, long record) {
    // A header is mixed by its record's id. Its bytes 4 to 8 are the upper half of the file number,
    // so one lookup per place finds the only ids worth trying.
    ListMultimap<Integer, Long> idsByWord = ArrayListMultimap.create();
    for (long later = record + 1; later <= record + bytes.length / HEADER_BYTES; later++) {
      idsByWord.put(
          (int) (fileNumber >>> Integer.SIZE) ^ (int) firstState(fileNumber, later), later);
    }
    ByteBuffer words = ByteBuffer.wrap(bytes);
    for (int at = 0; at + HEADER_BYTES <= bytes.length; at += UNIT_BYTES) {
      for (long later : idsByWord.get(words.getInt(at + 4))) {
        if (sizeByHeader(Arrays.copyOfRange(bytes, at, at + HEADER_BYTES), fileNumber, later) > 0) {
          return true;
        }
      }
    }
    return false;
  }

  /** Whether a whole frame begins here, but for one wrong bit in its length. */
  static boolean isWholeButForItsLength(byte[] stored, long fileNumber, long record) {
    byte[] bytes = stored.clone();
    for (int bit = 0; bit < Integer.SIZE && bytes.length >= HEADER_BYTES; bit++) {
      int at = HEADER_BYTES - 1 - bit / Byte.SIZE;
      bytes[at] ^= (byte) (1 << bit % Byte.SIZE);
      int size = sizeByHeader(bytes, fileNumber, record);
      if (size > 0
          && size <= bytes.length
          && open(Arrays.copyOf(bytes, size), fileNumber, record) != null) {
        return true;
      }
      bytes[at] = stored[at];
    }
    return false;
  }

  private static int sizeInHeader(ByteBuffer header, long fileNumber, long record) {
    boolean expected =
        header.getLong(4) == fileNumber
            && header.getLong(12) == record
            && header.getLong(20) == record - 1;
    int bodyBytes = header.getInt(28);
    return expected && bodyBytes >= 0 ? sizeOf(bodyBytes) : -1;
  }

  private static int checksum(byte[] bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 4, bytes.length - 4);
    return (int) crc.getValue();
  }

  /** Its own inverse. The sequence is SplitMix64's (Steele, Lea, Flood 2014). */
  private static void mix(byte[] bytes, long fileNumber, long record) {
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    long state = firstState(fileNumber, record);
    buffer.putInt(4, buffer.getInt(4) ^ (int) state);
    for (int at = 8; at < bytes.length; at += Long.BYTES) {
      state += 0x9E37_79B9_7F4A_7C15L;
      buffer.putLong(at, buffer.getLong(at) ^ scramble(state));
    }
  }

  private static long firstState(long fileNumber, long record) {
    return scramble(fileNumber * 0x9E37_79B9_7F4A_7C15L ^ record);
  }

  private static long scramble(long seed) {
    long mixed = (seed ^ (seed >>> 30)) * 0xBF58_476D_1CE4_E5B9L;
    mixed = (mixed ^ (mixed >>> 27)) * 0x94D0_49BB_1331_11EBL;
    return mixed ^ (mixed >>> 31);
  }
}
