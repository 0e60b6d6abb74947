package io.holdfast.chaos.sim.plan;

import io.holdfast.api.JobOptions;
import io.holdfast.api.PeriodRequest;
import io.holdfast.api.Request;

/**
 * Which of the optional fields of a job a caller sends. An HTTP caller may omit any of them. The
 * Java client stands in for it, and its requests lose those fields.
 */
public enum JobCaller {
  /** Confirms no start, and has no cron expression, retry delay, grace or exit code. */
  PLAIN,
  /** Confirms only a grant from the queue. */
  CONFIRMS_WAITS,
  FULL;

  /** Whether the attempt of such a grant counts only once the client has confirmed it. */
  public boolean confirms(boolean waited) {
    return switch (this) {
      case PLAIN -> false;
      case CONFIRMS_WAITS -> waited;
      case FULL -> true;
    };
  }

  /** The options of a job that it can express. */
  public Fleet.Job optionsOf(Fleet.Job job) {
    return this == PLAIN
        ? new Fleet.Job(job.lock(), job.maxAttempts(), 0, 0, job.maxHoldMillis())
        : job;
  }

  /** What it sends in place of a request of the Java client. */
  public Request sends(Request request) {
    if (this != FULL && request instanceof Request.Acquire it && it.period() != null) {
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
          reduced(it.period()));
    }
    if (this == PLAIN && request instanceof Request.Release it) {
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

  private PeriodRequest reduced(PeriodRequest period) {
    JobOptions now = period.options();
    return period.with(
        this == PLAIN
            ? JobOptions.NONE
            : new JobOptions(now.retryDelayMillis(), now.lateAfterMillis(), now.schedule(), true));
  }
}
