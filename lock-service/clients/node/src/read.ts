import { Call } from "./call.js";
import { errorOf } from "./protocol.js";
import type { Sessions } from "./sessions.js";

/** One hold of a lock. */
export interface Holder {
  readonly token: number;
  /** The label of its acquire. */
  readonly owner: string;
  /** The beginning of its client's `owner`. */
  readonly client: string;
}

/** The result of `read`. */
export interface LockInfo {
  /** Oldest first, and at most 1,000. */
  readonly holders: readonly Holder[];
  /** The length of the queue. */
  readonly waiting: number;
  /** What the holder has published. */
  readonly value: string | undefined;
}

/** A linearizable read, which needs no session. */
export function read(
  sessions: Sessions,
  lock: string,
  signal: AbortSignal | undefined,
): Promise<LockInfo> {
  return sessions.call(signal, sessions.context.timeoutMillis, async (stop) => {
    const call = new Call(sessions.context, () => ({ op: "getLock", lock }));
    call.isRead = true;
    const response = await call.send(stop);
    if (!response.ok) throw errorOf(response);
    // A revoked hold only delays the next grant.
    const holders = (response.holders ?? [])
      .filter((it) => !it.revoked)
      .map(({ token, owner, client = "" }) => ({ token, owner, client }));
    const value = holders.length > 0 ? response.value : undefined;
    return { holders, waiting: response.waiting ?? 0, value };
  });
}
