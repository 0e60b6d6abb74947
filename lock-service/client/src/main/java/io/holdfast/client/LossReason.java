package io.holdfast.client;

import io.holdfast.client.internal.session.LeaseCore;

/** Why a lease is lost. */
public enum LossReason {
  /** The session was not renewed in time: by the local clock, it may have ended at the service. */
  EXPIRED,
  /** The service ended the session. */
  SESSION_ENDED,
  /** An administrator took the lock. */
  REVOKED,
  /** Its longest hold was over. */
  HOLD_EXPIRED,
  /** The application closed the session or the client, or ended a leader's term voluntarily. */
  CLOSED,
  /** The client hit an error, out of memory for instance, and started anew without its leases. */
  CLIENT_FAILED;

  static LossReason of(LeaseCore.Loss loss) {
    return switch (loss) {
      case EXPIRED -> EXPIRED;
      case SESSION_ENDED -> SESSION_ENDED;
      case REVOKED -> REVOKED;
      case HOLD_EXPIRED -> HOLD_EXPIRED;
      case CLOSED -> CLOSED;
      case CLIENT_FAILED -> CLIENT_FAILED;
    };
  }
}
