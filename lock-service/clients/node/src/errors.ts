import { util } from "./builtins.js";

/**
 * The base of the errors that the client throws. `code` and `name` are stable, even in a bundle that
 * renames classes, and the message names the cause.
 */
export class HoldfastError extends Error {
  override name = "HoldfastError";
  readonly code: string;

  constructor(code: string, message: string) {
    super(message);
    this.code = code;
  }
}

/** The call had no effect. `code` is the service's, or `invalid-request` for a bad argument. */
export class RefusedError extends HoldfastError {
  override name = "RefusedError";
}

/** The lock was not granted within `waitMillis`. */
export class BusyError extends RefusedError {
  override name = "BusyError";

  constructor(lock: string) {
    super("busy", `the lock '${lock}' was not granted in time`);
  }
}

/** The call waited without a limit for a lock that its caller holds. */
export class DeadlockError extends RefusedError {
  override name = "DeadlockError";

  constructor(lock: string) {
    super(
      "deadlock",
      `the call waits for '${lock}' inside a function that holds that lock; pass the lease on ` +
        "instead, or set a finite waitMillis if that function does not await the call",
    );
  }
}

/** No peer served the call in time. */
export class UnavailableError extends RefusedError {
  override name = "UnavailableError";

  constructor(message: string) {
    super("unavailable", message);
  }
}

/** The call may have taken effect. The client releases a late grant, and repeats a release. */
export class OutcomeUnknownError extends HoldfastError {
  override name = "OutcomeUnknownError";

  constructor(message: string) {
    super("outcome-unknown", message);
  }
}

/** Why a lease was lost. */
export type LossReason = "expired" | "session-ended" | "revoked" | "hold-expired" | "closed";

const LOSSES: Record<LossReason, string> = {
  expired: "no keep-alive was acknowledged within the TTL",
  "session-ended": "the service has ended the session",
  revoked: "the service no longer confirms the hold, as after a forced release",
  "hold-expired": "maxHoldMillis has passed",
  closed: "the client was closed",
};

/** The lease has ended before its release, so the work may not have been protected. */
export class LeaseLostError extends HoldfastError {
  override name = "LeaseLostError";
  readonly reason: LossReason;

  constructor(lock: string, reason: LossReason) {
    super("lease-lost", `the lease of '${lock}' is lost: ${LOSSES[reason]}`);
    this.reason = reason;
  }
}

/** The client was closed before or during the call. */
export class ClientClosedError extends HoldfastError {
  override name = "ClientClosedError";

  constructor() {
    super("closed", "the client is closed");
  }
}

/** The session of a request has ended. No caller of the client sees this error. */
export class SessionEnded extends Error {}

export function messageOf(error: unknown): string {
  if (error instanceof AggregateError) return error.errors.map(messageOf).join(", ");
  return error instanceof Error ? error.message.trim() : util.inspect(error);
}
