package io.holdfast.client.internal;

/**
 * How far the current request of an {@link Acquisition} has come. Whether its caller still waits is
 * a separate matter: a request is followed to its end without one.
 */
enum AcquirePhase {
  /** No request: before the session is open, between two requests, and after the last one. */
  IDLE,
  /** The request has no response yet. */
  SENT,
  /** The request waits in the service's queue. */
  QUEUED,
  /** The client has asked the service to cancel the wait; a grant may still come first. */
  CANCELLING,
  /**
   * The request was granted, and the leader is being asked whether the holds still exist, or to
   * confirm a start.
   */
  CHECKING,
  /** The service has forgotten the outcome, and a possible grant is being released. */
  SEARCHING;

  /** The transition table. */
  boolean leadsTo(AcquirePhase next) {
    return switch (this) {
      case IDLE -> next == SENT;
      case SENT -> next == QUEUED || !next.isPending();
      case QUEUED -> next == CANCELLING || !next.isPending();
      case CANCELLING -> !next.isPending();
      case CHECKING, SEARCHING -> next == IDLE;
    };
  }

  /** Whether the service has yet to report the outcome of the request. */
  boolean isPending() {
    return switch (this) {
      case SENT, QUEUED, CANCELLING -> true;
      case IDLE, CHECKING, SEARCHING -> false;
    };
  }
}
