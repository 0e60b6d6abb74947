import { crypto } from "./builtins.js";
import { Call, timedOut } from "./call.js";
import {
  ClientClosedError,
  HoldfastError,
  OutcomeUnknownError,
  UnavailableError,
} from "./errors.js";
import { Deadline, Latch, waitFor, within } from "./latch.js";
import { errorOf } from "./protocol.js";
import { Renewer } from "./renewer.js";
import { type Context, Session } from "./session.js";
import type { Settings } from "./settings.js";

type Opening = Latch & { failure?: Error };

/** The current session of a client. Concurrent acquires share the opening of the next one. */
export class Sessions {
  readonly closed = new Latch();
  readonly context: Context;
  current: Session | undefined;
  readonly #settings: Settings;
  readonly #onLost: (() => unknown) | undefined;
  #opening: Opening | undefined;
  #lastWasLate = false;

  constructor(context: Context, settings: Settings, onLost: (() => unknown) | undefined) {
    this.context = context;
    this.#settings = settings;
    this.#onLost = onLost;
  }

  /** Runs a call of the application, which stops after a time, at its signal, or when the client closes. */
  async call<T>(
    signal: AbortSignal | undefined,
    limitMillis: number,
    work: (stop: Latch) => Promise<T>,
  ): Promise<T> {
    const requireWanted = (): void => {
      signal?.throwIfAborted();
      if (this.closed.isSet()) throw new ClientClosedError();
    };
    requireWanted();
    const stop = new Deadline(limitMillis, [this.closed]);
    const onAbort = stop.set.bind(stop);
    signal?.addEventListener("abort", onAbort);
    this.context.host.retain();
    try {
      return await work(stop);
    } catch (error) {
      requireWanted();
      throw error;
    } finally {
      this.context.host.release();
      stop.cancel();
      // Node keeps a signal of `AbortSignal.any` for as long as it has a listener.
      signal?.removeEventListener("abort", onAbort);
    }
  }

  /** Checks the clocks, because the process may have been frozen since the last call. */
  live(): Session | undefined {
    return this.current?.remainingMillis() ? this.current : undefined;
  }

  next(stop: Latch): Promise<Session> {
    return within(this.context.timeoutMillis, [stop], async (late) => {
      while (!this.current?.remainingMillis()) {
        if (late.isSet()) throw timedOut(this.context.peers, false);
        const opening = (this.#opening ??= this.#begin());
        await waitFor(Infinity, opening, late);
        if (opening.failure) throw opening.failure;
      }
      return this.current;
    });
  }

  #begin(): Opening {
    const opening: Opening = new Latch();
    this.context.host.background(async () => {
      try {
        await this.#open();
      } catch (error) {
        // A session whose opening was not confirmed holds nothing, so the next one can replace it.
        const isOutage = error instanceof UnavailableError || error instanceof OutcomeUnknownError;
        if (!isOutage) opening.failure = error as Error;
      }
      this.#opening = undefined;
      opening.set();
    });
    return opening;
  }

  async #open(): Promise<void> {
    const { ttlMillis, timeoutMillis, owner, renewInWorker } = this.#settings;
    // Clients with the same nonce share a session, so it is random, and drawn for each opening.
    const request = {
      op: "openSession",
      nonce: crypto.randomUUID({ disableEntropyCache: true }),
      ttlMillis,
      owner,
    };
    const call = new Call(this.context, () => request);
    const response = await within(timeoutMillis, [this.closed], (stop) => call.send(stop));
    if (response.ok) await this.context.peers.resolveNames();
    if (response.error === "session-expired" || this.closed.isSet()) return;
    if (!response.ok) throw errorOf(response);
    const { session: id = NaN, ttlMillis: effectiveMillis = ttlMillis } = response;
    if (!Number.isSafeInteger(id))
      throw new HoldfastError("out-of-range", "the session's id is above 2^53 - 1");
    // A session that is at risk already would take its first grant with it.
    this.#lastWasLate =
      !this.#lastWasLate && call.firstSent.ageMillis() >= (effectiveMillis * 2) / 3;
    if (this.#lastWasLate) return;
    const renewer = renewInWorker ? new Renewer(this.context.host) : undefined;
    const session = (this.current = new Session(this.context, id, effectiveMillis, call, renewer));
    session.ended.on(() => {
      if (this.#onLost && session.loss !== "closed") this.context.host.background(this.#onLost);
    });
  }
}
