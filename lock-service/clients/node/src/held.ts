import { AsyncLocalStorage } from "node:async_hooks";
import { addAbortListener } from "node:events";
import { LeaseLostError, type LossReason, messageOf, OutcomeUnknownError } from "./errors.js";
import type { Outcome } from "./holds.js";
import { waitFor } from "./latch.js";
import type { JobLease, Lease } from "./lease.js";
import type { Message } from "./protocol.js";
import type { Session } from "./session.js";

/** The leases whose work has led to the running code. */
const enclosing = new AsyncLocalStorage<readonly Held[]>();

/** The implementation of a lease. */
export class Held implements Lease {
  readonly lock: string;
  readonly token: number;
  readonly #session: Session;
  readonly #isScoped: boolean;
  readonly #atRisk: (() => unknown)[] = [];
  #controller: AbortController | undefined;
  #lost: LeaseLostError | undefined;
  /** Why the work must stop, although its lock stays held. */
  #stop: { reason: unknown } | undefined;
  #ending: Promise<void> | undefined;

  constructor(session: Session, lock: string, token: number, isScoped: boolean) {
    this.lock = lock;
    this.token = token;
    this.#session = session;
    this.#isScoped = isScoped;
    session.holds.add({
      lock,
      token,
      isScoped,
      onClose: () => {
        this.#close();
      },
      onAtRisk: () => {
        for (const listener of this.#atRisk) session.host.background(listener);
      },
      onLost: (reason) => {
        this.#lose(reason);
      },
    });
  }

  /** Whether the running code belongs to work that holds a lock of this session. */
  static enclosesCaller(session: Session | undefined): boolean {
    return enclosing.getStore()?.some((it) => it.#session === session && !it.#ending) ?? false;
  }

  #close(): void {
    if (this.#isScoped) this.stop(new LeaseLostError(this.lock, "closed"));
    else this.#lose("closed");
  }

  /** Tells the work to stop. */
  protected stop(reason: unknown): void {
    if (this.#ending ?? this.#stop) return;
    this.#stop = { reason };
    this.#controller?.abort(reason);
  }

  #lose(reason: LossReason): void {
    this.#lost ??= new LeaseLostError(this.lock, reason);
    this.#controller?.abort(this.#lost);
  }

  get signal(): AbortSignal {
    this.#controller ??= new AbortController();
    this.remainingMillis();
    if (this.#stop) this.#controller.abort(this.#stop.reason);
    if (this.#lost) this.#controller.abort(this.#lost);
    return this.#controller.signal;
  }

  isValid(): boolean {
    return this.remainingMillis() > 0;
  }

  remainingMillis(): number {
    const left = this.#session.remainingMillis();
    // The session reports its end to one lease after another, and a listener may use a later one.
    if (this.#session.loss && !this.#ending) this.#lose(this.#session.loss);
    if (this.#session.isClosing && !this.#ending) this.#close();
    return (this.#lost ?? this.#ending) || this.#session.isClosing ? 0 : left;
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
    // Other code can run or block between the grant and this.
    if (this.#isStopped()) return this.#fail(this.abandon());
    if (!this.isValid()) await this.release(); // It reports the loss.
    let value;
    try {
      const open = enclosing.getStore()?.filter((it) => !it.#ending) ?? [];
      value = await enclosing.run([...open, this], work, this);
    } catch (error) {
      await this.release().catch(() => undefined);
      throw error;
    }
    if (this.#isStopped()) return this.#fail(this.releaseStopped());
    await this.complete();
    return value;
  }

  /** Whether the work must stop, and has not ended its hold itself. */
  #isStopped(): boolean {
    this.remainingMillis();
    return this.#stop !== undefined && !this.#lost && !this.#ending;
  }

  async #fail(release: Promise<void>): Promise<never> {
    await release.catch(() => undefined);
    throw this.#stop?.reason;
  }

  /** For work that has not begun. */
  protected abandon(): Promise<void> {
    return this.release();
  }

  /** For work that has returned, but may have stopped early. */
  protected releaseStopped(): Promise<void> {
    return this.release();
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
    super(session, lock, token, true);
    this.#session = session;
    this.period = new Date(granted.period ?? NaN);
    this.attempt = granted.attempt ?? 1;
  }

  override release(): Promise<void> {
    this.#hasFailed ||= this.isValid();
    return this.end("failed");
  }

  /** As `run`. A timeout only limits the wait, so it does not stop the work. */
  async runJob<T>(work: (lease: this) => T, signal: AbortSignal | undefined): Promise<Awaited<T>> {
    const onAbort = (): void => {
      const reason = signal?.reason as { name?: unknown } | null;
      if (reason?.name !== "TimeoutError") this.stop(reason);
    };
    if (signal?.aborted) onAbort();
    const listener = signal && addAbortListener(signal, onAbort);
    try {
      return await this.run(work);
    } finally {
      listener?.[Symbol.dispose]();
    }
  }

  protected override abandon(): Promise<void> {
    return this.giveBack();
  }

  protected override releaseStopped(): Promise<void> {
    this.#session.host.warn(
      `the job '${this.lock}' has returned after lease.signal was aborted, which records a ` +
        "failure; if it finishes regardless, it must call lease.succeed()",
    );
    return this.release();
  }

  succeed(): Promise<void> {
    return this.end("succeeded");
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
