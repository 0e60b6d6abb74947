package io.holdfast.api;

import org.jspecify.annotations.Nullable;

/**
 * The {@code waiter} by which {@code holdfast lock} declares nesting across sessions. Every request
 * in the session of a hold with this waiter is nested in that hold. The name also carries the
 * session of the enclosing job, in all of whose holds they are nested too.
 */
public final class JobWaiter {
  private static final String PREFIX = "holdfast-lock:";

  private JobWaiter() {}

  /**
   * The waiter of a job.
   *
   * @param enclosingSession in decimal; null or any other text for a job that is not nested
   */
  public static String within(@Nullable String enclosingSession) {
    return PREFIX + (enclosingSession == null ? 0 : sessionOf(enclosingSession));
  }

  /** Whether this waiter is a job's. */
  public static boolean isJob(@Nullable String waiter) {
    return waiter != null && waiter.startsWith(PREFIX);
  }

  /** The session of the job that encloses this waiter; 0 if there is none. */
  public static long enclosingSession(@Nullable String waiter) {
    return waiter != null && isJob(waiter) ? sessionOf(waiter.substring(PREFIX.length())) : 0;
  }

  private static long sessionOf(String text) {
    try {
      return Math.max(0, Long.parseLong(text));
    } catch (NumberFormatException noSession) {
      return 0;
    }
  }
}
