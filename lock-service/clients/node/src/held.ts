import { LeaseLostError, type LossReason, messageOf, OutcomeUnknownError } from "./errors.js";
import type { Outcome } from "./holds.js";
import { waitFor } from "./latch.js";
import type { JobLease, Lease } from "./lease.js";
import type { Message } from "./protocol.js";
import type { Session } from "./session.js";

/** The implementation of a lease. */
export class Held implements Lease {
  readonly lock: string;
  readonly token: number;
  readonly #session: Session;
  readonly #atRisk: (() => unknown)[] = [];
  #controller: AbortController | undefined;
  #lost: LeaseLostError | undefined;
  #ending: Promise<void> | undefined;

  constructor(session: Session, lock: string, token: number) {
    this.lock = lock;
    this.token = token;
    this.#session = session;
    session.holds.add({
      lock,
      token,
      onAtRisk: () => {
        for (const listener of this.#atRisk) session.host.background(listener);
      },
      onLost: (reason) => {
        this.#lose(reason);
      },
    });
  }

  #lose(reason: LossReason): void {
    this.#lost ??= new LeaseLostError(this.lock, reason);
    this.#controller?.abort(this.#lost);
  }

  get signal(): AbortSignal {
    this.#controller ??= new AbortController();
    if (!this.isValid() && this.#lost) this.#controller.abort(this.#lost);
    return this.#controller.signal;
  }

  isValid(): boolean {
    return this.remainingMillis() > 0;
  }

  remainingMillis(): number {
    const left = this.#session.remainingMillis();
    // The session reports its end to one lease after another, and a listener may use a later one.
    if (this.#session.loss && !this.#ending) this.#lose(this.#session.loss);
    return (this.#lost ?? this.#ending) ? 0 : left;
  }

  onAtRisk(listener: () => unknown): void {
    if (this.isValid() && this.#session.isAtRisk) this.#session.host.background(listener);
    this.#atRisk.push(listener);
  }

  release(): Promise<void> {
    return this.end(undefined);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.release();
  }

  /** The first call decides the outcome. */
  end(outcome: Outcome | undefined): Promise<void> {
    this.remainingMillis(); // A loss during blocking work is found here.
    return (this.#ending ??= this.#end(outcome));
  }

  async #end(outcome: Outcome | undefined): Promise<void> {
    const { holds, peers, timeoutMillis } = this.#session;
    // Work whose lease was lost never reports a success.
    const release = holds.release(this, this.#lost && outcome === "succeeded" ? "failed" : outcome);
    if (this.#lost) throw this.#lost;
    await waitFor(outcome === "succeeded" ? Infinity : timeoutMillis, release);
    if (release.wasRevoked) throw new LeaseLostError(this.lock, "revoked");
    if (release.failure) throw release.failure;
    if (!release.isSet()) {
      throw new OutcomeUnknownError(
        `the release of '${this.lock}' is not confirmed yet${peers.troubles()}`,
      );
    }
  }

  /** Calls `work`, and releases when it has settled. Its error takes precedence over a loss. */
  async run<T>(work: (lease: this) => T): Promise<Awaited<T>> {
    // The work of another call can block between the grant and this. The release reports the loss.
    if (!this.isValid()) await this.release();
    let value;
    try {
      value = await work(this);
    } catch (error) {
      await this.release().catch(() => undefined);
      throw error;
    }
    await this.complete();
    return value;
  }

  /** The work was protected to its end, so a release that is merely unconfirmed does not fail it. */
  async complete(): Promise<void> {
    try {
      await this.release();
    } catch (error) {
      if (!(error instanceof OutcomeUnknownError)) throw error;
      this.#session.host.warn(messageOf(error));
    }
  }
}

export class HeldPeriod extends Held implements JobLease {
  readonly period: Date;
  readonly attempt: number;
  readonly #session: Session;
  #hasFailed = false;

  constructor(session: Session, lock: string, token: number, granted: Message) {
    super(session, lock, token);
    this.#session = session;
    this.period = new Date(granted.period ?? NaN);
    this.attempt = granted.attempt ?? 1;
  }

  override release(): Promise<void> {
    this.#hasFailed ||= this.isValid();
    return this.end("failed");
  }

  giveBack(): Promise<void> {
    return this.end("given-back");
  }

  override complete(): Promise<void> {
    if (this.#hasFailed) {
      this.#session.host.warn(
        `the job '${this.lock}' has released its own lease, which records a failure`,
      );
    }
    return this.end("succeeded");
  }
}
