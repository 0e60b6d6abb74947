package io.holdfast.api;

/**
 * The period for which a lock was granted.
 *
 * @param periodMillis when the period begins, in milliseconds since the epoch
 * @param number 1 for the first attempt; above that, an earlier one may have done part of the work
 * @param unconfirmed whether the work must wait for the answer to a {@link Request.Start}
 */
public record Attempt(long periodMillis, int number, boolean unconfirmed) {}
