package io.holdfast.service.settings;

/** The part of what all clients share that one of them may have. */
public final class Share {
  private Share() {}

  /** That part of a bound, and at least 1. */
  public static long of(long bound, int percent) {
    return Math.max(1, bound / 100 * percent + bound % 100 * percent / 100);
  }
}
