package io.holdfast.client;

import java.time.Duration;

/**
 * Which holds {@link HoldfastClient#forceRelease(String, Force)} revokes, and when the lock is
 * free. Immutable.
 */
public final class Force {
  /** All holds of the lock. */
  public static final Force ALL = new Force(0, false);

  /** 0 for all holds. */
  private final long token;

  private final boolean now;

  /**
   * What a forced release did.
   *
   * @param holds how many it took away
   * @param delay how long at most revoked holds still keep the next waiter out
   */
  public record Result(int holds, Duration delay) {}

  private Force(long token, boolean now) {
    this.token = token;
    this.now = now;
  }

  /** Only the hold with this fencing token, so never its successor. */
  public static Force token(long token) {
    if (token < 1) {
      throw new IllegalArgumentException("token is " + token + "; tokens start at 1");
    }
    return new Force(token, false);
  }

  /**
   * Frees the lock at once, and ends an earlier delay. That is only safe if the holder's work has
   * stopped, or its resource checks the fencing token.
   */
  public Force now() {
    return new Force(token, true);
  }

  long token() {
    return token;
  }

  boolean isNow() {
    return now;
  }
}
