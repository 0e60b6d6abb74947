import type { Connection } from "./connection.js";
import { type Latch, waitFor } from "./latch.js";
import type { Peers } from "./peers.js";
import type { Message } from "./protocol.js";
import { Moment } from "./time.js";

/** A session as one thread sees it. */
export interface Renewable {
  readonly peers: Peers;
  readonly id: number;
  readonly ttlMillis: number;
  readonly ended: Latch;
  /** When the last acknowledged keep-alive was sent. */
  readonly renewed: Moment;
  /** Whether even an acknowledged keep-alive is followed by another soon. */
  readonly mustRepeat?: boolean;
  /** Runs before each keep-alive, and may end the session. */
  prepare(connection: Connection | undefined): void;
  /** A response counts even if it arrives after the next keep-alive was sent. */
  onKeepAlive(sent: Moment, response: Message, connection: Connection): void;
}

/** How long a session certainly lives, with a margin for clock drift. */
export function lifeMillis(session: Renewable, ageMillis = session.renewed.ageMillis()): number {
  return session.ttlMillis * 0.95 - ageMillis;
}

export function retryMillis({ ttlMillis }: Renewable): number {
  return Math.min(ttlMillis / 24, 1000);
}

/** Renews a session until it has ended. */
export async function keepAlive(session: Renewable, first?: Connection): Promise<void> {
  const { peers, ttlMillis, ended } = session;
  peers.needs++;
  try {
    let connection = first;
    for (let isRenewed = true; ;) {
      const pause = isRenewed ? ttlMillis / 3 - session.renewed.ageMillis() : retryMillis(session);
      await waitFor(pause, ended, ...(connection ? [connection.closed] : []));
      connection = await peers.connection(ended).catch(() => undefined);
      session.prepare(connection);
      if (ended.isSet()) return;
      isRenewed = connection !== undefined && (await renew(session, connection));
    }
  } finally {
    peers.needs--;
  }
}

async function renew(session: Renewable, connection: Connection): Promise<boolean> {
  const sent = new Moment();
  const exchange = connection.sendNow({ op: "keepAlive", session: session.id });
  exchange.on(() => {
    if (exchange.response) session.onKeepAlive(sent, exchange.response, connection);
  });
  await waitFor(session.ttlMillis / 8, exchange, session.ended);
  return session.renewed.monotonic >= sent.monotonic && !session.mustRepeat;
}
