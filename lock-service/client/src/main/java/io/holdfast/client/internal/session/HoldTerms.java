package io.holdfast.client.internal.session;

import io.holdfast.api.AcquireMode;
import org.jspecify.annotations.Nullable;

/**
 * The conditions of a hold.
 *
 * @param owner a name for people, or null
 * @param waiter the name of the thread that waits, or null if unknown
 * @param ttlMillis TTL of the session that will hold it, or 0 for that of the client
 * @param holdMillis the longest hold, or 0 without end
 * @param releaser the thread that will release it
 * @param cached whether the client keeps the hold between uses
 */
public record HoldTerms(
    AcquireMode mode,
    @Nullable String owner,
    @Nullable String waiter,
    long ttlMillis,
    long holdMillis,
    Releaser releaser,
    boolean cached) {
  /** The thread that will release the hold, which matters to deadlock detection. */
  public enum Releaser {
    /** The application has not said. */
    UNKNOWN,
    /** The one that waits for the grant. */
    SAME_THREAD,
    /** Not the one that waits for the grant. */
    OTHER_THREAD,
    /** None in particular: a candidate keeps the hold for its term. */
    CANDIDATE
  }

  /** Exclusive, without further conditions. */
  public static final HoldTerms EXCLUSIVE =
      new HoldTerms(AcquireMode.exclusive(), null, null, 0, 0, Releaser.UNKNOWN, false);

  /** Those of a candidate in an election. */
  public static final HoldTerms CANDIDATE = EXCLUSIVE.releasedBy(Releaser.CANDIDATE);

  /** The same in another mode. */
  public HoldTerms in(AcquireMode other) {
    return new HoldTerms(other, owner, waiter, ttlMillis, holdMillis, releaser, cached);
  }

  /** The same for a named owner. */
  public HoldTerms by(String newOwner) {
    return new HoldTerms(mode, newOwner, waiter, ttlMillis, holdMillis, releaser, cached);
  }

  /** The same with this waiter. */
  public HoldTerms waitedForBy(String newWaiter) {
    return new HoldTerms(mode, owner, newWaiter, ttlMillis, holdMillis, releaser, cached);
  }

  /** The same for a hold that this thread will release, unless the application says otherwise. */
  public HoldTerms onOneThread() {
    return releaser == Releaser.UNKNOWN ? releasedBy(Releaser.SAME_THREAD) : this;
  }

  /** The same with this releaser. */
  public HoldTerms releasedBy(Releaser other) {
    return new HoldTerms(mode, owner, waiter, ttlMillis, holdMillis, other, cached);
  }

  /** The same in a session with this TTL. */
  public HoldTerms inSessionOf(long millis) {
    return new HoldTerms(mode, owner, waiter, millis, holdMillis, releaser, cached);
  }

  /** The same with this longest hold. */
  public HoldTerms forAtMost(long millis) {
    return new HoldTerms(mode, owner, waiter, ttlMillis, millis, releaser, cached);
  }

  /** The same for a hold that the client keeps between uses. */
  public HoldTerms keptBetweenUses() {
    return new HoldTerms(mode, owner, waiter, ttlMillis, holdMillis, releaser, true);
  }

  /**
   * The waiter that a lease counts for in deadlock detection, or null.
   *
   * @param thread the thread that waits for the lease, or null
   */
  public @Nullable String user(@Nullable String thread) {
    if (releaser == Releaser.OTHER_THREAD) {
      return null;
    }
    return waiter == null ? thread : waiter;
  }
}
