package io.holdfast.client.internal.routing;

/** A token bucket that gains one token per interval. Times are those of the {@link Search}. */
final class Budget {
  private final long intervalNanos;
  private long fullAt;

  Budget(long intervalNanos) {
    this.intervalNanos = intervalNanos;
  }

  /** When a bucket of this size has a token. */
  long allowsAt(int burst) {
    return fullAt - (burst - 1) * intervalNanos;
  }

  void spend(long now) {
    fullAt = Math.max(fullAt, now) + intervalNanos;
  }
}
