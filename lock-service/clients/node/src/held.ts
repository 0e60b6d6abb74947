import type { AsyncResource } from "node:async_hooks";
import type { Granted } from "./acquisition.js";
import { asyncHooks, performance } from "./builtins.js";
import { LeaseLostError, type LossReason, messageOf, OutcomeUnknownError } from "./errors.js";
import type { Ending, Hold, Outcome } from "./holds.js";
import { waitFor } from "./latch.js";
import type { LeaseState } from "./lease.js";
import { enclose, type Enclosing } from "./nesting.js";
import type { Grant } from "./protocol.js";
import type { Session } from "./session.js";
import type { Terms } from "./terms.js";
import { after } from "./time.js";
import { finish } from "./unfinished.js";

/** The life of a lease: its validity, its work and its release. It is lost with any of its grants. */
export class Held implements LeaseState, Enclosing {
  readonly #granted: Granted;
  readonly #isScoped: boolean;
  readonly #holds: readonly Hold[];
  readonly #atRisk: (() => unknown)[] = [];
  /** Listeners of the signal run in the context of the code that first asked for it. */
  #signal: { controller: AbortController; context: AsyncResource } | undefined;
  #lost: LeaseLostError | undefined;
  /** Why the work must stop, although its lock stays held. */
  #stop: { reason: unknown } | undefined;
  #ending: Promise<void> | undefined;
  #cancelTimer: (() => void) | undefined;
  /** Whether the maximum hold time has released the locks. */
  #hasExpired = false;

  constructor(granted: Granted, isScoped: boolean) {
    this.#granted = granted;
    this.#isScoped = isScoped;
    const { session, grants } = granted;
    this.#holds = grants.map((grant) => ({
      lock: grant.lock,
      token: grant.token,
      isScoped,
      isRevoked: false,
      onClose: () => {
        this.#close();
      },
      onAtRisk: () => {
        if (grant !== grants[0]) return;
        for (const listener of this.#atRisk) session.host.background(listener);
      },
      onLost: (reason) => {
        this.#lose(reason);
      },
    }));
    for (const hold of this.#holds) session.holds.add(hold);
    if (granted.holdMillis !== Infinity) this.#watchHoldTime();
  }

  get session(): Session {
    return this.#granted.session;
  }

  get terms(): Terms {
    return this.#granted.terms;
  }

  get hasEnded(): boolean {
    return this.#ending !== undefined;
  }

  #watchHoldTime(): void {
    const left = this.#holdTimeLeft();
    if (left <= 0) return;
    this.#cancelTimer = after(left, () => {
      this.#watchHoldTime();
    });
  }

  /** At the maximum hold time, it releases the locks even if the work hangs. */
  #holdTimeLeft(): number {
    const { holdMillis, arrived, grants, terms } = this.#granted;
    const left = holdMillis === Infinity ? holdMillis : holdMillis - arrived.ageMillis();
    if (left > 0) return left;
    if (!this.#hasExpired && !this.#ending && !this.session.loss) {
      this.#hasExpired = true;
      const ending: Ending = { outcome: terms.job && "failed", maxHold: true };
      for (const grant of grants) this.session.holds.release(grant, ending);
      this.#lose("hold-expired");
    }
    return 0;
  }

  #close(): void {
    if (this.#isScoped) this.stop(new LeaseLostError(this.terms.label, "closed"));
    else this.#lose("closed");
  }

  /** Tells the work to stop. */
  protected stop(reason: unknown): void {
    if (this.#ending ?? this.#stop) return;
    this.#stop = { reason };
    this.#abort(reason);
  }

  #lose(reason: LossReason): void {
    // After blocking work, the service's end of the hold can be read before the timer runs.
    if (reason === "revoked") this.#holdTimeLeft();
    if (this.session.loss) this.#cancelTimer?.();
    this.#lost ??= new LeaseLostError(this.terms.label, reason);
    this.#abort(this.#lost);
  }

  #abort(reason: unknown): void {
    this.#signal?.context.runInAsyncScope(() => this.#signal?.controller.abort(reason));
  }

  get signal(): AbortSignal {
    this.#signal ??= {
      controller: new AbortController(),
      context: new asyncHooks.AsyncResource("holdfast"),
    };
    this.remainingMillis();
    if (this.#stop) this.#abort(this.#stop.reason);
    if (this.#lost) this.#abort(this.#lost);
    return this.#signal.controller.signal;
  }

  isValid(): boolean {
    return this.remainingMillis() > 0;
  }

  remainingMillis(): number {
    const { session } = this;
    const left = Math.min(session.remainingMillis(), this.#holdTimeLeft());
    // Losses are reported to one lease after another, and a listener may use a later one.
    if (this.#holds.some((hold) => hold.isRevoked)) this.#lose("revoked");
    if (session.loss && !this.#ending) this.#lose(session.loss);
    if (session.isClosing && !this.#ending) this.#close();
    return (this.#lost ?? this.#ending) || session.isClosing ? 0 : left;
  }

  onAtRisk(listener: () => unknown): void {
    const bound = asyncHooks.AsyncResource.bind(listener);
    if (this.isValid() && this.session.isAtRisk) this.session.host.background(bound);
    this.#atRisk.push(bound);
  }

  release(): Promise<void> {
    return this.end(undefined);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.complete();
  }

  /** The first call decides the outcome, and for how long its confirmation is awaited. */
  protected end(outcome?: Outcome, waitMillis = this.session.timeoutMillis): Promise<void> {
    this.remainingMillis(); // A loss during blocking work is found here.
    return (this.#ending ??= this.#end(outcome, waitMillis));
  }

  async #end(outcome: Outcome | undefined, waitMillis: number): Promise<void> {
    const { holds, peers } = this.session;
    const { label } = this.terms;
    this.#cancelTimer?.();
    // Work whose lease was lost never reports a success.
    const ending = { outcome: this.#lost && outcome === "succeeded" ? "failed" : outcome } as const;
    const grants: readonly Grant[] = this.#hasExpired ? [] : this.#granted.grants;
    const releases = grants.map((grant) => holds.release(grant, ending));
    if (this.#lost) throw this.#lost;
    const deadline = performance.now() + waitMillis;
    for (const release of releases) await waitFor(deadline - performance.now(), release);
    for (const { wasRevoked, failure } of releases) {
      if (wasRevoked) throw new LeaseLostError(label, "revoked");
      if (failure instanceof LeaseLostError) throw failure;
    }
    for (const release of releases) {
      if (release.failure) throw release.failure;
      if (!release.isSet())
        throw new OutcomeUnknownError(
          `the release of '${label}' is not confirmed yet${peers.troubles()}`,
        );
    }
  }

  /** Calls `work`, and releases when it has finished. Its error takes precedence over a loss. */
  async run<T>(work: (lease: this) => T): Promise<Awaited<T>> {
    // Other code can run or block between the grant and this.
    if (this.#isStopped()) return this.#fail(this.abandon());
    if (!this.isValid()) await this.release(); // It reports the loss.
    let value;
    try {
      value = await finish(await enclose(this, work), this);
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
  protected async complete(): Promise<void> {
    try {
      await this.end(undefined, this.session.timeoutMillis / 3);
    } catch (error) {
      if (!(error instanceof OutcomeUnknownError)) throw error;
      this.session.host.warn(messageOf(error));
    }
  }
}
