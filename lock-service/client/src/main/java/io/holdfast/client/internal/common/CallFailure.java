package io.holdfast.client.internal.common;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Reply;

/**
 * Why a call has no result.
 *
 * @param kind what the caller may assume
 * @param detail code, message and field at fault
 */
public record CallFailure(Kind kind, Reply.Failed detail) {
  /** What the caller may assume. */
  public enum Kind {
    /** The service refused; nothing was done. */
    REFUSED,
    /** The service could not be reached or asked in time; nothing was done. */
    UNAVAILABLE,
    /** The request may or may not have been done. */
    UNKNOWN,
    /** The session was lost or closed, and with it the purpose of the call. */
    SESSION_LOST,
    /** The client is closed. */
    CLOSED
  }

  public static CallFailure unavailable(String why) {
    return new CallFailure(Kind.UNAVAILABLE, Reply.Failed.of(ErrorCode.UNAVAILABLE, why));
  }

  public static CallFailure unknown(String why) {
    return new CallFailure(Kind.UNKNOWN, Reply.Failed.of(ErrorCode.OUTCOME_UNKNOWN, why));
  }

  public static CallFailure sessionLost(String why) {
    return new CallFailure(Kind.SESSION_LOST, Reply.Failed.of(ErrorCode.SESSION_EXPIRED, why));
  }

  /** A standby has withdrawn, because its application is stopping. */
  public static CallFailure shuttingDown() {
    return new CallFailure(
        Kind.CLOSED, Reply.Failed.of(ErrorCode.UNAVAILABLE, "the JVM is shutting down"));
  }

  /** The application has closed the client. */
  public static CallFailure closed() {
    return new CallFailure(
        Kind.CLOSED, Reply.Failed.of(ErrorCode.UNAVAILABLE, "the client is closed"));
  }

  /** The client had an internal error, or ran out of memory for instance. */
  public static CallFailure broken(Throwable thrown) {
    return unavailable(
        "the client was reset after " + thrown + "; its leases are lost, but it can still be used");
  }

  /** Whether the latest attempt was refused for good, whatever became of earlier ones. */
  public boolean isRefusalOfAttempt() {
    return kind == Kind.REFUSED || isDoubtfulRefusal();
  }

  /** Whether the latest attempt was refused for good, but an earlier one may take effect. */
  public boolean isDoubtfulRefusal() {
    return kind == Kind.UNKNOWN && detail.error().definite() && !detail.error().retryable();
  }

  /** The same refusal, where earlier attempts are known to do no harm. */
  public CallFailure asFinal() {
    return new CallFailure(Kind.REFUSED, detail);
  }

  /** Whether a new request may succeed later, perhaps in a new session. */
  public boolean isTransient() {
    return switch (kind) {
      case UNAVAILABLE, SESSION_LOST -> true;
      case UNKNOWN -> !isDoubtfulRefusal();
      case REFUSED, CLOSED -> false;
    };
  }

  /** Whether the session or the client has ended. */
  public boolean endsSession() {
    return kind == Kind.SESSION_LOST || kind == Kind.CLOSED;
  }

  /** Whether a release was refused although the hold stands. */
  public boolean leavesHold() {
    return kind == Kind.REFUSED && detail.error() != ErrorCode.NOT_HOLDER;
  }

  /**
   * Whether only the log gives this refusal. The log gives all attempts the same answer; a peer
   * that refuses by itself knows nothing of the others.
   */
  private static boolean isOfLog(ErrorCode error) {
    return switch (error) {
      case NOT_HOLDER, KIND_MISMATCH, LIMIT_MISMATCH, HELD_OTHERWISE, DEADLOCK, IN_USE -> true;
      default -> false;
    };
  }

  /** Translates a final refusal of the service. */
  public static CallFailure of(Reply.Failed failed, boolean maybeEffective) {
    Kind refused = maybeEffective && !isOfLog(failed.error()) ? Kind.UNKNOWN : Kind.REFUSED;
    if (failed.error() == ErrorCode.UNKNOWN_FIELD) {
      String why =
          "the peer runs an older version that does not support this; upgrade all" + " peers first";
      return new CallFailure(
          refused,
          Reply.Failed.of(
              ErrorCode.UNKNOWN_FIELD,
              failed.field(),
              failed.value(),
              failed.field() + ": " + why));
    }
    if (failed.error() == ErrorCode.SESSION_EXPIRED) {
      return new CallFailure(Kind.SESSION_LOST, failed);
    }
    if (!failed.error().definite()) {
      return new CallFailure(Kind.UNKNOWN, failed);
    }
    if (failed.error().retryable()) {
      return new CallFailure(maybeEffective ? Kind.UNKNOWN : Kind.UNAVAILABLE, failed);
    }
    return new CallFailure(refused, failed);
  }
}
