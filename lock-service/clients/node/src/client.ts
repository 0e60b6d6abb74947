/// <reference lib="esnext.disposable" preserve="true" />
import { acquire } from "./acquire.js";
import { check, checkOptions, invalid } from "./check.js";
import { Credentials, secretsOf } from "./credentials.js";
import { BusyError, messageOf } from "./errors.js";
import { Host } from "./host.js";
import { Latch, waitFor } from "./latch.js";
import type { JobLease, Lease, MultiLease } from "./lease.js";
import { HeldLock, HeldLocks, HeldPeriod } from "./leases.js";
import { enclosingLeases } from "./nesting.js";
import type { ClientOptions, JobOptions, LockOptions, WaitOptions } from "./options.js";
import { Peers } from "./peers.js";
import { type LockInfo, read } from "./read.js";
import { Sessions } from "./sessions.js";
import { settingsOf, withEnvironment } from "./settings.js";
import { checkName, checkSignal, jobTerms, lockTerms, multiTerms, type Terms } from "./terms.js";
import type { UnlessObservableOrGenerator } from "./unfinished.js";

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

type Names = readonly string[];
type TryOptions<O = LockOptions> = Omit<O, "waitMillis">;
type Work<T, L = Lease> = (lease: L) => T;
type AnyWork = Work<unknown, never>;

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
    const onWarning: (message: string) => unknown = options.onWarning ?? console.warn;
    const host = (this.#host = new Host((message) => onWarning(`holdfast: ${message}`)));
    this.#credentials = new Credentials(secretsOf(options), host);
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

  /** As for one lock, but takes several exclusive locks, all or none. */
  withLock<T>(
    names: UnlessObservableOrGenerator<Names, T>,
    work: Work<T, MultiLease>,
  ): Promise<Awaited<T>>;
  withLock<T>(
    names: UnlessObservableOrGenerator<Names, T>,
    options: WaitOptions | undefined,
    work: Work<T, MultiLease>,
  ): Promise<Awaited<T>>;
  /**
   * Waits for a lock, calls `work`, and releases the lock when that has finished. Rejects with
   * `BusyError` after `waitMillis`, with the error of `work`, or with `LeaseLostError` if the lease
   * was lost or the client closed, although `work` has returned.
   *
   * If `work` returns a child process, a stream or an array of promises, that must finish too. An
   * Observable, a generator or a stream that nothing reads is a `TypeError`.
   */
  withLock<T>(name: UnlessObservableOrGenerator<string, T>, work: Work<T>): Promise<Awaited<T>>;
  withLock<T>(
    name: UnlessObservableOrGenerator<string, T>,
    options: LockOptions | undefined,
    work: Work<T>,
  ): Promise<Awaited<T>>;
  async withLock(
    names: string | Names,
    ...rest: [AnyWork] | [LockOptions | undefined, AnyWork]
  ): Promise<unknown> {
    const [options = {}, work] = rest.length === 1 ? [{}, rest[0]] : rest;
    checkWork(work);
    return (await this.#lease(names, options, true)).run(work as Work<unknown, unknown>);
  }

  tryWithLock<T>(
    names: UnlessObservableOrGenerator<Names, T>,
    work: Work<T, MultiLease>,
  ): Promise<TryResult<Awaited<T>>>;
  tryWithLock<T>(
    names: UnlessObservableOrGenerator<Names, T>,
    options: TryOptions<WaitOptions> | undefined,
    work: Work<T, MultiLease>,
  ): Promise<TryResult<Awaited<T>>>;
  /** As `withLock`, but skips `work` if a lock is taken. */
  tryWithLock<T>(
    name: UnlessObservableOrGenerator<string, T>,
    work: Work<T>,
  ): Promise<TryResult<Awaited<T>>>;
  tryWithLock<T>(
    name: UnlessObservableOrGenerator<string, T>,
    options: TryOptions | undefined,
    work: Work<T>,
  ): Promise<TryResult<Awaited<T>>>;
  async tryWithLock(
    names: string | Names,
    ...rest: [AnyWork] | [TryOptions | undefined, AnyWork]
  ): Promise<TryResult<unknown>> {
    const [options = {}, work] = rest.length === 1 ? [{}, rest[0]] : rest;
    checkWork(work);
    const terms = termsOf(names, options);
    if ("waitMillis" in options)
      throw invalid("tryWithLock does not wait; use withLock for waitMillis");
    const lease = await this.#try({ ...terms, waitMillis: 0, waitEnd: 0 }, true);
    if (!lease) return { acquired: false };
    return { acquired: true, value: await lease.run(work as Work<unknown, unknown>) };
  }

  /** As for one lock, but takes several exclusive locks, all or none. */
  acquire(names: Names, options?: WaitOptions): Promise<MultiLease>;
  /** Waits for a lock. Release the lease yourself, or declare it with `await using`. */
  acquire(name: string, options?: LockOptions): Promise<Lease>;
  acquire(names: string | Names, ...rest: [LockOptions?]): Promise<Lease | MultiLease> {
    const [options = {}] = rest;
    return this.#lease(names, options, false);
  }

  async #lease(
    names: string | Names,
    options: LockOptions,
    isScoped: boolean,
  ): Promise<HeldLock | HeldLocks> {
    const terms = termsOf(names, options);
    const lease = await this.#try(terms, isScoped);
    if (!lease) throw new BusyError(terms.label);
    return lease;
  }

  async #try(terms: Terms, isScoped: boolean): Promise<HeldLock | HeldLocks | undefined> {
    const Kind = terms.fields.locks ? HeldLocks : HeldLock;
    const answer = await acquire(this.#sessions, terms, (granted) => new Kind(granted, isScoped));
    return "lease" in answer ? answer.lease : undefined;
  }

  /** Reads a lock without taking it. The result was true at some moment during the call. */
  async read(name: string, options: Pick<WaitOptions, "signal"> = {}): Promise<LockInfo> {
    checkName(name);
    checkOptions(options, ["signal"]);
    checkSignal(options.signal);
    return read(this.#sessions, name, options.signal);
  }

  /**
   * Calls `work` if this host is granted the job's period, and otherwise returns the reason. It records
   * a success if `work` returns, and a failure if it throws. Work that returns after `lease.signal` was
   * aborted has failed too, unless it has called `lease.succeed()`; the call then rejects with that
   * signal's reason. After `LeaseLostError` the success is not recorded, and after
   * `OutcomeUnknownError` it may not be.
   */
  async once<T>(
    name: UnlessObservableOrGenerator<string, T>,
    options: JobOptions,
    work: (lease: JobLease) => T,
  ): Promise<JobResult<Awaited<T>>> {
    checkWork(work);
    const terms = jobTerms(name, options);
    const answer = await acquire(this.#sessions, terms, (granted) => new HeldPeriod(granted));
    if ("lease" in answer) {
      const { period, attempt } = answer.lease;
      this.#warnOfMismatch(terms, period);
      return {
        status: "granted",
        period,
        attempt,
        value: await answer.lease.runJob(work),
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
  #warnOfMismatch({ label, fields, job }: Terms, firing: Date): void {
    const at = String(fields.at);
    if (
      fields.cron &&
      Math.abs(Date.parse(at) - firing.getTime()) > (job?.lateAfterMillis ?? LATE_AFTER_MILLIS)
    ) {
      this.#host.warn(
        `'${label}' was started at ${at}, far from its firing at ${firing.toISOString()}; ` +
          "the start is late, or the scheduler has another schedule or zone",
      );
    }
  }

  /** Replaces the bearer token by another of the same principal. Leases and waits are kept. */
  setToken(token: string): void {
    this.#credentials.setToken(token);
    this.#peers.renew();
    this.#sessions.current?.updateRenewer();
  }

  /**
   * Ends all pending calls and leases. The locks of `acquire` are freed at once, and the others when
   * their work has settled. It waits for at most one timeout, and not at all inside such work; the
   * client then finishes closing in the background. It never rejects: if no peer confirms it, it
   * warns, and the session expires.
   */
  async close(): Promise<void> {
    const isOwnWork = enclosingLeases().some((it) => it.session === this.#sessions.current);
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

function termsOf(names: string | Names, options: LockOptions): Terms {
  return Array.isArray(names) ? multiTerms(names, options) : lockTerms(names as string, options);
}

function checkWork(work: unknown): void {
  check(typeof work === "function", "the last argument", "a function", work);
}
