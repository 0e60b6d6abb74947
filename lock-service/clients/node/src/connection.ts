import type { LookupFunction, Socket } from "node:net";
import { performance, setImmediate } from "./builtins.js";
import type { Credentials } from "./credentials.js";
import { dial, upgrade } from "./dial.js";
import { messageOf, RefusedError } from "./errors.js";
import { Decoder, encode } from "./frames.js";
import { Latch } from "./latch.js";
import { errorOf, type Message, type Request } from "./protocol.js";
import { after } from "./time.js";

/** So many of the requests that a peer allows in flight are kept for keep-alives and probes. */
const RESERVED_IN_FLIGHT = 8;
/** The feature level that a peer must support. The enabled one lags after a restart. */
const LEVEL_MIN = 10;
/** Leaves time for TCP to repeat its first packet twice. */
const CONNECT_MILLIS_MAX = 4000;
/** An overloaded peer closes a TLS connection unanswered after 8 s, and can give no other sign. */
const QUEUED_HANDSHAKE_MILLIS = 7000;
/** The codes of a handshake that the other side has ended, or has answered in another protocol. */
const MISMATCH =
  /^(ECONNRESET|EPIPE|EPROTO|HPE_.*|ERR_SSL_(WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG))$/;

/** One attempt of a request. It is set when the response has arrived or the connection has ended. */
export class Exchange extends Latch {
  readonly build: () => Request;
  /** Undefined until it is sent. */
  sentAt: number | undefined;
  response: Message | undefined;

  constructor(build: () => Request) {
    super();
    this.build = build;
  }
}

export interface ConnectionListener {
  onWelcome(connection: Connection): void;
  onEvent(connection: Connection, event: Message): void;
  onResponse(connection: Connection, response: Message): void;
  onClose(connection: Connection, cause: unknown): void;
}

/** One connection to one peer. It performs the handshake, and matches responses to requests. */
export class Connection {
  readonly address: string;
  readonly closed = new Latch();
  welcome: Message | undefined;
  token: string | undefined;
  /** Whether something listens at the address. */
  wasAccepted = false;
  readonly #listener: ConnectionListener;
  readonly #decoder = new Decoder();
  readonly #inFlight = new Map<number, Exchange>();
  readonly #delayed = new Set<Exchange>();
  #socket: Socket | undefined;
  #output: string[] = [];
  #lastId = 0;
  #inFlightMax = 1;
  #cancelTimeout = (): void => undefined;

  constructor(address: string, listener: ConnectionListener) {
    this.address = address;
    this.#listener = listener;
  }

  get isConnecting(): boolean {
    return this.#socket?.connecting ?? false;
  }

