package io.holdfast.chaos.sim.checks;

import io.holdfast.api.LockMode;

/**
 * An acquire as a client wants it.
 *
 * @param rw whether the lock is one of those that are taken shared or exclusive
 * @param permits permits of a semaphore
 * @param limit all permits of the semaphore
 * @param waitMillis 0 to try, -1 for ever
 */
public record AcquireWish(
    String lock, LockMode mode, boolean rw, int permits, int limit, long waitMillis) {
  /** Whether a refusal proves that another client has the lock, or permits of it. */
  boolean observes() {
    return waitMillis == 0;
  }
}
