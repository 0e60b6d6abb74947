package io.holdfast.server.history;

import io.holdfast.server.history.HistoryRecord.OfLock;
import io.holdfast.server.history.HistoryRecord.Progress;
import java.util.List;

/**
 * The records for a range of the log. A batch may be dropped for any reason: the store sees that
 * the next one does not begin where its file ends, and records the gap.
 *
 * @param after the index at which the range begins, exclusive
 * @param beganMillis a time that no event before the range is later than
 * @param progress where the range ends
 */
record Batch(long after, long beganMillis, List<OfLock> records, Progress progress) {
  int heapBytes() {
    return 256 + records.stream().mapToInt(OfLock::heapBytes).sum();
  }
}
