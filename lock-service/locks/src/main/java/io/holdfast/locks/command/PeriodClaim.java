package io.holdfast.locks.command;

import io.holdfast.api.JobOptions;
import io.holdfast.api.JobTiming;
import io.holdfast.api.Names;
import io.holdfast.api.PeriodRequest;
import org.jspecify.annotations.Nullable;

/**
 * A period as the log names it. The leader has applied the calendar, so no peer needs zone rules to
 * agree with it. Instants are milliseconds since the epoch.
 *
 * @param periodMillis when the period begins; at least 1
 * @param followingEndMillis when the period after it ends; 0 if that is unknown
 * @param zone for people; may be empty
 * @param maxAttempts 0 for no limit
 * @param terms null below feature level 9
 */
public record PeriodClaim(
    long periodMillis,
    long followingEndMillis,
    String zone,
    int maxAttempts,
    @Nullable Terms terms) {
  public static final int ZONE_BYTES_MAX = 64;

  /**
   * What feature levels 9 and 10 add to a claim.
   *
   * @param retryDelayMillis as in {@link io.holdfast.api.JobOptions}, like the two flags
   * @param reservePercent the share of the state that a new job must leave free of records. The
   *     leader writes its setting here, so that all peers refuse alike
   */
  public record Terms(
      JobTiming timing,
      long retryDelayMillis,
      boolean confirmsStart,
      boolean confirmsEveryStart,
      int reservePercent) {
    static final Terms NONE = new Terms(JobTiming.UNKNOWN, 0, false, 0);

    public Terms {
      confirmsStart |= confirmsEveryStart;
    }

    /** The terms of feature level 9. */
    public Terms(
        JobTiming timing, long retryDelayMillis, boolean confirmsStart, int reservePercent) {
      this(timing, retryDelayMillis, confirmsStart, false, reservePercent);
    }
  }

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
    if (terms != null
        && terms.timing().nextMillis() != 0
        && terms.timing().nextMillis() <= periodMillis) {
      throw new IllegalArgumentException("next must be later than the period");
    }
  }

  /** A claim of feature level 8. */
  public PeriodClaim(long periodMillis, long followingEndMillis, String zone, int maxAttempts) {
    this(periodMillis, followingEndMillis, zone, maxAttempts, null);
  }

  /** The claim at feature level 8. */
  public static PeriodClaim of(PeriodRequest request) {
    return new PeriodClaim(
        request.periodMillis(),
        request.followingEndMillis(),
        request.zone(),
        request.maxAttempts());
  }

  /** The claim from feature level 9 on. */
  public static PeriodClaim of(PeriodRequest request, int reservePercent) {
    JobOptions options = request.options();
    return new PeriodClaim(
        request.periodMillis(),
        request.followingEndMillis(),
        request.zone(),
        request.maxAttempts(),
        new Terms(
            JobTiming.of(request),
            options.retryDelayMillis(),
            options.confirmsStart(),
            options.confirmsEveryStart(),
            reservePercent));
  }

  public Terms termsOrNone() {
    return terms == null ? Terms.NONE : terms;
  }
}
