package io.holdfast.locks;

import io.holdfast.api.Names;
import io.holdfast.api.PeriodRequest;

/**
 * A period as the log names it. The leader has applied the calendar, so no peer needs zone rules to
 * agree with it. Instants are milliseconds since the epoch.
 *
 * @param periodMillis when the period begins; at least 1
 * @param followingEndMillis when the period after it ends; 0 if that is unknown
 * @param zone for people; may be empty
 * @param maxAttempts 0 for no limit
 */
public record PeriodClaim(
    long periodMillis, long followingEndMillis, String zone, int maxAttempts) {
  static final int ZONE_BYTES_MAX = 64;

  public PeriodClaim {
    if (periodMillis < 1 || followingEndMillis < 0 || maxAttempts < 0) {
      throw new IllegalArgumentException(
          "period is "
              + periodMillis
              + ", the next ends at "
              + followingEndMillis
              + ", and maxAttempts is "
              + maxAttempts
              + "; a period is positive, and the others are not negative");
    }
    Names.requireText("zone", zone, 0, ZONE_BYTES_MAX);
  }

  public static PeriodClaim of(PeriodRequest request) {
    return new PeriodClaim(
        request.periodMillis(),
        request.followingEndMillis(),
        request.zone(),
        request.maxAttempts());
  }
}
