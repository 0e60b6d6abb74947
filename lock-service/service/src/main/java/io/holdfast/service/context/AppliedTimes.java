package io.holdfast.service.context;

import java.util.concurrent.TimeUnit;

/**
 * Remembers when this peer had applied how much of the log, so that it can say for how long a lock
 * has been held, at least. The replicated state has no clock, so each peer has its own memory,
 * which starts empty after a restart.
 *
 * <p>Marks are a tenth of a second apart while they are new. If there are too many, the mark goes
 * whose loss matters least for its age, so that a few hundred marks reach back for years.
 */
final class AppliedTimes {
  private static final long APART_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final int MARKS_MAX = 512;

  private final long[] indexes = new long[MARKS_MAX];
  private final long[] nanos = new long[MARKS_MAX];
  private int size;

  /** Everything up to this index is applied now. */
  void note(long index, long nowNanos) {
    if (size > 0 && (index <= indexes[size - 1] || nowNanos - nanos[size - 1] < APART_NANOS)) {
      return;
    }
    if (size == MARKS_MAX) {
      dropOne(nowNanos);
    }
    indexes[size] = index;
    nanos[size++] = nowNanos;
  }

  private void dropOne(long nowNanos) {
    int least = 1;
    double leastLoss = Double.MAX_VALUE;
    for (int at = 1; at < size - 1; at++) {
      double loss = (double) (nanos[at + 1] - nanos[at - 1]) / (nowNanos - nanos[at - 1]);
      if (loss < leastLoss) {
        least = at;
        leastLoss = loss;
      }
    }
    System.arraycopy(indexes, least + 1, indexes, least, size - least - 1);
    System.arraycopy(nanos, least + 1, nanos, least, size - least - 1);
    size--;
  }

  /** How long ago the entry was applied, at least. */
  long millisSince(long index, long nowNanos) {
    int low = 0;
    int high = size;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (indexes[middle] < index) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low == size ? 0 : TimeUnit.NANOSECONDS.toMillis(Math.max(0, nowNanos - nanos[low]));
  }
}
