import { setTimeout as sleep } from "node:timers/promises";
import {
  BusyError,
  type Client,
  type Lease,
  LeaseLostError,
  OutcomeUnknownError,
  UnavailableError,
} from "holdfast-client";

/** Serves a shard, and settles when `until` is aborted. Fence its writes with the token. */
export type Work = (shard: number, until: AbortSignal, token: number) => Promise<void>;

/** Serves this instance's share of `count` shards until `stop`. All instances name the same group and count. */
export async function serveShards(
  client: Client,
  group: string,
  count: number,
  stop: AbortSignal,
  work: Work,
): Promise<void> {
  const running = new Map<number, { excess: AbortController; ended: Promise<void> }>();

  /** Gives up only the excess and takes only free shards, so a join moves one share. */
  async function balance(member: Lease): Promise<void> {
    const { holders } = await client.read(member.lock, { signal: stop });
    const size = Math.max(1, holders.length);
    // The older members get the remainder.
    const rank = holders.filter((it) => it.token < member.token).length;
    const share = Math.floor(count / size) + (rank < count % size ? 1 : 0);
    await keep(share);
    for (let shard = 0; shard < count && running.size < share; shard++)
      if (!running.has(shard)) await tryToServe(shard).catch(outlast);
  }

  async function keep(share: number): Promise<void> {
    const others = [...running.values()].slice(share);
    for (const { excess } of others) excess.abort();
    await Promise.all(others.map((it) => it.ended));
  }

  async function tryToServe(shard: number): Promise<void> {
    const lease = await client.acquire(`${group}/${shard}`, { waitMillis: 0, signal: stop });
    const excess = new AbortController();
    const until = AbortSignal.any([lease.signal, excess.signal, stop]);
    const ended = Promise.resolve()
      .then(() => work(shard, until, lease.token))
      .finally(() => lease.release())
      .catch((error: unknown) => {
        if (!until.aborted) console.warn(`shard ${shard} has failed:`, error);
      })
      .finally(() => running.delete(shard));
    running.set(shard, { excess, ended });
  }

  function outlast(error: unknown): void {
    if (stop.aborted || error instanceof BusyError) return;
    if (![UnavailableError, OutcomeUnknownError, LeaseLostError].some((it) => error instanceof it))
      throw error;
    console.warn("trying again:", String(error));
  }

  async function belong(member: Lease): Promise<void> {
    while (member.isValid()) {
      await balance(member).catch(outlast);
      await sleep(1000, undefined, { signal: stop });
    }
  }

  try {
    while (!stop.aborted)
      await client
        .withLock(`${group}/members`, { mode: "shared", signal: stop }, belong)
        .catch(outlast);
  } finally {
    await keep(0);
  }
}
