import { performance } from "./builtins.js";
import { Call, type Route } from "./call.js";
import type { Connection } from "./connection.js";
import { type LossReason, SessionEnded } from "./errors.js";
import { Holds } from "./holds.js";
import type { Host } from "./host.js";
import { keepAlive, lifeMillis, type Renewable, retryMillis } from "./keep-alive.js";
import { Latch, waitFor, within } from "./latch.js";
import type { Peers } from "./peers.js";
import { errorOf, type Grant, type Message, type Request } from "./protocol.js";
import type { Renewer } from "./renewer.js";
import { RequestIds } from "./request-ids.js";
import { after, Moment } from "./time.js";

/** A grant is read at most a few keep-alives after it was made, or else counts as older. */
const RENEWALS_KEPT = 4;

/** What all sessions of a client share. */
export interface Context extends Route {
  readonly host: Host;
}

/** An acquire that has not ended. */
export interface Pending {
  readonly locks: readonly string[];
  /** The keys of holds whose loss was reported before their grant. */
  readonly revoked: string[];
  onEvent(event: Message): void;
  /** Its grant may have been missed. */
  askAgain(): void;
}

/**
 * A session's life counts from the sending of the last acknowledged keep-alive. The service counts
 * from a later moment, so the client knows of a loss first, even without a network.
 */
export class Session implements Context, Renewable {
  readonly peers: Peers;
  readonly timeoutMillis: number;
  readonly host: Host;
  readonly id: number;
  readonly ended = new Latch();
  readonly ids = new RequestIds();
  readonly holds = new Holds(this);
  readonly pending = new Map<number, Pending>();
  /** Closing the session records a run as lost, so it waits for these acquires and releases. */
  readonly unsettled = new Set<Latch>();
  loss: LossReason | undefined;
  isAtRisk = false;
  isClosing = false;
  /** How many losses the keep-alives could not list. */
  lostOmitted = 0;
  readonly cluster: string | undefined;
  readonly ttlMillis: number;
  renewed: Moment;
  /** The latest acknowledged keep-alives, newest first, with the log index of each response. */
  #renewals: { sent: Moment; index: number }[] = [];
  readonly #renewer: Renewer | undefined;
  #watchDueAt = performance.now();
  #attached: Connection | undefined;
  #mustAttach = true;
  #mustCheck = false;
  /** The numbers of the last search for omitted losses that was asked for, and that has ended. */
  readonly #searches = { asked: 0, ended: 0 };

  constructor(
    context: Context,
    id: number,
    ttlMillis: number,
    opening: Call,
    renewer: Renewer | undefined,
  ) {
    ({ peers: this.peers, timeoutMillis: this.timeoutMillis, host: this.host } = context);
    this.id = id;
    this.ttlMillis = ttlMillis;
    this.cluster = opening.connection?.welcome?.cluster;
    this.renewed = opening.firstSent; // A retry finds the session of the first attempt.
    this.#renewer = renewer;
    this.updateRenewer();
    this.host.background(() => this.#watchClocks());
    this.host.background(() => keepAlive(this, opening.connection));
  }

  get mustRepeat(): boolean {
    return this.#mustAttach;
  }

  /** The worker thread takes over if this is not repeated when the next keep-alive is due. */
  updateRenewer(): void {
    if (this.remainingMillis() === 0) return;
    const { id, ttlMillis, cluster, renewed } = this;
    this.#renewer?.send({ id, ttlMillis, cluster, renewed, routes: this.peers.routes });
  }

  /**
   * A keep-alive of the worker thread counts together with the losses that it lists, so a forced
   * release ends its lease even while the event loop is blocked. It does not count while losses
   * are omitted that this thread has yet to find.
   */
  #readRenewer(): void {
    const lost: Grant[] = [];
    let hasEnded = false;
    for (const report of this.#renewer?.reports() ?? []) {
      if ("warning" in report) {
        this.host.warn(`in the worker thread, ${report.warning}`);
        continue;
      }
      const { sent, response } = report;
      const isComplete =
        this.#searches.ended === this.#searches.asked &&
        (response.lostOmitted ?? 0) <= this.lostOmitted;
      if (response.ok && isComplete) this.#noteRenewal(new Moment(sent), response);
      hasEnded ||= response.error === "session-expired";
      lost.push(...(response.lost ?? []));
    }
    // Listeners run only now, because they may read the validity.
    if (hasEnded) this.end("session-ended");
    else this.holds.revoke(lost);
  }

