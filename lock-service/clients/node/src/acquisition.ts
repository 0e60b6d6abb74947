import { performance } from "./builtins.js";
import { Call, timedOut } from "./call.js";
import { DeadlockError, HoldfastError, SessionEnded } from "./errors.js";
import { keyOf } from "./holds.js";
import { retryMillis } from "./keep-alive.js";
import { Latch, waitFor } from "./latch.js";
import { blockingLock } from "./nesting.js";
import {
  errorOf,
  type Grant,
  type Message,
  NOBODY,
  refusesCredentials,
  type Request,
  type Skip,
} from "./protocol.js";
import type { Pending, Session } from "./session.js";
import { acquireRequest, type Terms } from "./terms.js";
import { Moment } from "./time.js";

/** How an acquire has ended. A lock without a period that stayed taken is skipped without a reason. */
export type Answer<L> = { readonly lease: L } | { readonly skipped: Skip };

type Grants = readonly [Grant, ...Grant[]];

/** A grant that may be used. */
export interface Granted {
  readonly session: Session;
  readonly terms: Terms;
  readonly grants: Grants;
  readonly message: Message;
  readonly arrived: Moment;
  /** What was left of the maximum hold time when it arrived. */
  readonly holdMillis: number;
}

/** Makes a lease of a grant, before anything else can run. */
export type Take<L> = (granted: Granted) => L;

const isGrant = (message: Message): boolean => (message.token ?? message.grants?.[0]) !== undefined;

const skipOf = (message: Message): Skip | undefined =>
  message.result === "skipped" ? message : message.skipped;

/** One acquire request in one session. However it ends, it leaves no wait and no unknown hold. */
export class Acquisition implements Pending {
  readonly locks: readonly string[];
  readonly revoked: string[] = [];
  readonly #session: Session;
  readonly #terms: Terms;
  readonly #call: Call;
  #id = 0;
  /** When the last attempt that was answered with `queued` was sent. */
  #queued: Moment | undefined;
  /** When a wait without a limit looks for an enclosing lease that blocks it. */
  #nestingDueAt: number | undefined;
  /** An event may overtake the response that it follows. */
  #event: Message | undefined;
  #news = new Latch();

  constructor(session: Session, terms: Terms) {
    this.locks = terms.locks;
    this.#session = session;
    this.#terms = terms;
    this.#call = new Call(session, () => session.numbered(this.#id, acquireRequest(terms)));
    this.#call.onResponse = () => {
      session.ids.answered(this.#id);
    };
  }

  onEvent(event: Message): void {
    // `cancelled` may hide a grant that is no longer stored, so the acquire is repeated.
    if (event.reason !== "cancelled" || event.skipped) this.#event ??= event;
    this.#news.set();
  }

  askAgain(): void {
    this.#news.set();
  }

