package io.holdfast.chaos.driver;

import java.time.Duration;

/**
 * The arguments of an acquire.
 *
 * @param lock the name of the lock; may contain {@code /} and {@code .}
 * @param owner a name for the competitor, unique in its session
 * @param mode exclusive, shared or semaphore
 * @param permits permits requested of a semaphore, otherwise 0
 * @param limit total permits of a semaphore, otherwise 0
 * @param timeout how long to wait; zero tries once
 * @param cached whether the client may keep the lock after its release; needs {@link
 *     Capability#CACHING}
 */
public record LockRequest(
    String lock,
    String owner,
    Mode mode,
    int permits,
    int limit,
    Duration timeout,
    boolean cached) {
  /** A request that is not cached. */
  public LockRequest(
      String lock, String owner, Mode mode, int permits, int limit, Duration timeout) {
    this(lock, owner, mode, permits, limit, timeout, false);
  }

  /** The same for a cached lock. */
  public LockRequest withCaching() {
    return new LockRequest(lock, owner, mode, permits, limit, timeout, true);
  }

  /** How a lock is held. */
  public enum Mode {
    EXCLUSIVE,
    SHARED,
    SEMAPHORE
  }

  /** A request for an exclusive lock. */
  public static LockRequest exclusive(String lock, String owner, Duration timeout) {
    return new LockRequest(lock, owner, Mode.EXCLUSIVE, 0, 0, timeout);
  }

  /** A request for a shared lock. */
  public static LockRequest shared(String lock, String owner, Duration timeout) {
    return new LockRequest(lock, owner, Mode.SHARED, 0, 0, timeout);
  }

  /** A request for permits of a semaphore. */
  public static LockRequest permits(
      String lock, String owner, int permits, int limit, Duration timeout) {
    return new LockRequest(lock, owner, Mode.SEMAPHORE, permits, limit, timeout);
  }
}
