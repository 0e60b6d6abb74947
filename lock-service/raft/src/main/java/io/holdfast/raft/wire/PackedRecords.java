package io.holdfast.raft.wire;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.TreeMap;

/**
 * Records of bytes, numbered without gaps; the oldest or the newest one can be dropped. Hundreds of
 * them share one array. So a hundred thousand records are some hundred objects for the garbage
 * collector, and none of these is long: moving a long one would stop the process for a while. An
 * array whose records were dropped is used again: it is too old for the collector's short pauses.
 */
public final class PackedRecords {
  private static final int PACK_BYTES = 1 << 15;

  /** 8 MiB: what a snapshot frees of a log of small entries. */
  private static final int SPARES_MAX = 256;

  /** By the number of the first record of each. */
  private final TreeMap<Long, Pack> packs = new TreeMap<>();

  /** Packs of the usual length that hold nothing now. */
  private final Deque<Pack> spares = new ArrayDeque<>();

  private long firstNumber;
  private long nextNumber;
  private long bytes;

  /** Neighbouring records in one array. */
  private static final class Pack {
    final byte[] bytes;
    long firstNumber;

    /** Where each record ends. */
    int[] ends = new int[64];

    int count;

    Pack(int length) {
      this.bytes = new byte[length];
    }

    int startOf(int at) {
      return at == 0 ? 0 : ends[at - 1];
    }

    int length(long number) {
      int at = (int) (number - firstNumber);
      return ends[at] - startOf(at);
    }

    boolean hasRoom(int length) {
      return bytes.length - startOf(count) >= length;
    }

    void add(byte[] record) {
      int start = startOf(count);
      System.arraycopy(record, 0, bytes, start, record.length);
      if (count == ends.length) {
        ends = Arrays.copyOf(ends, 2 * count);
      }
      ends[count++] = start + record.length;
    }
  }

  /** No records; the first one will have this number. */
  public PackedRecords(long firstNumber) {
    reset(firstNumber);
  }

  public long firstNumber() {
    return firstNumber;
  }

  /** The number that the next record will get. */
  public long nextNumber() {
    return nextNumber;
  }

  public int size() {
    return (int) (nextNumber - firstNumber);
  }

  /** How long all records are together. */
  public long bytes() {
    return bytes;
  }

  public void add(byte[] record) {
    Pack pack = packs.isEmpty() ? null : packs.lastEntry().getValue();
    if (pack == null || !pack.hasRoom(record.length)) {
      pack = emptyPack(record.length);
      pack.firstNumber = nextNumber;
      packs.put(nextNumber, pack);
    }
    pack.add(record);
    nextNumber++;
    bytes += record.length;
  }

  private Pack emptyPack(int length) {
    if (length > PACK_BYTES) {
      return new Pack(length);
    }
    Pack spare = spares.pollLast();
    return spare == null ? new Pack(PACK_BYTES) : spare;
  }

  private void drop(Pack pack) {
    packs.remove(pack.firstNumber);
    pack.count = 0;
    if (pack.bytes.length == PACK_BYTES && spares.size() < SPARES_MAX) {
      spares.addLast(pack);
    }
  }

  /**
   * A copy of a record.
   *
   * @throws IllegalArgumentException if it is not there
   */
  public byte[] get(long number) {
    Pack pack = packOf(number);
    int at = (int) (number - pack.firstNumber);
    return Arrays.copyOfRange(pack.bytes, pack.startOf(at), pack.ends[at]);
  }

  /** How long a record is. */
  public int length(long number) {
    return packOf(number).length(number);
  }

  /** Drops the records below this number. Many cost little more than one. */
  public void removeBefore(long number) {
    while (firstNumber < Math.min(number, nextNumber)) {
      Pack pack = packOf(firstNumber);
      long endOfPack = pack.firstNumber + pack.count;
      long end = Math.min(number, endOfPack);
      bytes -= pack.startOf((int) (end - pack.firstNumber));
      bytes += pack.startOf((int) (firstNumber - pack.firstNumber));
      firstNumber = end;
      if (end == endOfPack) {
        drop(pack);
      }
    }
  }

  public void removeLast() {
    Pack pack = packOf(nextNumber - 1);
    bytes -= pack.length(nextNumber - 1);
    nextNumber--;
    pack.count--;
    if (nextNumber == Math.max(firstNumber, pack.firstNumber)) {
      drop(pack);
    }
  }

  /** Drops all records; the next one will have this number. */
  public void reset(long newFirstNumber) {
    packs.clear();
    firstNumber = newFirstNumber;
    nextNumber = newFirstNumber;
    bytes = 0;
  }

  private Pack packOf(long number) {
    if (number < firstNumber || number >= nextNumber) {
      throw new IllegalArgumentException(
          "number " + number + " is outside " + firstNumber + ".." + (nextNumber - 1));
    }
    return packs.floorEntry(number).getValue();
  }
}