  /** Returns undefined, or throws `SessionEnded`, if the acquire must be repeated with a new id. */
  async run<L>(stop: Latch, take: Take<L>): Promise<Answer<L> | undefined> {
    const session = this.#session;
    const id = session.ids.open() ?? (await session.ids.queue(stop, session.ended));
    if (id === undefined) throw session.loss ? new SessionEnded() : timedOut(session.peers, false);
    const { lostOmitted } = session;
    const settled = new Latch();
    this.#id = id;
    session.pending.set(id, this);
    if (this.#terms.job) session.unsettled.add(settled);
    const finish = (): void => {
      session.ids.close(id);
      session.unsettled.delete(settled);
      settled.set();
    };
    try {
      let answer = await this.#await(stop);
      const isFinal = answer.error
        ? answer.error === "request-too-old"
        : answer.result !== "queued";
      if (this.#call.uncertain && !isFinal) answer = (await this.#cancel(stop)) ?? answer;
      this.#call.uncertain = false; // There is no unknown wait or grant any more.
      const grants = this.#grantsIn(answer);
      if (!grants) return this.#refusal(answer);
      const [arrived, holdMillis] = [new Moment(), this.#holdMillis(answer)];
      let isHeld = holdMillis > 0 && (answer.held ?? !answer.repeated);
      if (isHeld && answer.unconfirmed) isHeld = await this.#confirm("start", grants, stop);
      if (isHeld && this.#terms.value) isHeld = await this.#confirm("publish", grants, stop);
      if (!isHeld || !this.#isUsable(grants, stop)) {
        this.#giveBack(grants);
        if (stop.isSet()) throw timedOut(session.peers, true);
        return undefined;
      }
      // The comparison that followed the omitted losses did not cover this grant.
      if (session.lostOmitted !== lostOmitted) session.compareHolds();
      const terms = this.#terms;
      return { lease: take({ session, terms, grants, message: answer, arrived, holdMillis }) };
    } finally {
      session.pending.delete(id);
      if (!this.#call.uncertain) finish();
      else
        session.host.background(() => session.host.during(() => this.#withdraw().finally(finish)));
    }
  }

  /** Returns the last response or event, which is `queued` if the wait has ended first. */
  async #await(stop: Latch): Promise<Message> {
    const session = this.#session;
    const { waitMillis, waitEnd, job } = this.#terms;
    // The service's own end of a standby's wait says who has the lock.
    const end = waitMillis === 0 ? Infinity : waitEnd + (job ? session.timeoutMillis / 20 : 0);
    for (;;) {
      const news = (this.#news = new Latch());
      const sent = new Moment();
      const response = await session.send(this.#call, stop);
      if (response.result !== "queued") return response;
      this.#queued = sent;
      this.#call.uncertain = true;
      const wakers = [news, stop, session.ended, this.#call.connection?.closed ?? news];
      if (waitMillis === Infinity && !this.#event) await this.#refuseDeadlock(wakers);
      if (!this.#event) await waitFor(end - performance.now(), ...wakers);
      if (this.#event) return this.#event;
      if (!wakers.some((latch) => latch.isSet())) return response;
    }
  }

  /** Node cannot tell whether the enclosing work awaits this call, so that work gets one timeout to end. */
  async #refuseDeadlock(wakers: Latch[]): Promise<void> {
    if (blockingLock(this.#terms, this.#session) === undefined) return;
    this.#nestingDueAt ??= performance.now() + this.#session.timeoutMillis;
    await waitFor(this.#nestingDueAt - performance.now(), ...wakers);
    const lock = blockingLock(this.#terms, this.#session);
    if (lock !== undefined && !wakers.some((latch) => latch.isSet())) throw new DeadlockError(lock);
  }

  #grantsIn({ token, grants = [] }: Message): Grants | undefined {
    const [first, ...rest] = token === undefined ? grants : [{ lock: this.#terms.locks[0], token }];
    if (!first) return undefined;
    if ([first, ...rest].every((it) => Number.isSafeInteger(it.token))) return [first, ...rest];
    // A rounded token can neither fence nor be released, so the hold must expire with its session.
    this.#session.end("expired");
    throw new HoldfastError(
      "out-of-range",
      `the token of '${this.#terms.label}' is above 2^53 - 1`,
    );
  }

  /** A grant may have been delivered late; see "Maximum hold time" in docs/http-api.md. */
  #holdMillis({ index = 0 }: Message): number {
    const { maxHoldMillis } = this.#terms;
    if (maxHoldMillis === Infinity) return Infinity;
    const notGranted = [this.#call.firstSent, this.#queued, this.#session.momentBefore(index)];
    const age = Math.min(...notGranted.map((moment) => moment?.ageMillis() ?? Infinity));
    return maxHoldMillis - Math.max(0, age - this.#session.ttlMillis / 2);
  }

  #refusal(answer: Message): Answer<never> | undefined {
    if (answer.error === "request-too-old") return undefined; // never the id of a wait or a hold
    if (answer.error) throw errorOf(answer);
    return { skipped: skipOf(answer) ?? {} };
  }

  /** Makes the attempt at a period count, or publishes the value. Returns whether the hold still existed. */
  async #confirm(op: "start" | "publish", grants: Grants, stop: Latch): Promise<boolean> {
    const { value } = this.#terms;
    const [{ lock, token }] = grants;
    try {
      const response = await this.#send(
        { op, session: this.#session.id, lock, token, value },
        stop,
      );
      if (response.ok || response.error === "not-holder") return response.ok === true;
      throw errorOf(response);
    } catch (error) {
      this.#giveBack(grants);
      throw error;
    }
  }

  #isUsable(grants: Grants, stop: Latch): boolean {
    // Reading the validity can bring news of a loss.
    const isAlive = this.#session.remainingMillis() > 0;
    return isAlive && !stop.isSet() && !grants.some((it) => this.revoked.includes(keyOf(it)));
  }

  #giveBack(grants: Grants): void {
    for (const grant of grants)
      this.#session.holds.release(grant, { outcome: this.#terms.job && "given-back" });
  }

  /** Makes sure that no attempt waits or will run. Returns the grant or skip that one has got. */
  async #cancel(...stops: Latch[]): Promise<Message | undefined> {
    const session = this.#session;
    const resolve = async (request: Request): Promise<Message> => {
      const response = await this.#send(request, ...stops);
      if (refusesCredentials(response)) throw errorOf(response, true);
      return response;
    };
    if (!this.#queued) {
      // `cancelWait` could overtake an attempt, so a request that changes nothing uses up its id.
      const useUp = session.numbered(this.#id, {
        op: "release",
        lock: this.locks[0],
        token: NOBODY,
      });
      if ((await resolve(useUp)).error === "not-holder") return undefined;
    }
    const response = await resolve({ op: "cancelWait", session: session.id, requestId: this.#id });
    // A failure is the stored response to the acquire.
    return isGrant(response) || response.skipped ? { ...response, repeated: true } : undefined;
  }

  /** For a caller that has gone. The id stays open, because its response is the only proof of the hold. */
  async #withdraw(): Promise<void> {
    const session = this.#session;
    while (!session.loss) {
      try {
        const grants = this.#grantsIn((await this.#cancel()) ?? {});
        if (grants) this.#giveBack(grants);
        return;
      } catch {
        session.ids.answered(this.#id);
        await waitFor(retryMillis(session), session.ended);
      }
    }
  }

  #send(request: Request, ...stops: Latch[]): Promise<Message> {
    const call = new Call(this.#session, () => request);
    call.uncertain = true; // of the acquire, whose caller gets the error
    return this.#session.send(call, ...stops);
  }
}
