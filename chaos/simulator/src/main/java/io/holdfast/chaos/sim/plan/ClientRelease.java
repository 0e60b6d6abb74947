package io.holdfast.chaos.sim.plan;

import io.holdfast.api.JobOptions;
import io.holdfast.api.PeriodRequest;
import io.holdfast.api.Request;

/**
 * The releases of the Java client that can start a job. Today's client stands in for the earlier
 * ones, and its requests lose the fields that those did not have.
 */
public enum ClientRelease {
  /** Confirms no start, and has no cron expression, retry delay, grace or exit code. */
  LEVEL_8,
  /** Confirms only a grant from the queue. */
  LEVEL_9,
  CURRENT;

  /** Whether the attempt of such a grant counts only once the client has confirmed it. */
  public boolean confirms(boolean waited) {
    return switch (this) {
      case LEVEL_8 -> false;
      case LEVEL_9 -> waited;
      case CURRENT -> true;
    };
  }

  /** The options of a job that it can express. */
  public Fleet.Job optionsOf(Fleet.Job job) {
    return this == LEVEL_8
        ? new Fleet.Job(job.lock(), job.maxAttempts(), 0, 0, job.maxHoldMillis())
        : job;
  }

  /** What it sends in place of a request of today's client. */
  public Request sends(Request request) {
    if (this != CURRENT && request instanceof Request.Acquire it && it.period() != null) {
      return new Request.Acquire(
          it.session(),
          it.ttlMillis(),
          it.requestId(),
          it.acknowledgedBelow(),
          it.lock(),
          it.owner(),
          it.mode(),
          it.waitMillis(),
          it.holdMillis(),
          it.waiter(),
          it.traceparent(),
          it.cached(),
          it.using(),
          earlier(it.period()));
    }
    if (this == LEVEL_8 && request instanceof Request.Release it) {
      return new Request.Release(
          it.session(),
          it.requestId(),
          it.acknowledgedBelow(),
          it.lock(),
          it.owner(),
          it.token(),
          it.keepMillis(),
          it.outcome());
    }
    return request;
  }

  private PeriodRequest earlier(PeriodRequest period) {
    JobOptions now = period.options();
    return period.with(
        this == LEVEL_8
            ? JobOptions.NONE
            : new JobOptions(now.retryDelayMillis(), now.lateAfterMillis(), now.schedule(), true));
  }
}
