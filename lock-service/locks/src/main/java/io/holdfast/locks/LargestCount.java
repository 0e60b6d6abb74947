package io.holdfast.locks;

import java.util.Arrays;

/** The largest of many counts that start at 0, in constant time for each change by one. */
public final class LargestCount {
  private static final int CAPACITY_MIN = 4;

  /** At each index, how many counts exceed that index. */
  private int[] above = new int[CAPACITY_MIN];

  private int largest;

  /** Notes that one of the counts has changed by {@code more}, and is now {@code count}. */
  public void changed(int count, int more) {
    if (count > above.length) {
      above = Arrays.copyOf(above, 2 * count);
    }
    for (int at = Math.min(count, count - more); at < Math.max(count, count - more); at++) {
      above[at] += Integer.signum(more);
    }
    largest = Math.max(largest, count);
    while (largest > 0 && above[largest - 1] == 0) {
      largest--;
    }
    if (above.length > 8 * Math.max(CAPACITY_MIN, largest)) {
      above = Arrays.copyOf(above, 2 * Math.max(CAPACITY_MIN, largest));
    }
  }

  /** The largest count now. */
  public int get() {
    return largest;
  }
}
