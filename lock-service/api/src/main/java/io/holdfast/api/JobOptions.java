package io.holdfast.api;

/**
 * The options of an acquire with a period.
 *
 * @param retryDelayMillis how long the next attempt waits if this one fails; 0 for no delay
 * @param lateAfterMillis how long after its due time the job is late; 0 for the default
 * @param schedule for people, how the caller's own scheduler starts the job; may be empty
 * @param confirmsStart whether the client obeys {@link Attempt#unconfirmed} after a wait
 * @param confirmsEveryStart whether it does so for an immediate grant too. It implies {@code
 *     confirmsStart}
 */
public record JobOptions(
    long retryDelayMillis,
    long lateAfterMillis,
    String schedule,
    boolean confirmsStart,
    boolean confirmsEveryStart) {
  public static final JobOptions NONE = new JobOptions(0, 0, "", false);

  /** The longest grace: 366 days. */
  public static final long LATE_AFTER_MILLIS_MAX = 366 * 86_400_000L;

  public static final int SCHEDULE_BYTES_MAX = CronCalendar.EXPRESSION_BYTES_MAX;

  /**
   * @throws IllegalArgumentException whose message begins with the name of the field at fault
   */
  public JobOptions {
    if (retryDelayMillis < 0 || retryDelayMillis > Limits.KEEP_MILLIS_MAX) {
      throw new IllegalArgumentException("retryDelayMillis must be from 0 to one day");
    }
    if (lateAfterMillis < 0 || lateAfterMillis > LATE_AFTER_MILLIS_MAX) {
      throw new IllegalArgumentException("lateAfterMillis must be from 0 to 366 days");
    }
    Names.requireText("schedule", schedule, 0, SCHEDULE_BYTES_MAX);
    confirmsStart |= confirmsEveryStart;
  }

  /** Options that confirm no immediate grant. */
  public JobOptions(
      long retryDelayMillis, long lateAfterMillis, String schedule, boolean confirmsStart) {
    this(retryDelayMillis, lateAfterMillis, schedule, confirmsStart, false);
  }

  public JobOptions withRetryDelay(long millis) {
    return new JobOptions(millis, lateAfterMillis, schedule, confirmsStart, confirmsEveryStart);
  }

  public JobOptions withLateAfter(long millis) {
    return new JobOptions(retryDelayMillis, millis, schedule, confirmsStart, confirmsEveryStart);
  }

  public JobOptions withSchedule(String text) {
    return new JobOptions(
        retryDelayMillis, lateAfterMillis, text, confirmsStart, confirmsEveryStart);
  }

  public JobOptions confirmingStart() {
    return new JobOptions(retryDelayMillis, lateAfterMillis, schedule, true, confirmsEveryStart);
  }

  public JobOptions confirmingEveryStart() {
    return new JobOptions(retryDelayMillis, lateAfterMillis, schedule, true, true);
  }
}
