import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createReadStream } from "node:fs";
import { createServer, get, type ServerResponse } from "node:http";
import * as http2 from "node:http2";
import * as net from "node:net";
import { PassThrough, Readable, Writable } from "node:stream";
import { test } from "node:test";
import type { Client, Lease } from "holdfast-client";
import pg from "pg";
import { FakePeer } from "./fake-peer.mts";

const HOURLY = { every: "1h" };

const sink = (): Writable =>
  new Writable({
    write: (_chunk, _encoding, done) => {
      done();
    },
  });

/** Each returns running work, and a function that ends it with a success or a failure. */
const RUNNING: Record<string, () => [unknown, (succeeds: boolean) => unknown]> = {
  "a child process": () => {
    const child = spawn("sh", ["-c", "seq 100000; read code; exit $code"]);
    return [child, (succeeds) => child.stdin.end(succeeds ? "0\n" : "3\n")];
  },
  "the destination of a pipe": () => {
    const source = new PassThrough();
    const it = source.pipe(sink());
    return [it, (succeeds) => (succeeds ? source.end("a") : it.destroy())];
  },
  "a stream that is being read": () => {
    const it = new Readable({ read: () => undefined }).resume();
    return [it, (succeeds) => (succeeds ? it.push(null) : it.destroy(new Error("cut")))];
  },
  "a web stream": () => {
    const it = new WritableStream();
    return [it, (succeeds) => (succeeds ? it.close() : it.abort(new Error("full")))];
  },
  "an array of promises": () => {
    const [first, last] = [Promise.withResolvers<number>(), Promise.withResolvers<number>()];
    const end = (succeeds: boolean): void => {
      first.resolve(1);
      (succeeds ? last.resolve : last.reject)(2);
    };
    return [[0, first.promise, last.promise], end];
  },
};

/** After this, a release that the client has begun has reached the peer. */
const settle = (client: Client): Promise<unknown> => client.acquire("later");

for (const [what, start] of Object.entries(RUNNING)) {
  for (const succeeds of [true, false]) {
    const outcome = succeeds ? "succeeded" : "failed";
    test(`a job that returns ${what} keeps its lock until that has ${outcome}`, async (t) => {
      const peer = await FakePeer.start(t);
      const client = peer.client();
      const [running, end] = start();
      const started = Promise.withResolvers<undefined>();
      const job = client.once("a", HOURLY, () => {
        started.resolve(undefined);
        return Promise.resolve(running);
      });
      await started.promise;
      await settle(client);
      await settle(client);
      const early = peer.all("release");
      await end(succeeds);
      assert.deepEqual(early, []);
      if (succeeds) assert.equal(Reflect.get(await job, "value"), running);
      else await assert.rejects(job);
      assert.equal((await peer.received("release")).outcome, outcome);
    });
  }
}

test("an array keeps the lock after its first failure, and runs a query builder once", async (t) => {
  const client = (await FakePeer.start(t)).client();
  let runs = 0;
  const run = async (): Promise<number> => {
    for (let trips = 0; trips < 3; trips++) await settle(client); // longer than a release
    return ++runs;
  };
  const query = { then: (done: (rows: number) => void) => void run().then(done) };
  await assert.rejects(
    client.withLock("a", () => [Promise.reject(new Error("first")), query]),
    /first/,
  );
  assert.equal(runs, 1);
  const results: unknown[] = await client.withLock("a", () => [query]);
  assert.deepEqual(await Promise.all(results), [2]);
});

test("a child that cannot start fails the call, and an aborted one keeps the lock until it exits", async (t) => {
  const client = (await FakePeer.start(t)).client();
  await assert.rejects(
    client.withLock("a", () => spawn("/no/such/program")),
    { code: "ENOENT" },
  );
  const stop = new AbortController();
  const child = spawn("sh", ["-c", "trap '' TERM; echo; read line; exit 4"], {
    signal: stop.signal,
  });
  await once(child.stdout, "data");
  const running = client.withLock("a", () => {
    void settle(client)
      .then(() => {
        stop.abort();
      })
      .then(() => settle(client))
      .then(() => child.stdin.end());
    return child;
  });
  await assert.rejects(running, { name: "AbortError" });
  assert.equal(child.exitCode, 4);
});

