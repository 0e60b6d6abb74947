package io.holdfast.client.internal.acquiring;

/**
 * How far an {@link AcquireRequest} has come. Whether its caller still waits is a separate matter:
 * a request is followed to its end without one.
 */
enum AcquirePhase {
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
  /** Nothing is in flight, and nothing more is sent. */
  SETTLED;

  /** The transition table. */
  boolean leadsTo(AcquirePhase next) {
    return switch (this) {
      case SENT -> next == QUEUED || !next.isPending();
      case QUEUED -> next == CANCELLING || !next.isPending();
      case CANCELLING -> !next.isPending();
      case CHECKING -> next == SETTLED;
      case SETTLED -> false;
    };
  }

  /** Whether the service has yet to report the outcome of the request. */
  boolean isPending() {
    return switch (this) {
      case SENT, QUEUED, CANCELLING -> true;
      case CHECKING, SETTLED -> false;
    };
  }
}
