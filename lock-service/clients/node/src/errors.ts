import { inspect } from "node:util";

/** The base of the errors that the client throws. `code` is stable, and the message names the cause. */
export class HoldfastError extends Error {
  readonly code: string;

  constructor(code: string, message: string) {
    super(message);
    this.name = new.target.name;
    this.code = code;
  }
}

/** The call had no effect. `code` is the service's, or `invalid-request` for a bad argument. */
export class RefusedError extends HoldfastError {}

/** The lock was not granted within `waitMillis`. */
export class BusyError extends RefusedError {
  constructor(lock: string) {
    super("busy", `the lock '${lock}' was not granted in time`);
  }
}

/** No peer served the call in time. */
export class UnavailableError extends RefusedError {
  constructor(message: string) {
    super("unavailable", message);
  }
}

/** The call may have taken effect. The client releases a late grant, and repeats a release. */
export class OutcomeUnknownError extends HoldfastError {
  constructor(message: string) {
    super("outcome-unknown", message);
  }
}

/** Why a lease was lost. */
export type LossReason = "expired" | "session-ended" | "revoked" | "closed";

const LOSSES: Record<LossReason, string> = {
  expired: "no keep-alive was acknowledged within the TTL",
  "session-ended": "the service has ended the session",
  revoked: "the service no longer confirms the hold, as after a forced release",
  closed: "the client was closed",
};

/** The lease has ended before its release, so the work may not have been protected. */
export class LeaseLostError extends HoldfastError {
  readonly reason: LossReason;

  constructor(lock: string, reason: LossReason) {
    super("lease-lost", `the lease of '${lock}' is lost: ${LOSSES[reason]}`);
    this.reason = reason;
  }
}

/** The client was closed before or during the call. */
export class ClientClosedError extends HoldfastError {
  constructor() {
    super("closed", "the client is closed");
  }
}

/** The session of a request has ended. No caller of the client sees this error. */
export class SessionEnded extends Error {}

export function messageOf(error: unknown): string {
  if (error instanceof AggregateError) return error.errors.map(messageOf).join(", ");
  return error instanceof Error ? error.message.trim() : inspect(error);
}