  open(credentials: Credentials, lookup: LookupFunction, handshakeMillis: number): void {
    const tls = credentials.tls();
    const began = performance.now();
    const explained = (problem: string): Error => {
      if (this.welcome) return new Error(problem);
      const ofTls = tls ? "not use TLS" : "require TLS (set caFile or tls)";
      return new Error(
        `${problem}; the peer may ${ofTls}, the port may be wrong, or a proxy may have no live peer`,
      );
    };
    const fail = (cause: unknown): void => {
      const { code = "" } = cause as NodeJS.ErrnoException;
      const wasQueued = tls && !this.welcome && performance.now() - began > QUEUED_HANDSHAKE_MILLIS;
      if (code === "ECONNRESET" && wasQueued)
        this.close(new RefusedError("overloaded", "overloaded: no handshake"));
      else this.close(MISMATCH.test(code) ? explained(messageOf(cause)) : cause);
    };
    this.token = credentials.token();
    try {
      const socket = (this.#socket = dial(this.address, lookup, tls));
      socket.on("error", fail).on("close", () => {
        this.close(explained("the connection was closed"));
      });
      socket.once("connectionAttempt", () => {
        this.#limit(CONNECT_MILLIS_MAX, "the connection timed out");
      });
      socket.once("connect", () => {
        this.wasAccepted = true;
        this.#limit(
          handshakeMillis,
          "the handshake timed out; the peer is overloaded or stalled, or the port or the TLS settings are wrong",
        );
      });
      this.#limit(handshakeMillis, "the name lookup timed out");
      upgrade(socket, this.address, this.#greet.bind(this, socket), fail);
    } catch (error) {
      this.close(error);
    }
  }

  #limit(millis: number, problem: string): void {
    this.#cancelTimeout();
    this.#cancelTimeout = after(millis, () => {
      this.close(new Error(problem));
    });
  }

  #greet(socket: Socket, head: Buffer): void {
    socket.on("data", (chunk: Buffer) => {
      this.#read(chunk);
    });
    this.sendNow({ op: "hello", protocol: 1, client: "node", token: this.token });
    this.#read(head);
  }

  /** Sends a request as soon as the peer's limit allows. `build` runs then. */
  send(build: () => Request): Exchange {
    const exchange = new Exchange(build);
    if (this.#inFlight.size < this.#inFlightMax) this.#write(exchange);
    else this.#delayed.add(exchange);
    return exchange;
  }

  /** Sends a request ahead of those that the limit delays. */
  sendNow(request: Request): Exchange {
    const exchange = new Exchange(() => request);
    this.#write(exchange);
    return exchange;
  }

  /** Makes sure that a delayed request is never sent. */
  withdraw(exchange: Exchange): void {
    this.#delayed.delete(exchange);
  }

  /** When the oldest unanswered request was sent, among those that were sent after `time`. */
  owesSince(time: number): number {
    for (const { sentAt = time } of this.#inFlight.values()) if (sentAt > time) return sentAt;
    return Infinity;
  }

  #write(exchange: Exchange): void {
    if (this.closed.isSet()) {
      exchange.set();
      return;
    }
    exchange.sentAt = performance.now();
    this.#inFlight.set(++this.#lastId, exchange);
    if (this.#output.push(JSON.stringify({ id: this.#lastId, ...exchange.build() })) > 1) return;
    // One write then carries the requests of all the callers that one read has resumed.
    setImmediate(() => {
      if (!this.closed.isSet()) this.#socket?.write(encode(this.#output));
      this.#output = [];
    });
  }

  #read(chunk: Buffer): void {
    try {
      for (const message of this.#decoder.messages(chunk)) {
        if (this.closed.isSet()) return;
        if (message.event !== undefined) this.#listener.onEvent(this, message);
        else if (message.id) this.#answer(message.id, message);
        else throw errorOf(message);
      }
    } catch (error) {
      this.close(error);
    }
  }

  #answer(id: number, response: Message): void {
    const exchange = this.#inFlight.get(id);
    if (!exchange) return;
    this.#inFlight.delete(id);
    if (!this.welcome) {
      this.#accept(response);
      return;
    }
    exchange.response = response;
    exchange.set();
    this.#listener.onResponse(this, response);
    for (const next of this.#delayed) {
      if (this.#inFlight.size >= this.#inFlightMax) break;
      this.#delayed.delete(next);
      this.#write(next);
    }
  }

  #accept(welcome: Message): void {
    if (welcome.error === "unauthorized" && this.token === undefined) {
      const message = `${welcome.message ?? ""}; the client has no token (set token or tokenFile)`;
      throw errorOf({ ...welcome, message });
    }
    if (!welcome.ok) throw errorOf(welcome);
    const { peer = "the peer", level = 0 } = welcome;
    if (level < LEVEL_MIN) {
      throw new Error(
        `${peer} supports only feature level ${String(level)}, and this client needs ` +
          `${String(LEVEL_MIN)}; upgrade the peers before the clients`,
      );
    }
    if (!welcome.cluster) throw new Error("the peer has no cluster identity: it is starting");
    this.#cancelTimeout();
    this.#inFlightMax = Math.max(
      1,
      (welcome.limits?.requestsInFlightMax ?? 0) - RESERVED_IN_FLIGHT,
    );
    this.welcome = welcome;
    this.#listener.onWelcome(this);
  }

  /** `cause` is undefined if the client has no more use for the connection. */
  close(cause?: unknown): void {
    if (this.closed.isSet()) return;
    this.closed.set();
    this.#cancelTimeout();
    this.#socket?.destroy();
    for (const exchange of [...this.#inFlight.values(), ...this.#delayed]) exchange.set();
    this.#inFlight.clear();
    this.#delayed.clear();
    this.#listener.onClose(this, cause);
  }
}
