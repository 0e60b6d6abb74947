package io.holdfast.api;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Why a request has no result. A definite code means that the request had no effect. After the
 * others it may have had one.
 */
public enum ErrorCode implements WireNamed {
  /** A field is missing, of the wrong type or out of range, or the body is not JSON. */
  INVALID_REQUEST(400, true, false),
  /** The request has a field that its operation does not know. */
  UNKNOWN_FIELD(400, true, false),
  /** No valid credentials. */
  UNAUTHORIZED(401, true, false),
  /** Valid credentials without the permission. */
  FORBIDDEN(403, true, false),
  /** There is no such path, member or watch. */
  NOT_FOUND(404, true, false),
  /** Session, owner and token name no current hold. */
  NOT_HOLDER(409, true, false),
  /** The lock is in use as another kind: lock or semaphore. */
  KIND_MISMATCH(409, true, false),
  /** The semaphore has another limit, or was resized to fewer permits than are requested. */
  LIMIT_MISMATCH(409, true, false),
  /** The owner already holds the lock, or some of the locks, in another way. */
  HELD_OTHERWISE(409, true, false),
  /**
   * The session no longer remembers this request id and will not run it a second time; an earlier
   * attempt may have taken effect.
   */
  REQUEST_TOO_OLD(409, false, false),
  /** Waiting would close a cycle. */
  DEADLOCK(409, true, false),
  /** The lock is held or waited for. */
  IN_USE(409, true, false),
  /** The members cannot be changed like this at the moment. */
  MEMBERSHIP_REFUSED(409, true, false),
  /** The session has ended. */
  SESSION_EXPIRED(410, true, false),
  /** The body or frame is longer than allowed. */
  BODY_TOO_LARGE(413, true, false),
  /** A bound on a count or size is reached. */
  LIMIT_EXCEEDED(429, true, false),
  /** The peer has too much to do; nothing was done. */
  OVERLOADED(503, true, true),
  /** No leader is known; nothing was done. */
  NO_LEADER(503, true, true),
  /** The peer cannot serve, for example because it is stopping; nothing was done. */
  UNAVAILABLE(503, true, true),
  /**
   * The request may or may not have taken effect; asking again with the same request id is safe.
   */
  OUTCOME_UNKNOWN(504, false, true);

  private static final Map<String, ErrorCode> BY_NAME = new HashMap<>();

  static {
    for (ErrorCode code : values()) {
      BY_NAME.put(code.wireName(), code);
    }
  }

  private final int httpStatus;
  private final boolean definite;
  private final boolean retryable;

  ErrorCode(int httpStatus, boolean definite, boolean retryable) {
    this.httpStatus = httpStatus;
    this.definite = definite;
    this.retryable = retryable;
  }

  /** The status of an HTTP answer with this error. */
  public int httpStatus() {
    return httpStatus;
  }

  /** Whether it is certain that the request had no effect. */
  public boolean definite() {
    return definite;
  }

  /** Whether the same request may succeed if it is sent again, here or at another peer. */
  public boolean retryable() {
    return retryable;
  }

  static @Nullable ErrorCode byName(String wireName) {
    return BY_NAME.get(wireName);
  }
}
