/// <reference lib="esnext.disposable" preserve="true" />
import { acquire } from "./acquire.js";
import { check, invalid } from "./check.js";
import { Credentials } from "./credentials.js";
import { BusyError, messageOf } from "./errors.js";
import { Held, HeldPeriod } from "./held.js";
import { Host } from "./host.js";
import { Latch, waitFor } from "./latch.js";
import type { JobLease, Lease } from "./lease.js";
import type { ClientOptions, JobOptions, LockOptions } from "./options.js";
import { Peers } from "./peers.js";
import { Sessions } from "./sessions.js";
import { settingsOf, withEnvironment } from "./settings.js";
import { jobTerms, lockTerms, type Terms } from "./terms.js";

/** The result of `tryWithLock`. */
export type TryResult<T> = { acquired: true; value: T } | { acquired: false };

/** The result of `once`. `run` is the service's record of the run that caused a skip. */
export type JobResult<T> =
  | { status: "granted"; period: Date; attempt: number; value: T }
  | {
      status: "running" | "done" | "superseded";
      period: Date | undefined;
      run: Readonly<Record<string, string | number>> | undefined;
    };

type TryOptions = Omit<LockOptions, "waitMillis">;
type Work<T> = (lease: Lease) => T;

const LATE_AFTER_MILLIS = 300_000;

/**
 * A client of one cluster. Create one for each process or worker thread. It connects when it is first
 * needed, and keeps the process alive only while a call, a lease or a release is open.
 */
export class Client implements AsyncDisposable {
  readonly #host: Host;
  readonly #credentials: Credentials;
  readonly #peers: Peers;
  readonly #sessions: Sessions;
  readonly #hasClosed = new Latch();