test("work that would begin after the release is refused, by the types too", async (t) => {
  const peer = await FakePeer.start(t);
  const client = peer.client();
  const observable = {
    subscribe: () => ({ unsubscribe: () => undefined }),
    "@@observable": () => 1,
  };
  function* generator(): Generator<number> {
    yield 1;
  }
  const refused = (message: RegExp): object => ({ name: "TypeError", message });
  await assert.rejects(
    // @ts-expect-error An Observable
    client.withLock("a", () => observable),
    refused(/lastValueFrom/),
  );
  await assert.rejects(
    // @ts-expect-error A promise of one
    client.tryWithLock("a", {}, () => Promise.resolve(observable)),
    TypeError,
  );
  // @ts-expect-error A generator
  await assert.rejects(client.once("a", HOURLY, generator), refused(/iterate/));
  assert.equal(peer.all("release").at(-1)?.outcome, "failed");
  for (const unread of [
    () => createReadStream("/no/such/file"),
    () => new PassThrough(),
    () => new ReadableStream(),
    () => process.stdout,
  ])
    await assert.rejects(client.withLock<unknown>("a", unread), refused(/pipeline/));
  assert.equal(peer.all("release").length, 7);
});

test("finished work and other values are returned as they are, also by a generic wrapper", async (t) => {
  const client = (await FakePeer.start(t)).client();
  const locked = async <T,>(work: (lease: Lease) => T | Promise<T>): Promise<T> =>
    client.withLock("a", work);
  const read = Readable.from("a");
  await read.toArray();
  const subscriber = { subscribe: () => Promise.resolve(), on: () => 1, end: () => 1 };
  const deeper = [{ later: new Promise(() => undefined) }];
  const closed = sink().destroy();
  for (const value of [
    null,
    [1],
    new Map().values(),
    read,
    closed,
    subscriber,
    deeper,
    new pg.Pool(),
  ])
    assert.equal(await locked(() => value), value);
});

test("a response that has ended frees the lock, although its reader is slow", async (t) => {
  const client = (await FakePeer.start(t)).client();
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const request = get(
    { host: "127.0.0.1", port: (server.address() as net.AddressInfo).port },
    () => undefined,
  );
  t.after(() => [request.destroy(), server.close()]);
  const [, response] = (await once(server, "request")) as [unknown, ServerResponse];
  await client.withLock("a", () => response.end(Buffer.alloc(50_000_000)));
  assert.equal(response.writableFinished, false);
});

test("a stream that nothing ends is named as the cause of a long hold", async (t) => {
  const logger = new PassThrough().resume();
  const warnings: string[] = [];
  const onWarning = (message: string): unknown => [warnings.push(message), logger.end()];
  await (
    await FakePeer.start(t)
  )
    .client({ timeoutMillis: 2000, onWarning })
    .withLock("a", () => logger);
  assert.match(warnings.join(), /'a' stays held until the stream/);
});

test("a socket that is written to needs no reader, but keeps the lock for one", async (t) => {
  const client = (await FakePeer.start(t)).client();
  const server = net.createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const socket = net.connect((server.address() as net.AddressInfo).port, "127.0.0.1");
  t.after(() => [socket.destroy(), server.close()]);
  const [far] = (await once(server, "connection")) as [net.Socket];
  far.write("unread");
  await client.withLock("a", () => Readable.from("hello").pipe(socket.pause()));
  assert.equal((await far.toArray()).join(""), "hello");

  let reply = "";
  const answer = async (asker: net.Socket): Promise<void> => {
    for (let trips = 0; trips < 3; trips++) await settle(client); // longer than a release
    asker.resume().end("reply");
  };
  server.once("connection", (asker) => void answer(asker));
  const asking = net.connect((server.address() as net.AddressInfo).port, "127.0.0.1");
  await client.withLock("a", () =>
    asking.on("data", (chunk) => (reply += String(chunk))).end("question"),
  );
  assert.equal(reply, "reply");
});

test("an HTTP/2 upload is sent, and a response whose client has left frees the lock", async (t) => {
  const client = (await FakePeer.start(t)).client();
  const server = http2.createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const caller = http2.connect(`http://127.0.0.1:${(server.address() as net.AddressInfo).port}`);
  t.after(() => server.close());
  const asked = once(server, "request") as Promise<[Readable, http2.Http2ServerResponse]>;
  await client.withLock("a", () =>
    Readable.from("body").pipe(caller.request({ ":method": "PUT" })),
  );
  const [request, response] = await asked;
  assert.equal(String(await once(request, "data")), "body");
  caller.destroy();
  await once(response, "close");
  assert.equal(await client.withLock("a", () => response.end("late")), response);
});
