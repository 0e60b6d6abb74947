package io.holdfast.chaos.kit;

import org.jspecify.annotations.Nullable;

/** Cancels one acquire by an interrupt, which reaches only the driver's try. Thread-safe. */
final class Cancellation {
  private @Nullable Thread trying;
  private boolean isCancelled;

  synchronized void cancel() {
    if (!isCancelled && trying != null) {
      trying.interrupt();
    }
    isCancelled = true;
  }

  /** The current thread begins a try, which sees an earlier cancellation too. */
  synchronized void beginTry() {
    trying = Thread.currentThread();
    if (isCancelled) {
      trying.interrupt();
    }
  }

  /** Returns whether the try was cancelled, and then clears the interrupt. */
  synchronized boolean endTry() {
    trying = null;
    if (isCancelled) {
      boolean unused = Thread.interrupted();
    }
    return isCancelled;
  }
}
