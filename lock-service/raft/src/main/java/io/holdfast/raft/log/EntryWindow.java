package io.holdfast.raft.log;

import io.holdfast.raft.Entry;
import io.holdfast.raft.EntryId;
import io.holdfast.raft.EntryType;
import io.holdfast.raft.wire.PackedRecords;
import io.holdfast.raft.wire.WireReader;
import io.holdfast.raft.wire.WireWriter;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The newest entries of a log, in memory, addressed by log index. The very newest are objects,
 * which are applied and sent at once. Older ones only wait for a peer that is slow, so they are
 * kept as bytes.
 */
final class EntryWindow {
  /** A power of two, for the ring. */
  private static final int OBJECTS_MAX = 256;

  /** Added for each entry of a slice, so that the number of empty entries is bounded too. */
  private static final int ENTRY_OVERHEAD_BYTES = 24;

  /** Type and term, which stand before the payload in the packed form. */
  private static final int HEADER_BYTES = 1 + Long.BYTES;

  private final PackedRecords packed;
  private final @Nullable Entry[] objects = new Entry[OBJECTS_MAX];
  private int objectCount;
  private long payloadBytes;

  EntryWindow(long firstIndex) {
    this.packed = new PackedRecords(firstIndex);
  }

  /** The index of the oldest entry held, or of the next one when empty. */
  long firstIndex() {
    return packed.firstNumber();
  }

  int count() {
    return packed.size() + objectCount;
  }

  long payloadBytes() {
    return payloadBytes;
  }

  Entry get(long index) {
    if (index < firstIndex() || index >= firstIndex() + count()) {
      throw new IllegalStateException(
          "entry " + index + " is not in memory, which holds " + firstIndex() + " + " + count());
    }
    Entry entry = index < packed.nextNumber() ? null : objects[slot(index)];
    return entry == null ? unpack(index) : entry;
  }

  void append(Entry entry) {
    if (objectCount == OBJECTS_MAX) {
      packOldest();
    }
    objects[slot(entry.index())] = entry;
    objectCount++;
    payloadBytes += entry.payload().length;
  }

  void removeLast() {
    long index = firstIndex() + count() - 1;
    payloadBytes -= payloadLength(index);
    if (objectCount > 0) {
      objects[slot(index)] = null;
      objectCount--;
    } else {
      packed.removeLast();
    }
  }

  /** Drops the entries up to and including this index. */
  void removeThrough(long index) {
    payloadBytes -= packedPayloadBytes();
    packed.removeBefore(index + 1);
    payloadBytes += packedPayloadBytes();
    while (packed.size() == 0 && objectCount > 0 && firstIndex() <= index) {
      long first = firstIndex();
      payloadBytes -= payloadLength(first);
      objects[slot(first)] = null;
      objectCount--;
      packed.reset(first + 1);
    }
  }

  private long packedPayloadBytes() {
    return packed.bytes() - (long) HEADER_BYTES * packed.size();
  }

  void reset(long newFirstIndex) {
    packed.reset(newFirstIndex);
    Arrays.fill(objects, null);
    objectCount = 0;
    payloadBytes = 0;
  }

  /** Entries from an index on, at most up to another, cut by bytes but never below one entry. */
  List<Entry> slice(long from, long toInclusive, long bytesMax) {
    long bytes = 0;
    long end = from;
    while (end <= toInclusive) {
      bytes += ENTRY_OVERHEAD_BYTES + payloadLength(end);
      if (bytes > bytesMax && end > from) {
        break;
      }
      end++;
    }
    Entry[] entries = new Entry[(int) (end - from)];
    for (int i = 0; i < entries.length; i++) {
      entries[i] = get(from + i);
    }
    return Collections.unmodifiableList(Arrays.asList(entries));
  }

  private int payloadLength(long index) {
    return index < packed.nextNumber()
        ? packed.length(index) - HEADER_BYTES
        : get(index).payload().length;
  }

  private void packOldest() {
    long index = packed.nextNumber();
    Entry entry = get(index);
    packed.add(
        new WireWriter(HEADER_BYTES + entry.payload().length)
            .u8(entry.type().code())
            .int64(entry.term())
            .raw(entry.payload())
            .toByteArray());
    objects[slot(index)] = null;
    objectCount--;
  }

  private Entry unpack(long index) {
    WireReader record = new WireReader(packed.get(index));
    EntryType type = EntryType.of(record.u8("type"));
    EntryId id = new EntryId(record.int64("term"), index);
    return new Entry(id, type, record.raw("payload", record.remaining()));
  }

  private static int slot(long index) {
    return (int) (index & (OBJECTS_MAX - 1));
  }
}
