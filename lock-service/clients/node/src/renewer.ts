import type { MessagePort, Worker } from "node:worker_threads";
import { workerThreads } from "./builtins.js";
import { invalid } from "./check.js";
import { messageOf } from "./errors.js";
import type { Host } from "./host.js";
import type { Order, Report } from "./renewer-thread.js";
import { SOURCE } from "./renewer-source.js";
import { after } from "./time.js";

/** For how long the thread outlives the last session, so that the next one need not start it. */
const LINGER_MILLIS = 5000;

const open = new Set<Renewer>();
/** One thread serves all clients of this one. */
let thread: Worker | undefined;
let cancelExit = (): void => undefined;

/**
 * A session's link to the worker thread that renews it while the event loop is blocked. Both
 * directions work without a turn of the event loop.
 */
export class Renewer {
  readonly host: Host;
  #link: { thread: Worker; port: MessagePort };

  /** Throws `RefusedError` if the platform forbids workers. */
  constructor(host: Host) {
    this.host = host;
    this.#link = connect();
    open.add(this);
    cancelExit();
  }

  /** Replaces the previous order. */
  send(order: Order): void {
    if (this.#link.thread !== thread) this.#link = connect();
    this.#link.port.postMessage(order);
  }

  /** What the thread has reported since the last call, oldest first. */
  reports(): Report[] {
    const all: Report[] = [];
    for (let next; (next = workerThreads.receiveMessageOnPort(this.#link.port));)
      all.push(next.message as Report);
    return all;
  }

  close(): void {
    this.#link.port.postMessage(undefined); // Closing the port would need a turn of the event loop.
    open.delete(this);
    if (open.size > 0) return;
    cancelExit = after(LINGER_MILLIS, () => {
      void thread?.terminate();
      thread = undefined;
    });
  }
}

function connect(): { thread: Worker; port: MessagePort } {
  thread ??= start();
  const { port1, port2 } = new workerThreads.MessageChannel();
  thread.postMessage(port2, [port2]);
  return { thread, port: port1 };
}

function start(): Worker {
  let started: Worker;
  try {
    // A text survives bundling. Without the application's options, none of its modules is preloaded.
    started = new workerThreads.Worker(SOURCE, { eval: true, execArgv: [], env: {} });
  } catch (error) {
    throw invalid(
      `cannot start the worker thread that renews leases: ${messageOf(error)}; ` +
        "allow workers, or set renewInWorker: false",
    );
  }
  started.unref();
  return started.on("error", (error) => {
    if (thread === started) thread = undefined;
    for (const { host } of open)
      host.warn(`the worker thread that renews leases has failed: ${messageOf(error)}`);
  });
}
