package io.holdfast.client;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Reply;
import io.holdfast.api.RunOutcome;
import io.holdfast.client.internal.common.CallFailure;
import io.holdfast.client.internal.common.Completion;
import io.holdfast.client.internal.session.LeaseCore;

/**
 * The release of a lease with a period, and what its caller learns. A success is reported as
 * recorded only on the service's word, and as unrecorded only if that is certain.
 */
final class RunEnd {
  private final Lease lease;
  private final RunOutcome outcome;

  /** Whether the outcome was handed to the hold, so that the service may learn of it. */
  private volatile boolean reported;

  RunEnd(Lease lease, RunOutcome outcome) {
    this.lease = lease;
    this.outcome = outcome;
  }

  /** Inside the core. */
  void send(Completion<Reply> completion) {
    LeaseCore hold = lease.hold();
    hold.session().checkClock();
    reported = !lease.isReleased() && hold.isHeld();
    if (reported) {
      lease.endsAs(outcome);
    }
    boolean isSentNow = reported && !hold.isShared();
    boolean needsRecord = (reported ? lease.reportOf(outcome) : outcome) == RunOutcome.SUCCEEDED;
    lease.release(0, needsRecord ? success(isSentNow, completion) : completion);
  }

  private Completion<Reply> success(boolean isSentNow, Completion<Reply> completion) {
    return new Completion<>() {
      @Override
      public void succeeded(Reply reply) {
        if (isSentNow) {
          lease.confirmed();
          completion.succeeded(reply);
          return;
        }
        String why = "it is sent when the other leases of the hold are released";
        failed(
            new CallFailure(
                CallFailure.Kind.UNKNOWN, Reply.Failed.of(ErrorCode.OUTCOME_UNKNOWN, why)));
      }

      @Override
      public void failed(CallFailure failure) {
        completion.failed(failure);
      }
    };
  }

  HoldfastException exception(CallFailure failure) {
    if (outcome != RunOutcome.SUCCEEDED) {
      return lease.exception(failure);
    }
    String success = "the success of period " + lease.period().orElseThrow();
    if (!reported || failure.detail().error() == ErrorCode.NOT_HOLDER) {
      return new LeaseLostException(
          lease.lock(),
          lease.token(),
          lease.whyLost() + ", so " + success + " is not recorded by this call");
    }
    Reply.Failed cause = failure.detail();
    String message =
        "%s of '%s' may be unrecorded, so the job may run again: %s"
            .formatted(success, lease.lock(), cause.message());
    return new OutcomeUnknownException(
        cause.error() == ErrorCode.REQUEST_TOO_OLD
            ? Reply.Failed.of(ErrorCode.OUTCOME_UNKNOWN, "requestId", cause.value(), message)
            : Reply.Failed.of(ErrorCode.OUTCOME_UNKNOWN, message));
  }
}
