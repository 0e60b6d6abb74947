package io.holdfast.server.storage;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;

/**
 * Memory for the slices of one {@link PagedVolume} after the other. A slice lives long enough to
 * get into the old part of the heap, from where only a full collection would take it. So it is used
 * again. Owned by one thread.
 */
final class SliceMemory {

  private final int slicesKept;
  private final Deque<byte[]> spares = new ArrayDeque<>();

  /**
   * @param slicesKept a volume that has more slices gives the unchanged ones back
   */
  SliceMemory(int slicesKept) {
    this.slicesKept = slicesKept;
  }

  int slicesKept() {
    return slicesKept;
  }

  /** A slice of zeros: recovery tells a torn record by them. */
  byte[] take() {
    byte[] spare = spares.pollLast();
    if (spare == null) {
      return new byte[PagedVolume.SLICE_BYTES];
    }
    Arrays.fill(spare, (byte) 0);
    return spare;
  }

  /** The caller must not use the slice any more. */
  void giveBack(byte[] slice) {
    if (spares.size() < 2 * slicesKept) { // A long record can have taken thousands.
      spares.addLast(slice);
    }
  }
}