  /** Throws `RefusedError` if an option or a file is invalid. */
  constructor(options: ClientOptions) {
    const settings = settingsOf(options);
    const host = (this.#host = new Host(options.onWarning ?? console.warn));
    this.#credentials = new Credentials(options, host);
    const peers = (this.#peers = new Peers(settings, this.#credentials, host));
    const context = { host, peers, timeoutMillis: settings.timeoutMillis };
    this.#sessions = new Sessions(context, settings, options.onSessionLost);
    peers.onSessionEvent = (connection, event) =>
      this.#sessions.current?.onEvent(connection, event);
  }

  /** Takes what `options` does not set from `HOLDFAST_ENDPOINTS` and the other usual variables. */
  static fromEnvironment(options: Partial<ClientOptions> = {}): Client {
    return new Client(withEnvironment(options));
  }

  /**
   * Waits for a lock, calls `work`, and releases the lock when that has settled. Rejects with
   * `BusyError` after `waitMillis`, with the error of `work`, or with `LeaseLostError` if the lease
   * was lost or the client closed, although `work` has returned.
   */
  withLock<T>(name: string, work: Work<T>): Promise<Awaited<T>>;
  withLock<T>(name: string, options: LockOptions, work: Work<T>): Promise<Awaited<T>>;
  async withLock<T>(
    name: string,
    ...rest: [Work<T>] | [LockOptions, Work<T>]
  ): Promise<Awaited<T>> {
    const [options, work] = rest.length === 1 ? [{}, rest[0]] : rest;
    checkWork(work);
    return (await this.#lease(lockTerms(name, options), true)).run(work);
  }

  /** As `withLock`, but skips `work` if the lock is taken. */
  tryWithLock<T>(name: string, work: Work<T>): Promise<TryResult<Awaited<T>>>;
  tryWithLock<T>(name: string, options: TryOptions, work: Work<T>): Promise<TryResult<Awaited<T>>>;
  async tryWithLock<T>(
    name: string,
    ...rest: [Work<T>] | [TryOptions, Work<T>]
  ): Promise<TryResult<Awaited<T>>> {
    const [options, work] = rest.length === 1 ? [{}, rest[0]] : rest;
    checkWork(work);
    const terms = lockTerms(name, options);
    if ("waitMillis" in options)
      throw invalid("tryWithLock does not wait; use withLock for waitMillis");
    const lease = await this.#try({ ...terms, waitMillis: 0, waitEnd: 0 }, true);
    return lease ? { acquired: true, value: await lease.run(work) } : { acquired: false };
  }

  /** Waits for a lock. Release the lease yourself, or declare it with `await using`. */
  async acquire(name: string, options: LockOptions = {}): Promise<Lease> {
    return this.#lease(lockTerms(name, options), false);
  }

  async #lease(terms: Terms, isScoped: boolean): Promise<Held> {
    const lease = await this.#try(terms, isScoped);
    if (!lease) throw new BusyError(terms.lock);
    return lease;
  }

  async #try(terms: Terms, isScoped: boolean): Promise<Held | undefined> {
    const answer = await acquire(
      this.#sessions,
      terms,
      (session, token) => new Held(session, terms.lock, token, isScoped),
    );
    return "lease" in answer ? answer.lease : undefined;
  }

  /**
   * Calls `work` if this host is granted the job's period, and otherwise returns the reason. It records
   * a success if `work` returns, and a failure if it throws. Work that returns after `lease.signal` was
   * aborted has failed too, unless it has called `lease.succeed()`; the call then rejects with that
   * signal's reason. After `LeaseLostError` the success is not recorded, and after
   * `OutcomeUnknownError` it may not be.
   */
  async once<T>(
    name: string,
    options: JobOptions,
    work: (lease: JobLease) => T,
  ): Promise<JobResult<Awaited<T>>> {
    checkWork(work);
    const terms = jobTerms(name, options);
    const answer = await acquire(
      this.#sessions,
      terms,
      (session, token, granted) => new HeldPeriod(session, name, token, granted),
    );
    if ("lease" in answer) {
      const { period, attempt } = answer.lease;
      this.#warnOfMismatch(terms, period);
      return {
        status: "granted",
        period,
        attempt,
        value: await answer.lease.runJob(work, terms.signal),
      };
    }
    const { reason, run, period: text } = answer.skipped;
    const period = text === undefined ? options.period : new Date(text);
    if (period) this.#warnOfMismatch(terms, period);
    if (reason === "superseded")
      this.#host.warn(`'${name}' is superseded: it started very late, or a clock is wrong`);
    return {
      status: reason === "done" || reason === "superseded" ? reason : "running",
      period,
      run,
    };
  }

  /** Such a start counts for the previous firing, so the job would be skipped unnoticed. */
  #warnOfMismatch({ lock, fields, job }: Terms, firing: Date): void {
    const at = String(fields.at);
    if (
      fields.cron &&
      Math.abs(Date.parse(at) - firing.getTime()) > (job?.lateAfterMillis ?? LATE_AFTER_MILLIS)
    ) {
      this.#host.warn(
        `'${lock}' was started at ${at}, far from its firing at ${firing.toISOString()}; ` +
          "the start is late, or the scheduler has another schedule or zone",
      );
    }
  }

  /** Replaces the bearer token by another of the same principal. Leases and waits are kept. */
  setToken(token: string): void {
    this.#credentials.setToken(token);
    this.#peers.renew();
  }

  /**
   * Ends all pending calls and leases. The locks of `acquire` are freed at once, and the others when
   * their work has settled. It waits for at most one timeout, and not at all inside such work; the
   * client then finishes closing in the background. It never rejects: if no peer confirms it, it
   * warns, and the session expires.
   */
  async close(): Promise<void> {
    const isOwnWork = Held.enclosesCaller(this.#sessions.current);
    if (!this.#sessions.closed.isSet()) void this.#close();
    const closing = this.#host.during(async () => {
      await waitFor(this.#sessions.context.timeoutMillis, this.#hasClosed);
      if (!this.#hasClosed.isSet())
        this.#host.warn("work or a release is still open, so closing goes on in the background");
    });
    if (!isOwnWork) await closing;
  }

  async #close(): Promise<void> {
    this.#sessions.closed.set();
    try {
      await this.#sessions.current?.close();
    } catch (error) {
      this.#host.warn(`the session is left to expire: ${messageOf(error)}`);
    }
    this.#peers.close();
    this.#hasClosed.set();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}

function checkWork(work: unknown): void {
  check(typeof work === "function", "the last argument", "a function", work);
}
