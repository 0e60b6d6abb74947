import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { EventEmitter, once } from "node:events";
import { createServer, type Socket } from "node:net";
import type { TestContext } from "node:test";
import { createServer as createTlsServer, type TlsOptions } from "node:tls";
import { Client, type ClientOptions } from "holdfast-client";

export type Fields = Record<string, unknown>;

/** Returns the response to a request, null for none, or undefined for the usual one. */
export type Script = (request: Fields) => Fields | null | undefined;

export function failure(error: string, retry = false): Fields {
  return { ok: false, error, message: "as scripted", definite: true, retry };
}

export type Program = Promise<{ status: unknown; output: string }> & {
  child: ChildProcessWithoutNullStreams;
};

export function runNode(test: TestContext, words: string[], env = process.env): Program {
  const child = spawn(process.execPath, words, {
    cwd: import.meta.dirname,
    signal: test.signal,
    env,
  });
  let output = "";
  for (const stream of [child.stdout, child.stderr]) {
    stream.on("data", (chunk: Buffer) => (output += chunk.toString()));
  }
  const ended = once(child, "close").then(([status]: unknown[]) => ({ status, output }));
  return Object.assign(ended, { child });
}

/** A peer that grants everything, unless its script says otherwise. It plays what real ones cannot. */
export class FakePeer {
  readonly requests: Fields[] = [];
  readonly sockets = new Set<Socket>();
  script: Script = () => undefined;
  endpoint = "";
  readonly #events = new EventEmitter();
  readonly #test: TestContext;
  #count = 0;

  private constructor(test: TestContext) {
    this.#test = test;
  }

  static async start(test: TestContext, tls?: TlsOptions): Promise<FakePeer> {
    const peer = new FakePeer(test);
    const serve = peer.#serve.bind(peer);
    const server = tls ? createTlsServer(tls, serve) : createServer(serve);
    await once(server.listen(0, "127.0.0.1"), "listening");
    peer.endpoint = `127.0.0.1:${(server.address() as { port: number }).port}`;
    test.after(() => server.unref());
    return peer;
  }

  /** A client that is closed after the test. */
  client(options: Partial<ClientOptions> = {}): Client {
    const client = new Client({
      endpoints: [this.endpoint],
      onWarning: () => undefined,
      ...options,
    });
    this.#test.after(() => {
      this.script = () => undefined;
      return client.close();
    });
    return client;
  }

  /** Runs a module in a process of its own, in which `client` is a client of this peer. */
  run(code: string, options = "{}", flags: string[] = []): Program {
    const start = `import { Client } from "holdfast-client";
      const client = new Client({ endpoints: ["${this.endpoint}"], ...${options} });`;
    return runNode(this.#test, [...flags, "--input-type=module", "--eval", start + code]);
  }

  all(op: string): Fields[] {
    return this.requests.filter((request) => request.op === op);
  }

  /** Waits for the request with this number, from 1, among those of its kind. */
  async received(op: string, number = 1): Promise<Fields> {
    for (;;) {
      const request = this.all(op)[number - 1];
      if (request) return request;
      await once(this.#events, "request", { signal: this.#test.signal });
    }
  }

  send(message: unknown, sockets: Iterable<Socket> = this.sockets): void {
    const body = Buffer.from(JSON.stringify(message));
    const head = Buffer.alloc(4);
    head.writeUInt32BE(body.length);
    for (const socket of sockets) socket.write(Buffer.concat([head, body]));
  }

  #serve(socket: Socket): void {
    this.sockets.add(socket.setNoDelay());
    socket.on("error", () => undefined).on("close", () => this.sockets.delete(socket));
    socket.once("data", () => {
      socket.write("HTTP/1.1 101 Switching\r\nConnection: Upgrade\r\nUpgrade: holdfast/1\r\n\r\n");
      let rest = Buffer.alloc(0);
      socket.on("data", (chunk: Buffer) => {
        rest = Buffer.concat([rest, chunk]);
        while (rest.length >= 4 && rest.length >= 4 + rest.readUInt32BE()) {
          const end = 4 + rest.readUInt32BE();
          this.#respond(socket, JSON.parse(rest.toString("utf8", 4, end)) as Fields);
          rest = rest.subarray(end);
        }
      });
    });
  }

  #respond(socket: Socket, request: Fields): void {
    this.requests.push(request);
    const scripted = this.script(request);
    if (scripted !== null)
      this.send({ id: request.id, ok: true, ...(scripted ?? this.#usual(request)) }, [socket]);
    this.#events.emit("request");
  }

  #usual({ op, session, ttlMillis, token, every, cron }: Fields): Fields {
    if (op === "hello") {
      return {
        peer: this.endpoint,
        cluster: "fake",
        level: 10,
        limits: { requestsInFlightMax: 1024 },
      };
    }
    if (op === "openSession") return { session: ++this.#count, ttlMillis };
    if (op === "acquire") {
      const run = (every ?? cron) ? { period: "2026-06-02T03:00:00Z", attempt: 1 } : {};
      return { result: "granted", token: ++this.#count, ...run };
    }
    if (session === Number.MAX_SAFE_INTEGER) return failure("session-expired");
    return token === Number.MAX_SAFE_INTEGER ? failure("not-holder") : { result: op };
  }
}

/** Stops the event loop, as synchronous work does. */
export function block(millis: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, millis);
}

/** Moves only the wall clock, as a suspend does. */
export function moveWallClock(test: TestContext, millis: number): void {
  const now = Date.now.bind(Date);
  test.mock.method(Date, "now", () => now() + millis);
}
