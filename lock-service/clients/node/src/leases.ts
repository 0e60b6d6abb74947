import type { Granted } from "./acquisition.js";
import { invalid } from "./check.js";
import { Held } from "./held.js";
import type { JobLease, Lease, MultiLease } from "./lease.js";
import type { Grant } from "./protocol.js";

export class HeldLock extends Held implements Lease {
  readonly lock: string;
  readonly token: number;

  constructor(granted: Granted, isScoped: boolean) {
    super(granted, isScoped);
    ({ lock: this.lock, token: this.token } = granted.grants[0]);
  }
}

export class HeldLocks extends Held implements MultiLease {
  readonly #grants: readonly Grant[];

  constructor(granted: Granted, isScoped: boolean) {
    super(granted, isScoped);
    this.#grants = granted.grants;
  }

  tokenOf(lock: string): number {
    const grant = this.#grants.find((it) => it.lock === lock);
    if (!grant) throw invalid(`'${lock}' is not among the locks '${this.terms.label}'`);
    return grant.token;
  }
}

export class HeldPeriod extends HeldLock implements JobLease {
  readonly period: Date;
  readonly attempt: number;
  #hasFailed = false;

  constructor(granted: Granted) {
    super(granted, true);
    this.period = new Date(granted.message.period ?? NaN);
    this.attempt = granted.message.attempt ?? 1;
  }

  override release(): Promise<void> {
    this.#hasFailed ||= this.isValid();
    return this.end("failed");
  }

  override [Symbol.asyncDispose](): Promise<void> {
    return this.release();
  }

  /** As `run`. A timeout only limits the wait, so it does not stop the work. */
  async runJob<T>(work: (lease: this) => T): Promise<Awaited<T>> {
    const { signal } = this.terms;
    const onAbort = (): void => {
      const reason = signal?.reason as { name?: unknown } | null;
      if (reason?.name !== "TimeoutError") this.stop(reason);
    };
    if (signal?.aborted) onAbort();
    signal?.addEventListener("abort", onAbort);
    try {
      return await this.run(work);
    } finally {
      signal?.removeEventListener("abort", onAbort);
    }
  }

  protected override abandon(): Promise<void> {
    return this.giveBack();
  }

  protected override releaseStopped(): Promise<void> {
    this.session.host.warn(
      `the job '${this.lock}' has returned after lease.signal was aborted, which records a ` +
        "failure; if it finishes regardless, it must call lease.succeed()",
    );
    return this.release();
  }

  succeed(): Promise<void> {
    return this.end("succeeded", Infinity);
  }

  giveBack(): Promise<void> {
    return this.end("given-back");
  }

  protected override complete(): Promise<void> {
    if (this.#hasFailed) {
      this.session.host.warn(
        `the job '${this.lock}' has released its own lease, which records a failure`,
      );
    }
    return this.succeed();
  }
}
