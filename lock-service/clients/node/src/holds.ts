import { Call } from "./call.js";
import {
  LeaseLostError,
  type LossReason,
  messageOf,
  OutcomeUnknownError,
  SessionEnded,
} from "./errors.js";
import { retryMillis } from "./keep-alive.js";
import { Latch, waitFor } from "./latch.js";
import { errorOf, type Grant, type Message } from "./protocol.js";
import type { Session } from "./session.js";

export type Outcome = "succeeded" | "failed" | "given-back";

/** What a release says about its hold. */
export interface Ending {
  readonly outcome?: Outcome | undefined;
  readonly maxHold?: true;
}

/** The session's side of a lease. */
export interface Hold extends Grant {
  /** Whether the client runs its work, and releases when that has settled. */
  readonly isScoped: boolean;
  /** Is set before any listener hears of this loss, or of one that was reported with it. */
  isRevoked: boolean;
  onClose(): void;
  onAtRisk(): void;
  onLost(reason: LossReason): void;
}

/** Is set when the hold is gone. Without `failure`, this release has ended it. */
export type Release = Latch & { failure?: Error; wasRevoked?: boolean };

export const keyOf = ({ lock, token }: Grant): string => `${token} ${lock}`;

/**
 * Makes a session's leases and the service's holds converge. It releases a hold only if the service
 * has named it in the response to one of the client's requests, or has reported it as lost.
 */
export class Holds {
  readonly #session: Session;
  readonly #leased = new Map<string, Hold>();
  readonly #releases = new Map<string, Release>();
  /** The holds that a closing client keeps for their work. Each latch is set when its lease is removed. */
  readonly #stopped = new Map<string, Latch>();

  constructor(session: Session) {
    this.#session = session;
  }

  add(hold: Hold): void {
    this.#leased.set(keyOf(hold), hold);
    this.#session.host.retain();
  }

  leased(): Hold[] {
    return [...this.#leased.values()];
  }

  knows(grant: Grant): boolean {
    return this.#leased.has(keyOf(grant)) || this.#releases.has(keyOf(grant));
  }

  #remove(grant: Grant): Hold | undefined {
    const hold = this.#leased.get(keyOf(grant));
    const stopped = this.#stopped.get(keyOf(grant));
    if (this.#leased.delete(keyOf(grant)) && !stopped) this.#session.host.release();
    stopped?.set();
    return hold;
  }

  /**
   * Ends every lease. A lock stays held only for as long as work runs under it, which the returned
   * latches report. Work that never settles must not keep a process alive that has closed its client.
   */
  close(): Latch[] {
    const holds = this.leased();
    for (const hold of holds.filter((it) => it.isScoped)) {
      this.#stopped.set(keyOf(hold), new Latch());
      this.#session.host.release();
    }
    for (const hold of holds) {
      hold.onClose();
      // Without work, the end of the session frees it.
      if (!hold.isScoped && this.#stopped.size > 0) this.release(hold);
    }
    return [...this.#stopped.values()];
  }

  warnAll(): void {
    for (const hold of this.#leased.values()) hold.onAtRisk();
  }

  loseAll(reason: LossReason): void {
    for (const hold of this.leased()) this.#remove(hold)?.onLost(reason);
  }

  /** Ends the leases of holds that are gone. Keep-alives list a loss until its hold is released. */
  revoke(grants: readonly Grant[]): void {
    for (const grant of grants) {
      const hold = this.#leased.get(keyOf(grant));
      if (hold) hold.isRevoked = true;
    }
    for (const grant of grants) this.#revoke(grant);
  }

  #revoke(grant: Grant): void {
    const hold = this.#remove(grant);
    this.release(grant).wasRevoked = true;
    if (hold) {
      this.#session.host.warn(`the lease of '${grant.lock}' was revoked`);
      hold.onLost("revoked");
      return;
    }
    for (const acquire of this.#session.pending.values()) {
      if (acquire.locks.includes(grant.lock)) acquire.revoked.push(keyOf(grant));
    }
  }

  /** `believed` are the leases from before the request that has listed the holds. */
  compare(believed: readonly Hold[], listed: readonly Grant[]): void {
    const keys = new Set(listed.map(keyOf));
    this.revoke(believed.filter((it) => !keys.has(keyOf(it)) && this.#leased.has(keyOf(it))));
  }

  /**
   * For a session with too many holds for `attach` and too many losses for `keepAlive`. A lease that
   * cannot be checked is lost, but its hold protects the work until the application releases it.
   */
  async checkEach(believed: readonly Hold[]): Promise<void> {
    const check = async (hold: Hold): Promise<void> => {
      const call = new Call(this.#session, () => ({
        op: "check",
        lock: hold.lock,
        token: hold.token,
      }));
      const response = await this.#session.send(call).catch(() => undefined);
      if (!this.#leased.has(keyOf(hold)) || response?.current) return;
      if (response?.ok) this.#revoke(hold);
      else hold.onLost("revoked");
    };
    await Promise.all(believed.map(check));
  }

  /** Starts the release of a hold, unless it is in flight. It ends only with the hold or the session. */
  release(grant: Grant, ending: Ending = {}): Release {
    const { host, unsettled } = this.#session;
    const key = keyOf(grant);
    this.#remove(grant);
    const known = this.#releases.get(key);
    if (known) return known;
    const release: Release = new Latch();
    this.#releases.set(key, release);
    if (ending.outcome || this.#stopped.has(key)) unsettled.add(release);
    host.retain();
    const finish = (failure?: unknown): void => {
      if (failure) release.failure = failure as Error;
      this.#releases.delete(key);
      unsettled.delete(release);
      host.release();
      release.set();
    };
    this.#repeatRelease(grant, ending).then(finish, finish);
    return release;
  }

  /** Each round has a new request id, because the old one may replay a refusal. The token makes that safe. */
  async #repeatRelease({ lock, token }: Grant, { outcome, maxHold }: Ending): Promise<void> {
    const session = this.#session;
    for (let uncertain = false, round = 0; ; round++) {
      const id = session.ids.open() ?? (await session.ids.queue(session.ended)) ?? 0;
      const call = new Call(session, (level) =>
        session.numbered(id, {
          op: "release",
          lock,
          token,
          outcome,
          maxHold: level >= 11 ? maxHold : undefined,
        }),
      );
      let response: Message | undefined;
      let problem: unknown;
      try {
        response = await session.send(call);
      } catch (error) {
        problem = error;
      }
      session.ids.close(id);
      if (response?.ok) return;
      const isGone = response?.error === "not-holder";
      // If an unanswered attempt with this id had released the hold, its response would be replayed.
      uncertain ||= call.uncertain && !isGone;
      if (isGone || problem instanceof SessionEnded) {
        // Only the service can say that the hold had ended before this release, and so before the work.
        const reason = session.loss ?? "revoked";
        if (!uncertain && (reason === "revoked" || reason === "session-ended"))
          throw new LeaseLostError(lock, reason);
        throw new OutcomeUnknownError(
          `the hold of '${lock}' has ended, but its release was not confirmed`,
        );
      }
      if (round === 0) {
        session.host.warn(
          `retrying the release of '${lock}': ${messageOf(response ? errorOf(response) : problem)}`,
        );
      }
      await waitFor(retryMillis(session), session.ended);
    }
  }
}
