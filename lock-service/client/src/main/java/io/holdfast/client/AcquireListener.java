package io.holdfast.client;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A {@linkplain HoldfastClient#addAcquireListener listener of acquires} that also offers holds for
 * reuse. For frameworks that keep locks for a thread, as for its transaction.
 */
public interface AcquireListener extends Consumer<Lease> {
  /**
   * An exclusive lease of the lock that the framework keeps for this thread, and that no work uses.
   * The acquire then {@linkplain Lease#share shares} it instead of waiting for it, unless it
   * belongs to another client. Not asked for semaphores and periods.
   *
   * @param wait how long the acquire would wait
   */
  Optional<Lease> reusable(String lock, Duration wait);

  /**
   * Called on the acquiring thread for each lock that is not reused, before any is requested. An
   * exception refuses the acquire, and reaches its caller.
   */
  default void beforeAcquire(String lock, HoldMode mode) {}
}
