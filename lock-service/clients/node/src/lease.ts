/// <reference lib="esnext.disposable" preserve="true" />

/**
 * One hold of a lock. It keeps the process alive until it is released or lost. Its disposal is a
 * release that rejects only if the lease was lost.
 */
export interface Lease extends AsyncDisposable {
  readonly lock: string;
  /** The fencing token. Send it with each write, to a resource that rejects a lower one. */
  readonly token: number;
  /**
   * Is aborted with a `LeaseLostError` when the lease is lost or the client is closed, but not by a
   * release. That of a job also follows the `signal` of its call. After blocking work, a reference
   * that was taken earlier is stale until `isValid()` or a timer has run.
   */
  readonly signal: AbortSignal;
  /** Whether the lock is certainly held. It reads the clocks, and uses no network. */
  isValid(): boolean;
  /** How long the lock is certainly held; 0 once it is lost or released. */
  remainingMillis(): number;
  /** Calls `listener` whenever keep-alives have failed for two thirds of the TTL. */
  onAtRisk(listener: () => unknown): void;
  /**
   * Resolves when the service has confirmed the release. Rejects with `LeaseLostError` if the lease
   * was lost, and with `OutcomeUnknownError` after the client's timeout, while the release goes on.
   * A further call has the same result.
   */
  release(): Promise<void>;
}

/** What all leases have. */
export type LeaseState = Omit<Lease, "lock" | "token">;

/** The holds of several locks. It is lost with any of them, and keeps the others until its release. */
export interface MultiLease extends LeaseState {
  /** The fencing token of one of its locks. Each lock has tokens of its own. */
  tokenOf(lock: string): number;
}

/** The lease of a job's period. Releasing it from the job records a failure. */
export interface JobLease extends Lease {
  /** When the period begins. */
  readonly period: Date;
  /** Counts from 1. An earlier attempt may have had effects. */
  readonly attempt: number;
  /**
   * Releases the lock and records a success, even after `signal` was aborted. Rejects with
   * `LeaseLostError` if the success is not recorded, and with `OutcomeUnknownError` if it may not be.
   */
  succeed(): Promise<void>;
  /** Releases a period of which no work was done. The attempt does not count. */
  giveBack(): Promise<void>;
}
