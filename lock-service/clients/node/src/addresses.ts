import { performance } from "./builtins.js";
import { messageOf, RefusedError } from "./errors.js";
import { parseAddress } from "./settings.js";

const MEMBERS_MAX = 64;
const WARNING_INTERVAL_MILLIS = 60_000;

/** The configured addresses and those of the members, whose turn it is, and why each has failed. */
export class Addresses {
  readonly #configured: readonly string[];
  readonly #troubles = new Map<string, unknown>();
  readonly #turns = new Map<string, number>();
  readonly #warnedAt = new Map<string, number>();
  #members: readonly string[] = [];
  /** The address that was used longest ago is first. */
  #queue: string[];

  constructor(configured: readonly string[]) {
    this.#configured = configured;
    const all = [...new Set(configured)];
    this.#queue = [...all.splice(Math.floor(Math.random() * all.length)), ...all];
  }

  get count(): number {
    return this.#queue.length;
  }

  get members(): readonly string[] {
    return this.#members;
  }

  get hosts(): string[] {
    return this.#queue.flatMap((address) => parseAddress(address)?.host ?? []);
  }

  isConfigured(address: string): boolean {
    return this.#configured.includes(address);
  }

  /** Any other address may be a load balancer, or a name of several peers. */
  isMember(address: string): boolean {
    return this.#members.includes(address);
  }

  learn(members: readonly string[]): void {
    this.#members = members.slice(0, MEMBERS_MAX);
    const isKnown = (address: string): boolean =>
      this.isConfigured(address) || this.isMember(address);
    const fresh = new Set(this.#members.filter((address) => !this.#queue.includes(address)));
    this.#queue = [...fresh, ...this.#queue.filter(isKnown)];
    for (const map of [this.#troubles, this.#turns, this.#warnedAt]) {
      for (const address of map.keys()) if (!isKnown(address)) map.delete(address);
    }
  }

  /**
   * Configured and learned addresses alternate, because the members' own addresses may be out of
   * reach behind a load balancer.
   */
  next(isFree: (address: string) => boolean): string | undefined {
    const free = this.#queue.filter(isFree);
    const followsLearned = !this.isConfigured(this.#queue.at(-1) ?? "");
    return free.find((address) => followsLearned && this.isConfigured(address)) ?? free[0];
  }

  putLast(address: string): void {
    this.#queue = [...this.#queue.filter((other) => other !== address), address];
  }

  /** Notes a dial. Returns a number that grows with each dial of this address. */
  take(address: string): number {
    this.putLast(address);
    const turn = (this.#turns.get(address) ?? Math.floor(Math.random() * 1000)) + 1;
    this.#turns.set(address, turn);
    return turn;
  }

  /** `cause` is undefined if the address works. */
  note(address: string, cause: unknown): void {
    if (cause === undefined) this.#troubles.delete(address);
    else this.#troubles.set(address, cause);
  }

  /** Returns true at most once a minute for each address. */
  takeWarning(address: string): boolean {
    const now = performance.now();
    if (now < (this.#warnedAt.get(address) ?? -Infinity) + WARNING_INTERVAL_MILLIS) return false;
    this.#warnedAt.set(address, now);
    return true;
  }

  /** Whether a certificate was refused, by either side, at every configured address. */
  get areDistrusted(): boolean {
    return this.#configured.every((address) => {
      const cause = this.#troubles.get(address) as NodeJS.ErrnoException | undefined;
      return (
        !(cause instanceof RefusedError) && /CERT|SIGNATURE|UNKNOWN_CA/.test(cause?.code ?? "")
      );
    });
  }

  troubles(): string[] {
    return [...this.#troubles].map(([address, cause]) => `${address}: ${messageOf(cause)}`);
  }
}