  #noteRenewal(sent: Moment, { index = Infinity }: Message): void {
    if (sent.monotonic <= this.renewed.monotonic) return;
    this.renewed = sent;
    this.#renewals = [{ sent, index }, ...this.#renewals].slice(0, RENEWALS_KEPT);
  }

  /** A late moment at which the log had not reached this index. */
  momentBefore(index: number): Moment | undefined {
    return this.#renewals.find((it) => it.index < index)?.sent;
  }

  /** How long the session certainly lives. It reads the clocks, and acts on the time that has passed. */
  remainingMillis(): number {
    let age = this.renewed.ageMillis();
    if (!this.loss && age >= this.ttlMillis / 3) {
      this.#readRenewer();
      age = this.renewed.ageMillis();
    }
    if (this.loss) return 0;
    const left = lifeMillis(this, age);
    if (left <= 0) {
      this.end("expired");
      return 0;
    }
    const wasAtRisk = this.isAtRisk;
    this.isAtRisk = age >= (this.ttlMillis * 2) / 3;
    if (this.isAtRisk && !wasAtRisk) {
      this.#warn(`is at risk: no keep-alive was acknowledged for ${Math.round(age)} ms`);
      this.holds.warnAll();
    }
    return left;
  }

  end(reason: LossReason): void {
    if (this.loss) return;
    this.loss = reason;
    if (reason !== "closed") this.#warn(`is lost (${reason})`);
    this.#renewer?.close();
    this.ended.set();
    this.holds.loseAll(reason);
  }

  /** The end of a session without leases harms nobody, and is usual after a serverless freeze. */
  #warn(what: string): void {
    if (this.host.isIdle) return;
    const late = Math.round(performance.now() - this.#watchDueAt);
    const blocked = `; the process was paused or the event loop blocked for at least ${late} ms`;
    this.host.warn(
      `session ${this.id} ${what}${late > this.ttlMillis / 10 ? blocked : this.peers.troubles()}`,
    );
  }

  /** Timers stop in a suspend, so it looks at least every second. */
  async #watchClocks(): Promise<void> {
    for (let left; (left = this.remainingMillis()) > 0;) {
      const next = this.isAtRisk ? left : (this.ttlMillis * 2) / 3 - this.renewed.ageMillis();
      const pause = Math.min(next, this.ttlMillis / 6, 1000);
      this.#watchDueAt = performance.now() + pause;
      await waitFor(pause, this.ended);
    }
  }

  prepare(connection: Connection | undefined): void {
    if (connection) this.#enter(connection);
    this.remainingMillis();
  }

  onKeepAlive(sent: Moment, response: Message, connection: Connection): void {
    if (!this.#accepts(response)) return;
    this.#noteRenewal(sent, response);
    this.holds.revoke(response.lost ?? []);
    if ((response.lostOmitted ?? 0) > this.lostOmitted) {
      this.lostOmitted = response.lostOmitted ?? 0;
      this.compareHolds();
      this.#enter(connection);
    }
    this.updateRenewer();
  }

  #accepts(response: Message | undefined): response is Message {
    if (response?.error === "session-expired") this.end("session-ended");
    return this.remainingMillis() > 0 && response?.ok === true;
  }

  /** Makes the next request or keep-alive look for losses that no keep-alive lists. */
  compareHolds(): void {
    this.#mustAttach = this.#mustCheck = true;
    this.#searches.asked++;
  }

  enter(connection: Connection): void {
    this.#enter(connection);
    if (this.loss) throw new SessionEnded();
  }

  #enter(connection: Connection): void {
    // In another cluster, this session's id may be a stranger's.
    if (connection.welcome?.cluster !== this.cluster) this.end("session-ended");
    const isAttached = connection === this.#attached && !this.#mustAttach;
    if (this.remainingMillis() > 0 && !isAttached) this.#attach(connection);
  }

  /** Directs the session's events to the connection, and compares the leases with the service's holds. */
  #attach(connection: Connection): void {
    const believed = this.holds.leased();
    const [mustCheck, isRepeated] = [this.#mustCheck, connection === this.#attached];
    this.#attached = connection;
    this.#mustAttach = this.#mustCheck = false;
    const search = this.#searches.asked;
    const searched = (): void => {
      this.#searches.ended = Math.max(this.#searches.ended, search);
    };
    const exchange = connection.sendNow({ op: "attach", session: this.id });
    if (mustCheck) {
      // A request can get lost between peers.
      after(this.timeoutMillis / 4, () => {
        if (!exchange.isSet()) this.#mustAttach = this.#mustCheck = true;
      });
    }
    exchange.on(() => {
      const { response } = exchange;
      if (!this.#accepts(response)) {
        this.#mustAttach ||= mustCheck || connection === this.#attached;
        this.#mustCheck ||= mustCheck;
        return;
      }
      const listed = response.holds;
      if (listed) {
        this.holds.compare(believed, listed);
        searched();
      } else if (mustCheck) {
        this.host.background(() => this.holds.checkEach(believed).then(searched));
      }
      if (isRepeated || (listed?.some((grant) => !this.holds.knows(grant)) ?? true)) {
        for (const acquire of this.pending.values()) acquire.askAgain();
      }
    });
  }

  onEvent(connection: Connection, event: Message): void {
    if (event.session !== this.id || connection.welcome?.cluster !== this.cluster) return;
    if (event.event === "sessionEnded" || event.reason === "session-ended") {
      this.end("session-ended");
    } else if (event.event === "revoked") {
      this.holds.revoke([{ lock: event.lock ?? "", token: event.token ?? 0 }]);
    } else if (event.event === "holdsReset") {
      this.#mustAttach = true;
      this.#enter(connection);
    } else if (["granted", "grantedAll", "waitEnded"].includes(event.event ?? "")) {
      // If the caller has gone, the withdrawal of its acquire finds the grant.
      this.pending.get(event.requestId ?? 0)?.onEvent(event);
    }
  }

  /** The fields of a request with an open id. */
  numbered(requestId: number, request: Request): Request {
    return { session: this.id, requestId, acknowledged: this.ids.acknowledged, ...request };
  }

  /** As `Call.send`, but throws `SessionEnded` when the session ends. */
  async send(call: Call, ...stops: Latch[]): Promise<Message> {
    try {
      const response = await call.send(this.ended, ...stops);
      if (response.error !== "session-expired") return response;
      this.end("session-ended");
    } catch (error) {
      if (!this.loss) throw error;
    }
    throw new SessionEnded();
  }

  /** Ends the leases at once, and the session after their work. */
  async close(): Promise<void> {
    this.isClosing = true;
    for (const work of this.holds.close()) await waitFor(Infinity, work);
    await this.host.during(() => this.#closeAtService());
  }

  async #closeAtService(): Promise<void> {
    await within(this.timeoutMillis, [this.ended], async (stop) => {
      for (const latch of this.unsettled) await waitFor(Infinity, latch, stop);
    });
    if (this.remainingMillis() === 0) return;
    if (this.unsettled.size > 0)
      this.host.warn("closing before a release is confirmed, so its work may run again");
    this.end("closed");
    const enter = (connection: Connection): void => {
      if (connection.welcome?.cluster !== this.cluster) throw new SessionEnded();
    };
    const route = { peers: this.peers, timeoutMillis: this.timeoutMillis, enter };
    const call = new Call(route, () => ({ op: "closeSession", session: this.id }));
    // Refused credentials may be in the middle of a renewal, so every failure is retried.
    await within(this.timeoutMillis / 3, [], async (stop) => {
      for (;;) {
        try {
          const response = await call.send(stop);
          if (response.ok || response.error === "session-expired") return;
          throw errorOf(response);
        } catch (error) {
          if (error instanceof SessionEnded) return;
          await waitFor(Math.min(retryMillis(this), this.timeoutMillis / 30), stop);
          if (stop.isSet()) throw error;
        }
      }
    });
  }
}
