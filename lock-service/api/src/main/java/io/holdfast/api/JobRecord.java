package io.holdfast.api;

import org.jspecify.annotations.Nullable;

/**
 * What a lock records of its periods.
 *
 * @param lastAttempt the latest grant, which is of the latest period
 * @param lastSuccess null if no period has succeeded
 * @param overdueMillis when the period after the last success ends, or before any success the
 *     period after the first attempt; in milliseconds since the epoch, and 0 if that is unknown
 */
public record JobRecord(Run lastAttempt, @Nullable Run lastSuccess, long overdueMillis) {
  /** Whether a whole period has passed without a success. */
  public boolean isOverdue(long nowMillis) {
    return overdueMillis != 0 && overdueMillis <= nowMillis;
  }
}
