package io.holdfast.service.call;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Op;
import io.holdfast.api.Reply;

/** The refusals whose reason is the peer itself, each with one wording. */
public final class Refusals {
  private Refusals() {}

  public static Reply.Failed outcomeUnknown(String reason) {
    return Reply.Failed.of(
        ErrorCode.OUTCOME_UNKNOWN,
        "the request may or may not have taken effect ("
            + reason
            + "); retry with the same requestId to find out");
  }

  /** Nothing was done, because there is no leader or no room, or this peer takes no part. */
  public static Reply.Failed notTaken(ErrorCode error) {
    String message =
        switch (error) {
          case OVERLOADED ->
              "the peer has reached its limit of pending requests; the request was not"
                  + " applied, retry later";
          case UNAVAILABLE ->
              "the peer is shutting down; the request was not applied, try another peer";
          default -> "no leader accepted the request in time; it was not applied, retry";
        };
    return Reply.Failed.of(error, message);
  }

  public static Reply.Failed notParticipating(String why) {
    return Reply.Failed.of(
        ErrorCode.NO_LEADER, "the request was not applied, because this peer waits: " + why);
  }

  public static Reply.Failed cutOff() {
    return Reply.Failed.of(
        ErrorCode.NO_LEADER,
        "no leader is reachable from this peer; the request was not applied, retry or try another peer");
  }

  /** Memory, disk or descriptors run short. The peer still serves releases. */
  public static Reply.Failed shortage(String what) {
    return Reply.Failed.of(
        ErrorCode.OVERLOADED,
        "the request was not applied, because on this peer "
            + what
            + ". Retry later or try another peer");
  }

  public static Reply.Failed degraded(String reason) {
    return Reply.Failed.of(
        ErrorCode.UNAVAILABLE,
        "this peer has stopped participating until it is restarted ("
            + reason
            + "); the request was not applied, try another peer");
  }

  /** This peer does not apply the log, and continues by itself when it can. */
  public static Reply.Failed stalled(String code, String reason) {
    String message = "this peer " + reason + "; the request was not applied, try another peer";
    return Reply.Failed.of(ErrorCode.UNAVAILABLE, message).withReason(code);
  }

  /** Another peer forwarded a request that it must answer itself. */
  public static Reply.Failed notForwarded(Op op) {
    return Reply.Failed.of(
        ErrorCode.INVALID_REQUEST,
        "op",
        op.wireName(),
        op.wireName() + " concerns one connection and is answered by its own peer, not the leader");
  }

  /**
   * This peer was removed from the cluster, or waits to be added, or was added and has not heard of
   * it.
   */
  public static Reply.Failed notMember(boolean isRemoved) {
    return Reply.Failed.of(
        ErrorCode.UNAVAILABLE,
        (isRemoved
                ? "this peer is not a member of the cluster"
                : "this peer is waiting to hear from the leader")
            + "; the request was not applied, try another peer");
  }

  public static Reply.Failed noBackup() {
    return Reply.Failed.of(ErrorCode.UNAVAILABLE, "a backup cannot be made right now; retry");
  }

  public static Reply.Failed limit(String field, int limit, String what) {
    return Reply.Failed.of(
        ErrorCode.LIMIT_EXCEEDED,
        field,
        null,
        "this peer allows at most " + limit + " " + what + "; end some first, or try another peer");
  }
}
