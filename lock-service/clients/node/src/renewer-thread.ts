// The program of the worker thread. It opens a connection only while a keep-alive is overdue.
import type { MessagePort } from "node:worker_threads";
import { workerThreads } from "./builtins.js";
import type { Connection } from "./connection.js";
import { Credentials } from "./credentials.js";
import { Host } from "./host.js";
import { keepAlive, lifeMillis, type Renewable } from "./keep-alive.js";
import { Latch, waitFor } from "./latch.js";
import { Peers, type Routes } from "./peers.js";
import type { Message } from "./protocol.js";
import { Moment, type Reading } from "./time.js";

/** The application's thread renews after a third of the TTL. */
const OVERDUE_SHARE = 0.4;

/** All that it takes to renew a session. */
export interface Order {
  readonly id: number;
  readonly ttlMillis: number;
  readonly cluster: string | undefined;
  readonly renewed: Reading;
  readonly routes: Routes;
}

export type Report =
  { readonly sent: Reading; readonly response: Message } | { readonly warning: string };

/** Carries out one order. */
class StandIn implements Renewable {
  readonly ended = new Latch();
  readonly peers: Peers;
  readonly id: number;
  readonly ttlMillis: number;
  renewed: Moment;
  readonly #cluster: string | undefined;
  readonly #port: MessagePort;
  readonly #host = new Host((warning) => {
    this.#report({ warning });
  });

  constructor({ id, ttlMillis, cluster, renewed, routes }: Order, port: MessagePort) {
    this.id = id;
    this.ttlMillis = ttlMillis;
    this.renewed = new Moment(renewed);
    this.#cluster = cluster;
    this.#port = port;
    this.peers = new Peers(
      routes.settings,
      new Credentials(routes.secrets, this.#host),
      this.#host,
    );
    this.peers.adopt(routes);
    this.#host.background(() => this.#host.during(() => this.#run()));
  }

  async #run(): Promise<void> {
    await waitFor(this.ttlMillis * OVERDUE_SHARE - this.renewed.ageMillis(), this.ended);
    await Promise.all([keepAlive(this), this.#expire()]);
    this.peers.close();
  }

  async #expire(): Promise<void> {
    while (!this.ended.isSet()) {
      await waitFor(lifeMillis(this), this.ended);
      this.prepare(undefined);
    }
  }

  prepare(connection: Connection | undefined): void {
    // In another cluster, this session's id may be a stranger's.
    const isForeign = connection && connection.welcome?.cluster !== this.#cluster;
    if (isForeign || lifeMillis(this) <= 0) this.ended.set();
  }

  onKeepAlive(sent: Moment, response: Message): void {
    if (response.ok && sent.monotonic > this.renewed.monotonic) this.renewed = sent;
    if (response.error === "session-expired") this.ended.set();
    this.#report({ sent, response });
  }

  #report(report: Report): void {
    this.#port.postMessage(report);
  }
}

workerThreads.parentPort?.on("message", (port: MessagePort) => {
  let current: StandIn | undefined;
  port.on("message", (order: Order | undefined) => {
    current?.ended.set();
    if (order) current = new StandIn(order, port);
    else port.close();
  });
});
