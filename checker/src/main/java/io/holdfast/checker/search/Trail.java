package io.holdfast.checker.search;

import java.util.Arrays;

/**
 * The operations that a search has placed, in order. One that was placed without an effect either
 * had none, or had it at an earlier place where nobody could notice.
 */
final class Trail {
  /** The moment of an operation that had no effect. */
  static final int NO_EFFECT = -1;

  /** Each place has three moments: invisible operations, hidden ones, and its own. */
  private static final int MOMENTS_PER_PLACE = 3;

  private final int[] operations;
  private final int[] moments;
  private int length;

  Trail(int capacity) {
    operations = new int[capacity];
    moments = new int[capacity];
  }

  int length() {
    return length;
  }

  /** The moment of operations that take effect now and change nothing that is observed. */
  int now() {
    return MOMENTS_PER_PLACE * length;
  }

  /** The moment of operations that the next one hides. */
  int justBeforeNext() {
    return now() + 1;
  }

  /** The moment of the next operation. */
  int next() {
    return now() + 2;
  }

  void add(int operation, int moment) {
    operations[length] = operation;
    moments[length++] = moment;
  }

  int last() {
    return operations[length - 1];
  }

  int removeLast() {
    return operations[--length];
  }

  /** Becomes a copy of the other trail, with which it shares so many operations already. */
  void copy(Trail other, int shared) {
    length = other.length;
    System.arraycopy(other.operations, shared, operations, shared, length - shared);
    System.arraycopy(other.moments, shared, moments, shared, length - shared);
  }

  /** The operations that took effect, in the order of their moments. */
  int[] order() {
    long[] keys = new long[length];
    int count = 0;
    for (int place = 0; place < length; place++) {
      if (moments[place] != NO_EFFECT) {
        keys[count++] = ((long) moments[place] << 32) | operations[place];
      }
    }
    Arrays.sort(keys, 0, count);
    int[] order = new int[count];
    Arrays.setAll(order, place -> (int) keys[place]);
    return order;
  }
}
