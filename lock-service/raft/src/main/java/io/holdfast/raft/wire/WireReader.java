package io.holdfast.raft.wire;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.Arrays;

/**
 * Reads what {@link WireWriter} wrote, and nothing else: a number in a longer form, a flag that is
 * neither 0 nor 1, a length beyond the end or bytes left over are refused, so that accepted bytes
 * are always the canonical ones. No array is allocated before the bytes that fill it are known to
 * be there.
 */
public final class WireReader {
  private final byte[] bytes;
  private final int start;
  private final int end;
  private int at;

  public WireReader(byte[] bytes) {
    this(bytes, 0, bytes.length);
  }

  public WireReader(byte[] bytes, int from, int length) {
    this.bytes = bytes;
    this.start = from;
    this.at = from;
    this.end = from + length;
  }

  public int u8(String field) {
    if (at >= end) {
      throw malformed(field, "unexpected end of data");
    }
    return bytes[at++] & 0xff;
  }

  /** What {@link #u8} will return next. */
  public int next(String field) {
    int value = u8(field);
    at--;
    return value;
  }

  /** A number from 0 to {@link Long#MAX_VALUE}. */
  public long number(String field) {
    long value = 0;
    for (int shift = 0; shift < 63; shift += 7) {
      int next = u8(field);
      value |= (long) (next & 0x7f) << shift;
      if (next < 0x80) {
        if (next == 0 && shift > 0) {
          throw malformed(field, "a number is written in more bytes than it needs");
        }
        return value;
      }
    }
    throw malformed(field, "a number exceeds 63 bits");
  }

  /** A number from 0 to {@code max}. */
  public int number(String field, int max) {
    long value = number(field);
    if (value > max) {
      throw WireException.tooLarge(field, value, max);
    }
    return (int) value;
  }

  /** A count, up to {@code max}, of things that take at least {@code bytesEach} bytes. */
  public int count(String field, int max, int bytesEach) {
    return requireBytes(field, number(field, max), bytesEach);
  }

  /** One of the constants, by its number. */
  public <E extends Enum<E> & Numbered> E oneOf(String field, E[] constants) {
    int number = u8(field);
    for (E constant : constants) {
      if (constant.number() == number) {
        return constant;
      }
    }
    throw malformed(field, "unknown number " + number);
  }

  public boolean flag(String field) {
    int value = u8(field);
    if (value > 1) {
      throw malformed(field, value + " is neither 0 nor 1");
    }
    return value == 1;
  }

  public String text(String field, int bytesMax) {
    int length = count(field, bytesMax, 1);
    String text = Utf8.decode(bytes, at, length);
    at += length;
    return text;
  }

  public byte[] bytes(String field, int bytesMax) {
    return raw(field, number(field, bytesMax));
  }

  /** Bytes without a length before them. */
  public byte[] raw(String field, int length) {
    at += requireBytes(field, length, 1);
    return Arrays.copyOfRange(bytes, at - length, at);
  }

  /** Two bytes, most significant first, from 0 to 65,535. */
  public int int16(String field) {
    return (int) fixed(field, Short.BYTES);
  }

  /** Four bytes, most significant first. */
  public int int32(String field) {
    return (int) fixed(field, Integer.BYTES);
  }

  /** A number from 0 to {@code max} in four bytes. */
  public int int32(String field, int max) {
    int value = int32(field);
    if (value < 0 || value > max) {
      throw WireException.tooLarge(field, value & 0xffff_ffffL, max);
    }
    return value;
  }

  /** Eight bytes, most significant first. */
  public long int64(String field) {
    return fixed(field, Long.BYTES);
  }

  /** Text as {@link java.io.DataInput#readUTF} reads it. */
  public String utf(String field) {
    int from = at;
    int length = int16(field);
    at += requireBytes(field, length, 1);
    try (DataInputStream in =
        new DataInputStream(new ByteArrayInputStream(bytes, from, at - from))) {
      return in.readUTF();
    } catch (IOException invalid) {
      throw malformed(field, "it is not UTF-8");
    }
  }

  public int remaining() {
    return end - at;
  }

  /** Refuses bytes after the last field. */
  public void end(String what) {
    if (at != end) {
      throw malformed(what, remaining() + " trailing bytes");
    }
  }

  /** What to throw for the field that was read last. */
  public WireException malformed(String field, String problem) {
    return new WireException(field + " at byte " + (at - start) + ": " + problem);
  }

  private long fixed(String field, int length) {
    long value = 0;
    for (int count = 0; count < length; count++) {
      value = value << 8 | u8(field);
    }
    return value;
  }

  private int requireBytes(String field, int count, int bytesEach) {
    if (count < 0 || (long) count * bytesEach > remaining()) {
      throw malformed(field, count + " declared, but only " + remaining() + " bytes remain");
    }
    return count;
  }
}
