package io.holdfast.service.call;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Feature;
import io.holdfast.api.Op;
import io.holdfast.api.PeriodRequest;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;

/** Which feature level a request about periods needs, and the refusal while it is not in force. */
public final class PeriodLevels {
  private PeriodLevels() {}

  /** Whether the request needs {@link Feature#PERIODS}. */
  public static boolean concerns(Request request) {
    return request.period() != null
        || request.op() == Op.RESET_JOB
        || needsLevelNine(request)
        || (request instanceof Request.Release release && release.outcome() != null);
  }

  private static boolean needsLevelNine(Request request) {
    PeriodRequest period = request.period();
    return (period != null && period.options().retryDelayMillis() != 0)
        || request.op() == Op.START
        || request.op() == Op.REPAIR_JOB
        || request.op() == Op.RETIRE_JOBS;
  }

  public static Feature neededBy(Request request) {
    return needsLevelNine(request) ? Feature.JOB_HISTORY : Feature.PERIODS;
  }

  public static Reply.Failed notInForce(Request request) {
    boolean isNine = needsLevelNine(request);
    if (isNine && request.period() == null) {
      return request.op().notInForce();
    }
    return Reply.Failed.of(
        ErrorCode.INVALID_REQUEST,
        isNine ? "retryDelayMillis" : "period",
        null,
        (isNine ? "retry delays" : "periods")
            + " need feature level "
            + neededBy(request).level()
            + ", but a peer of the cluster runs an older version or is down; 'holdfast status'"
            + " names it");
  }
}
