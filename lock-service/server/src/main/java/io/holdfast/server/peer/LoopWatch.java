package io.holdfast.server.peer;

import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Notices an event loop that hangs. It counts checks and not time, so a pause of the whole process
 * counts as one check.
 */
final class LoopWatch {
  static final int CHECKS_MAX = 30;

  private final AtomicBoolean hasTurned = new AtomicBoolean();
  private volatile int checksWithoutTurn;

  /** On the loop. */
  void turned() {
    hasTurned.setRelease(true);
  }

  /**
   * Once a second, on one thread. Returns whether this check is the first to find the loop hung.
   */
  boolean check() {
    int before = checksWithoutTurn;
    checksWithoutTurn = hasTurned.getAndSet(false) ? 0 : Math.min(before + 1, CHECKS_MAX);
    return before < CHECKS_MAX && isHung();
  }

  /** Any thread. */
  boolean isHung() {
    return checksWithoutTurn == CHECKS_MAX;
  }
}
