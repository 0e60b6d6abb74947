package io.holdfast.chaos.driver;

import java.time.Duration;

/**
 * How late a service frees the lock of a client that has stopped renewing: after this many TTLs and
 * this delay, counted from the last renewal, or from the last change of leader or restart.
 *
 * @param ttls 1 or more
 * @param delay zero or more
 */
public record Expiry(int ttls, Duration delay) {
  /** The lock is free when its TTL has passed. */
  public static final Expiry PROMPT = new Expiry(1, Duration.ZERO);

  /** Checks the ranges. */
  public Expiry {
    if (ttls < 1 || delay.isNegative()) {
      throw new IllegalArgumentException(
          "ttls is %d and delay is %s; expected at least 1 and 0".formatted(ttls, delay));
    }
  }
}
