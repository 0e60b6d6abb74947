package io.holdfast.locks.view;

/**
 * A pass over a part of the state, in slices between which commands may be applied. It visits each
 * record that exists throughout once, as it is at that time.
 */
public interface Scan {
  /**
   * Visits about this many records, and returns whether the pass is complete. A session and its
   * waits are visited in one slice.
   */
  boolean advance(long recordsMax);
}
