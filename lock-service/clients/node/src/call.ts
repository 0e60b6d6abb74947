import type { Connection, Exchange } from "./connection.js";
import {
  type HoldfastError,
  messageOf,
  OutcomeUnknownError,
  RefusedError,
  UnavailableError,
} from "./errors.js";
import { type Latch, waitFor } from "./latch.js";
import type { Peers } from "./peers.js";
import type { Message, Request } from "./protocol.js";
import { backoff, Moment } from "./time.js";

/** Where the attempts of a call go. */
export interface Route {
  readonly peers: Peers;
  readonly timeoutMillis: number;
  /** Runs before each attempt, and may throw. */
  enter?(connection: Connection): void;
}

/** A request, its retries, and what is known about its attempts. */
export class Call {
  /** An attempt may have taken effect without a final response. */
  uncertain = false;
  /** A read has no effect, so it is never uncertain. */
  isRead = false;
  /** No attempt that can have taken effect was sent before this. */
  firstSent = new Moment();
  /** Of the last attempt. */
  connection: Connection | undefined;
  onResponse: (() => void) | undefined;
  readonly #route: Route;
  readonly #build: (featureLevel: number) => Request;

  constructor(route: Route, build: (featureLevel: number) => Request) {
    this.#route = route;
    this.#build = build;
  }

  /** Returns a response that a retry would not change, which may be a failure. Throws at a stop. */
  async send(...stops: Latch[]): Promise<Message> {
    const { peers, timeoutMillis } = this.#route;
    peers.needs++;
    try {
      for (let timeouts = 0, refusals = 0; ;) {
        const connection = peers.current(stops) ?? (await this.#connect(stops));
        const exchange = this.#attempt(connection);
        await waitFor((timeoutMillis / 4) * 2 ** Math.min(timeouts, 4), exchange, ...stops);
        connection.withdraw(exchange);
        const response = this.#responseOf(exchange);
        if (response && !response.retry) return response;
        if (response) await waitFor(backoff(20, refusals++, 320), connection.closed, ...stops);
        else if (!connection.closed.isSet()) timeouts++;
      }
    } finally {
      peers.needs--;
    }
  }

  async #connect(stops: Latch[]): Promise<Connection> {
    let connection;
    try {
      connection = await this.#route.peers.connection(...stops);
    } catch (error) {
      if (!this.uncertain || !(error instanceof RefusedError)) throw error;
      throw new OutcomeUnknownError(`an attempt got no response, and then: ${messageOf(error)}`);
    }
    if (!connection) throw timedOut(this.#route.peers, this.uncertain);
    return connection;
  }

  #attempt(connection: Connection): Exchange {
    this.#route.enter?.(connection);
    if (!this.uncertain) this.firstSent = new Moment();
    this.connection = connection;
    return connection.send(() => this.#build(connection.welcome?.level ?? 0));
  }

  #responseOf({ response, sentAt }: Exchange): Message | undefined {
    this.uncertain ||= !this.isRead && sentAt !== undefined && !response?.ok && !response?.definite;
    if (response) this.onResponse?.();
    return response;
  }
}

export function timedOut(peers: Peers, uncertain: boolean): HoldfastError {
  return uncertain
    ? new OutcomeUnknownError(`a request got no final response in time${peers.troubles()}`)
    : new UnavailableError(`no peer served the request in time${peers.troubles()}`);
}
