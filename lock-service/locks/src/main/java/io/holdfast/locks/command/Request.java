package io.holdfast.locks.command;

import io.holdfast.api.RequestId;

/**
 * The session and the id of a request.
 *
 * @param session the session's id, 1 or more
 * @param id what makes the request take effect once
 * @param acknowledgedBelow the client has seen the answers of all its sequences below this one;
 *     they are forgotten, and a retry of them is refused. 0 acknowledges nothing; a lower mark than
 *     an earlier request's changes nothing
 */
public record Request(long session, RequestId id, long acknowledgedBelow) {
  public Request {
    if (session < 1) {
      throw new IllegalArgumentException("session is " + session + "; sessions start at 1");
    }
    if (acknowledgedBelow < 0) {
      throw new IllegalArgumentException(
          "acknowledged is " + acknowledgedBelow + "; it must not be negative");
    }
    if (id instanceof RequestId.Sequence sequence && acknowledgedBelow > sequence.number()) {
      throw new IllegalArgumentException(
          "acknowledged is " + acknowledgedBelow + ", above the request's own id " + sequence);
    }
  }

  public static Request of(long session, long sequence) {
    return new Request(session, RequestId.of(sequence), 0);
  }
}
