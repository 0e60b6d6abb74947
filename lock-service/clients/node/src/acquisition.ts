import { Call, timedOut } from "./call.js";
import { HoldfastError, SessionEnded } from "./errors.js";
import { Latch, waitFor } from "./latch.js";
import {
  errorOf,
  type Message,
  NOBODY,
  refusesCredentials,
  type Request,
  type Skip,
} from "./protocol.js";
import type { Pending, Session } from "./session.js";
import { acquireRequest, type Terms } from "./terms.js";

/** How an acquire has ended. A lock without a period that stayed taken is skipped without a reason. */
export type Answer<L> = { readonly lease: L } | { readonly skipped: Skip };

/** Makes a lease of a grant, before anything else can run. */
export type Take<L> = (session: Session, token: number, granted: Message) => L;

const tokenOf = (message: Message): number | undefined =>
  message.token ?? message.grants?.[0]?.token;

const skipOf = (message: Message): Skip | undefined =>
  message.result === "skipped" ? message : message.skipped;

/** One acquire request in one session. However it ends, it leaves no wait and no unknown hold. */
export class Acquisition implements Pending {
  readonly lock: string;
  readonly revoked: number[] = [];
  readonly #session: Session;
  readonly #terms: Terms;
  readonly #call: Call;
  #id = 0;
  #isQueued = false;
  /** An event may overtake the response that it follows. */
  #event: Message | undefined;
  #news = new Latch();

  constructor(session: Session, terms: Terms) {
    this.lock = terms.lock;
    this.#session = session;
    this.#terms = terms;
    this.#call = new Call(session, (level) =>
      session.numbered(this.#id, acquireRequest(terms, level)),
    );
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
    const id = await session.ids.open(stop, session.ended);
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
      const answer = await this.#ask(stop);
      const token = this.#grantIn(answer);
      if (token === undefined) return this.#refusal(answer);
      if (!(await this.#confirm(token, answer, stop)) || !this.#isUsable(token, stop)) {
        this.#giveBack(token);
        if (stop.isSet()) throw timedOut(session.peers, true);
        return undefined;
      }
      // The comparison that followed the omitted losses did not cover this grant.
      if (session.lostOmitted !== lostOmitted) session.compareHolds();
      return { lease: take(session, token, answer) };
    } finally {
      session.pending.delete(id);
      if (!this.#call.uncertain) finish();
      else
        session.host.background(() => session.host.during(() => this.#withdraw().finally(finish)));
    }
  }

  /** Afterwards, `uncertain` of the call says whether there may be an unknown wait or grant. */
  async #ask(stop: Latch): Promise<Message> {
    let answer = await this.#await(stop);
    const isFinal = answer.error ? answer.error === "request-too-old" : answer.result !== "queued";
    if (this.#call.uncertain && !isFinal) answer = (await this.#cancel(stop)) ?? answer;
    this.#call.uncertain = false;
    return answer;
  }

  /** Returns the last response or event, which is `queued` if the wait has ended first. */
  async #await(stop: Latch): Promise<Message> {
    const session = this.#session;
    const { waitMillis, waitEnd, job } = this.#terms;
    // The service's own end of a standby's wait says who has the lock.
    const end = waitMillis === 0 ? Infinity : waitEnd + (job ? session.timeoutMillis / 20 : 0);
    for (;;) {
      const news = (this.#news = new Latch());
      const response = await session.send(this.#call, stop);
      if (response.result !== "queued") return response;
      this.#isQueued = this.#call.uncertain = true;
      const wakers = [news, stop, session.ended, this.#call.connection?.closed ?? news];
      if (!this.#event) await waitFor(end - performance.now(), ...wakers);
      if (this.#event) return this.#event;
      if (!wakers.some((latch) => latch.isSet())) return response;
    }
  }

  #grantIn(answer: Message): number | undefined {
    const token = tokenOf(answer);
    if (token === undefined || Number.isSafeInteger(token)) return token;
    // A rounded token can neither fence nor be released, so the hold must expire with its session.
    this.#session.end("expired");
    throw new HoldfastError("out-of-range", `the token of '${this.lock}' is above 2^53 - 1`);
  }

  #refusal(answer: Message): Answer<never> | undefined {
    if (answer.error === "request-too-old") return undefined; // never the id of a wait or a hold
    if (answer.error) throw errorOf(answer);
    return { skipped: skipOf(answer) ?? {} };
  }

  /** Whether the hold still existed, and the attempt at its period counts. */
  async #confirm(token: number, granted: Message, stop: Latch): Promise<boolean> {
    if (!(granted.held ?? !granted.repeated)) return false;
    if (!granted.unconfirmed) return true;
    try {
      const response = await this.#send(
        { op: "start", session: this.#session.id, lock: this.lock, token },
        stop,
      );
      if (response.ok || response.error === "not-holder") return response.ok === true;
      throw errorOf(response);
    } catch (error) {
      this.#giveBack(token);
      throw error;
    }
  }

  #isUsable(token: number, stop: Latch): boolean {
    return !stop.isSet() && !this.revoked.includes(token) && this.#session.remainingMillis() > 0;
  }

  #giveBack(token: number): void {
    this.#session.holds.release({ lock: this.lock, token }, this.#terms.job && "given-back");
  }

  /** Makes sure that no attempt waits or will run. Returns the grant or skip that one has got. */
  async #cancel(...stops: Latch[]): Promise<Message | undefined> {
    const session = this.#session;
    const resolve = async (request: Request): Promise<Message> => {
      const response = await this.#send(request, ...stops);
      if (refusesCredentials(response)) throw errorOf(response, true);
      return response;
    };
    if (!this.#isQueued) {
      // `cancelWait` could overtake an attempt, so a request that changes nothing uses up its id.
      const useUp = session.numbered(this.#id, { op: "release", lock: this.lock, token: NOBODY });
      if ((await resolve(useUp)).error === "not-holder") return undefined;
    }
    const response = await resolve({ op: "cancelWait", session: session.id, requestId: this.#id });
    // A failure is the stored response to the acquire.
    return tokenOf(response) !== undefined || response.skipped
      ? { ...response, repeated: true }
      : undefined;
  }

  /** For a caller that has gone. The id stays open, because its response is the only proof of the hold. */
  async #withdraw(): Promise<void> {
    const session = this.#session;
    while (!session.loss) {
      try {
        const token = this.#grantIn((await this.#cancel()) ?? {});
        if (token !== undefined) this.#giveBack(token);
        return;
      } catch {
        session.ids.answered(this.#id);
        await waitFor(session.retryMillis, session.ended);
      }
    }
  }

  #send(request: Request, ...stops: Latch[]): Promise<Message> {
    const call = new Call(this.#session, () => request);
    call.uncertain = true; // of the acquire, whose caller gets the error
    return this.#session.send(call, ...stops);
  }
}
