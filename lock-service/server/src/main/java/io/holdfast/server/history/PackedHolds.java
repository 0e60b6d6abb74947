package io.holdfast.server.history;

import com.google.common.collect.Lists;
import io.holdfast.raft.wire.WireReader;
import io.holdfast.raft.wire.WireWriter;
import io.holdfast.server.history.HistoryRecord.Ended;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The ended holds of one lock in one array, the oldest first. As objects, the holds of a busy peer
 * would be most of what a young collection copies, and would triple its pause.
 */
final class PackedHolds {
  /** Before each record: its length, and when its hold ended. */
  private static final int HEADER_BYTES = Integer.BYTES + Long.BYTES;

  /** What a hold counts for beside its bytes. It covers the objects of a lock with only one. */
  private static final int OVERHEAD_BYTES = 320;

  private static final int RECORD_BYTES_EXPECTED = 160;

  private byte[] bytes = {};

  /** The holds lie from here to {@link #end}. */
  private int start;

  private int end;
  private int count;

  int count() {
    return count;
  }

  /** The heap that they occupy, generously. */
  int heapBytes() {
    return count * OVERHEAD_BYTES + 2 * (end - start);
  }

  void add(Ended ended) {
    WireWriter record = new WireWriter(RECORD_BYTES_EXPECTED);
    ended.write(record);
    int newEnd = end + HEADER_BYTES + record.size();
    if (newEnd > bytes.length) {
      bytes = Arrays.copyOf(bytes, newEnd + end / 2);
    }
    ByteBuffer.wrap(bytes, end, HEADER_BYTES).putInt(record.size()).putLong(ended.end().millis());
    record.copyTo(bytes, end + HEADER_BYTES);
    end = newEnd;
    count++;
  }

  /** Returns when that hold ended. Its space is free after {@link #compact}. */
  long removeOldest() {
    long millis = ByteBuffer.wrap(bytes).getLong(start + Integer.BYTES);
    start = next(start);
    count--;
    return millis;
  }

  /** Keeps the array unless it is far too long, because an old array costs a collection nothing. */
  void compact() {
    byte[] target = bytes.length > heapBytes() / 2 ? new byte[end - start] : bytes;
    System.arraycopy(bytes, start, target, 0, end - start);
    bytes = target;
    end -= start;
    start = 0;
  }

  /** A view that decodes a hold when it is read. It is valid until the next change. */
  List<Ended> latestFirst() {
    List<Integer> offsets = new ArrayList<>(count);
    for (int at = start; at < end; at = next(at)) {
      offsets.add(at);
    }
    return Lists.transform(Lists.reverse(offsets), this::decode);
  }

  private int next(int offset) {
    return offset + HEADER_BYTES + lengthAt(offset);
  }

  private int lengthAt(int offset) {
    return ByteBuffer.wrap(bytes).getInt(offset);
  }

  private Ended decode(int offset) {
    return (Ended)
        HistoryRecord.read(new WireReader(bytes, offset + HEADER_BYTES, lengthAt(offset)));
  }
}
