package io.holdfast.client.internal.common;

import java.util.random.RandomGenerator;

/** Pauses between attempts: doubling, with full jitter in the upper half, bounded. */
public final class Backoff {
  private static final int DOUBLINGS_MAX = 16;
  private static final long RETRY_FIRST_NANOS = 20_000_000L;
  private static final long RETRY_MAX_NANOS = 1_000_000_000L;

  private Backoff() {}

  /** The pause before a request is sent again. */
  public static long retryNanos(int failures, RandomGenerator random) {
    return nanos(failures, RETRY_FIRST_NANOS, RETRY_MAX_NANOS, random);
  }

  /**
   * The pause after this many failed attempts.
   *
   * @param failures at least 1
   */
  public static long nanos(int failures, long firstNanos, long maxNanos, RandomGenerator random) {
    int doublings = Math.min(failures - 1, DOUBLINGS_MAX);
    long full = Math.min(maxNanos, firstNanos << doublings);
    return full / 2 + (long) (random.nextDouble() * (full - full / 2));
  }
}
