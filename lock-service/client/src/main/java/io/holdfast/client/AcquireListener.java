package io.holdfast.client;

import java.time.Duration;
import java.util.Optional;

/**
 * Takes part in the blocking acquires of a client, on the acquiring thread. For frameworks that
 * relate locks to the state of a thread, such as its transaction; see {@link
 * HoldfastClient#addAcquireListener}.
 */
public interface AcquireListener {
  /**
   * Gets each lease before the call returns or its work begins. What it throws is logged and
   * changes nothing.
   */
  void acquired(Lease lease);

  /**
   * An exclusive lease of the lock that the framework keeps for this thread, and that no work uses.
   * The acquire then {@linkplain Lease#share shares} it instead of waiting for it, unless it
   * belongs to another client. Not asked for semaphores and periods.
   *
   * @param wait how long the acquire would wait
   */
  default Optional<Lease> reusable(String lock, Duration wait) {
    return Optional.empty();
  }
}
