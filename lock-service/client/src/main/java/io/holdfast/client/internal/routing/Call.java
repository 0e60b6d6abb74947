package io.holdfast.client.internal.routing;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Reply;
import io.holdfast.api.Request;
import io.holdfast.client.internal.common.CallFailure;
import io.holdfast.client.internal.common.Completion;
import io.holdfast.client.internal.common.Moment;
import io.holdfast.client.spi.ClientRuntime.Cancellable;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One request from its submission to its final answer, across all its attempts and connections. All
 * attempts carry the same request id, so that they take effect once.
 */
public final class Call {
  /** A deadline that never comes. */
  public static final long NO_DEADLINE = Long.MAX_VALUE;

  private final Supplier<Request> request;
  private final Completion<Reply> completion;
  private final long startedNanos;
  private final long timeoutNanos;
  private final boolean effect;
  private boolean lasting;
  private boolean insisting;
  private boolean callerTold;

  /** Whether the outcome of a sent attempt is unknown. */
  public boolean maybeEffective;

  /** Number of the attempt that is under way on the connection, or 0. */
  public long wireId;

  long attemptSentNanos;
  public long firstSentNanos;
  boolean wasSent;

  /** Attempts that timed out since the call was last reported as queued. */
  int timeouts;

  /** How often a peer has asked for a retry. */
  int refusals;

  /** Whether the service answered that the request stands in a queue. */
  public boolean waiting;

  /** When the latest attempt was sent, or null. */
  @Nullable Moment attemptSent;

  /** A moment at which the request was not granted yet, or null. */
  public @Nullable Moment waitingAsOf;

  @Nullable Cancellable retry;

  /** Whether the {@code RequestWindow} does not allow its first attempt yet. */
  public boolean heldBack;

  /** Runs at every response, also at one that is not final. */
  public Runnable onResponse = () -> {};

  /**
   * @param request makes the request anew for each attempt
   * @param effect whether the request may change something, so that without an answer the outcome
   *     is unknown
   * @param timeoutNanos how long the caller waits, or {@link #NO_DEADLINE}
   */
  public Call(
      Supplier<Request> request,
      boolean effect,
      long startedNanos,
      long timeoutNanos,
      Completion<Reply> completion) {
    this.request = request;
    this.effect = effect;
    this.startedNanos = startedNanos;
    this.timeoutNanos = timeoutNanos;
    this.completion = completion;
  }

  /**
   * Goes on trying after the caller's time is over, until there is an answer. The completion then
   * gets that answer too.
   */
  public Call lasting() {
    lasting = true;
    return this;
  }

  /** Goes on trying while its credentials are refused, because they may be renewed. */
  public void insist() {
    insisting = true;
  }

  boolean insistsAfter(Reply.Failed failed) {
    return insisting && refusesCredentials(failed);
  }

  public static boolean refusesCredentials(Reply.Failed failed) {
    return failed.error() == ErrorCode.UNAUTHORIZED || failed.error() == ErrorCode.FORBIDDEN;
  }

  /** Reports to the caller that the outcome may stay unknown for long. */
  void stalled(Reply.Failed failed) {
    if (!callerTold) {
      callerTold = true;
      completion.failed(
          CallFailure.unknown(
              "an earlier attempt may or may not take effect: " + failed.message()));
    }
  }

  /** A call that finds the outcome of this one, within the same time. */
  public Call followedBy(Request next, Completion<Reply> answer) {
    Call call = new Call(() -> next, true, startedNanos, timeoutNanos, answer);
    call.lasting = lasting;
    call.insisting = true;
    call.maybeEffective = true;
    return call;
  }

  boolean isLasting() {
    return lasting;
  }

  public Request request() {
    return request.get();
  }

  /** The time until the caller gives up, or {@link #NO_DEADLINE}. */
  long nanosLeft(long nowNanos) {
    return callerTold || timeoutNanos == NO_DEADLINE
        ? NO_DEADLINE
        : timeoutNanos - (nowNanos - startedNanos);
  }

  boolean overdue(long nowNanos) {
    return nanosLeft(nowNanos) <= 0;
  }

  void succeed(Reply reply) {
    cancelRetry();
    callerTold = true;
    completion.succeeded(reply);
  }

  /** The request stands in a queue; the final answer is to come. */
  void queued(Reply.Queued reply) {
    waiting = true;
    timeouts = 0;
    maybeEffective = true;
    completion.succeeded(reply);
  }

  public void fail(CallFailure failure) {
    cancelRetry();
    if (!callerTold || lasting) {
      callerTold = true;
      completion.failed(failure);
    }
  }

  /**
   * Reports to the caller that time is over.
   *
   * @param trouble why, in brackets after a space, or empty
   */
  void timeOut(String trouble) {
    if (callerTold) {
      return;
    }
    callerTold = true;
    completion.failed(
        hasUnknownOutcome()
            ? CallFailure.unknown(
                "timed out waiting for a response"
                    + trouble
                    + "; the request may or may not take effect")
            : CallFailure.unavailable(
                "no peer responded in time" + trouble + "; this request itself was not applied"));
  }

  /** Whether an attempt without an answer may have changed something. */
  boolean hasUnknownOutcome() {
    return effect && maybeEffective;
  }

  CallFailure failure(Reply.Failed failed) {
    return CallFailure.of(failed, hasUnknownOutcome());
  }

  void cancelRetry() {
    if (retry != null) {
      retry.cancel();
      retry = null;
    }
  }
}
