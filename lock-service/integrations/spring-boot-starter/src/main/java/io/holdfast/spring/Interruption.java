package io.holdfast.spring;

/** Interrupts the thread that created it, but never after its call has ended. */
final class Interruption {
  private final Thread thread = Thread.currentThread();
  private boolean begun;
  private boolean ended;

  /** For the calling thread. Does nothing unless it is {@code wanted}. */
  static Interruption onLoss(Hold hold, boolean wanted) {
    Interruption interruption = new Interruption();
    if (wanted) {
      hold.onStop(interruption::begin);
    }
    return interruption;
  }

  synchronized void begin() {
    if (!ended) {
      begun = true;
      thread.interrupt();
    }
  }

  /** By the thread itself, which forgets the interrupt if the method has not seen it. */
  synchronized void end() {
    ended = true;
    if (begun) {
      boolean unused = Thread.interrupted();
    }
  }
}
