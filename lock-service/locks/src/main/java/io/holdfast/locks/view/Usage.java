package io.holdfast.locks.view;

import io.holdfast.locks.command.Limit;

/**
 * What the sessions of one client have of the state.
 *
 * @param locks that they hold or wait for
 * @param bytes compares with {@link Limit#STATE_BYTES}
 */
public record Usage(int sessions, int locks, long bytes) {
  public static final Usage NOTHING = new Usage(0, 0, 0);

  /**
   * What they have of one lock.
   *
   * @param places in its queue
   */
  public record OfLock(int holds, int places) {
    public static final OfLock NOTHING = new OfLock(0, 0);

    public boolean isNothing() {
      return holds == 0 && places == 0;
    }
  }
}
