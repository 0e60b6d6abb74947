package io.holdfast.server;

import java.util.function.LongSupplier;

/**
 * Runs a full collection when no client waits: at the start and a second later, so that the first
 * collections under load need not move what the start left behind; and after a load, because the
 * collector returns memory to the system only then, and a peer that has become idle may not need
 * one for days. While the replicated state is small this takes less than a tenth of a second.
 */
final class IdleHeap {
  /** A second with more applied entries counts as load. */
  static final long ENTRIES_OF_IDLE_SECOND = 20;

  static final int IDLE_SECONDS = 15;
  private static final long STATE_BYTES_MAX = 32L << 20;

  private final LongSupplier appliedIndex;
  private final LongSupplier stateBytes;
  private final Runnable setUp;
  private final Runnable collect;
  private long appliedBefore;
  private int idleSeconds;
  private boolean wasLoaded;
  private boolean hasLooked;

  /**
   * @param stateBytes what the replicated state takes of the heap
   * @param setUp builds what lives as long as the peer, but was not worth a slower start
   * @param collect runs a full collection
   */
  IdleHeap(LongSupplier appliedIndex, LongSupplier stateBytes, Runnable setUp, Runnable collect) {
    this.appliedIndex = appliedIndex;
    this.stateBytes = stateBytes;
    this.setUp = setUp;
    this.collect = collect;
    this.appliedBefore = appliedIndex.getAsLong();
  }

  /** To be called once, when the peer has started. */
  void begin() {
    collectIfSmall();
  }

  /** To be called once a second. */
  void look() {
    if (!hasLooked) {
      hasLooked = true;
      finishStart();
    }
    boolean idle = isIdle();
    appliedBefore = appliedIndex.getAsLong();
    idleSeconds = idle ? idleSeconds + 1 : 0;
    wasLoaded |= !idle;
    if (wasLoaded && idleSeconds >= IDLE_SECONDS && collectIfSmall()) {
      wasLoaded = false;
    }
  }

  private void finishStart() {
    if (isIdle()) {
      setUp.run();
    }
    if (isIdle()) { // Clients may have come meanwhile.
      collectIfSmall();
    }
  }

  private boolean isIdle() {
    return appliedIndex.getAsLong() - appliedBefore <= ENTRIES_OF_IDLE_SECOND;
  }

  private boolean collectIfSmall() {
    boolean isSmall = stateBytes.getAsLong() <= STATE_BYTES_MAX;
    if (isSmall) {
      collect.run();
    }
    return isSmall;
  }
}
