import assert from "node:assert/strict";
import crypto from "node:crypto";
import { test } from "node:test";
import {
  ClientClosedError,
  type JobOptions,
  type LockOptions,
  OutcomeUnknownError,
} from "holdfast-client";
import { failure, FakePeer } from "./fake-peer.mts";

test("tokens are numbers, and one above 2^53 - 1 fails the call", async (t) => {
  const peer = await FakePeer.start(t);
  const client = peer.client();
  let token = 2 ** 53 - 2;
  peer.script = ({ op }) => (op === "acquire" ? { result: "granted", token } : undefined);
  assert.equal(
    await client.withLock("a", (lease) => JSON.stringify(lease.token)),
    "9007199254740990",
  );
  token = 2 ** 53;
  await assert.rejects(client.acquire("a"), { code: "out-of-range" });
});

test("the nonce comes from the secure random source", async (t) => {
  const peer = await FakePeer.start(t);
  t.mock.method(crypto, "randomUUID", () => "from-the-secure-random-source");
  await peer.client().acquire("a");
  assert.equal((await peer.received("openSession")).nonce, "from-the-secure-random-source");
});

test("an endless wait is sent as -1, and fractions are rounded up", async (t) => {
  const peer = await FakePeer.start(t);
  const client = peer.client({ ttlMillis: 9000.5 });
  await client.acquire("a", { waitMillis: Infinity });
  await client.acquire("a");
  await client.acquire("a", { waitMillis: 0.2 });
  await client.acquire("a", { waitMillis: 0 });
  assert.deepEqual(
    peer.all("acquire").map((it) => it.waitMillis),
    [-1, -1, 1, 0],
  );
  assert.equal((await peer.received("openSession")).ttlMillis, 9001);
});

test("bad arguments are refused by name, and nothing is sent", async (t) => {
  const peer = await FakePeer.start(t);
  const client = peer.client();
  const locks: [unknown, RegExp][] = [
    [{ wait: 5 }, /unknown option 'wait'; use waitMillis/],
    [{ waitMillis: NaN }, /waitMillis must be/],
    [{ waitMillis: null }, /waitMillis must be/],
    [{ waitMillis: "5" }, /waitMillis must be/],
    [{ signal: null }, /signal must be/],
    [{ signal: new AbortController() }, /signal must be/],
    [{ maxHoldMillis: 0 }, /maxHoldMillis must be/],
    [{ mode: "shared", value: "host" }, /value needs the mode 'exclusive'/],
    [{ limit: 2 }, /need the mode 'semaphore'/],
    [{ mode: "semaphore", limit: 2, permits: 3 }, /permits must be an integer from 1 to 2/],
  ];
  for (const [options, message] of locks) {
    await assert.rejects(client.acquire("a", options as LockOptions), {
      code: "invalid-request",
      message,
    });
  }
  const jobs: [JobOptions, RegExp][] = [
    [{ cron: "0 0 3 * * *" }, /six fields.*seconds/],
    [{}, /exactly one of/],
    [{ every: "1h", retryDelayMillis: NaN }, /retryDelayMillis must be/],
    [{ every: "1h", at: new Date(NaN) }, /at must be a valid Date/],
  ];
  for (const [options, message] of jobs)
    await assert.rejects(
      client.once("a", options, () => 1),
      { message },
    );
  await assert.rejects(client.acquire("\ud800"), /UTF-8/);
  await assert.rejects(client.acquire([]), /one or more names/);
  await assert.rejects(client.acquire(["a"], { mode: "shared" } as never), /unknown option 'mode'/);
  await assert.rejects(client.withLock("a", {} as () => void), /must be a function/);
  assert.throws(() => peer.client({ onWarning: console as never }), /onWarning must be a function/);
  assert.deepEqual(peer.requests, []);
});

test("an unanswered acquire is cancelled by using up its id first", async (t) => {
  const peer = await FakePeer.start(t);
  const call = new AbortController();
  peer.script = ({ op, token }) => {
    if (op === "acquire") return null;
    if (op === "release" && token === Number.MAX_SAFE_INTEGER) return failure("invalid-request");
    return op === "cancelWait"
      ? { outcome: "granted", grants: [{ lock: "a", token: 5 }] }
      : undefined;
  };
  const waiting = peer.client().acquire("a", { signal: call.signal });
  const { requestId } = await peer.received("acquire");
  call.abort(new Error("gone"));
  await assert.rejects(waiting, /gone/);
  assert.equal((await peer.received("release")).requestId, requestId);
  assert.equal((await peer.received("release", 2)).token, 5);
});

test("an acquire is repeated with a new id after request-too-old, or if its grant was revoked", async (t) => {
  const peer = await FakePeer.start(t);
  peer.script = ({ op, session, requestId }) => {
    if (op !== "acquire") return undefined;
    if (requestId === 1) return { ...failure("request-too-old"), definite: false };
    if (requestId === 2) peer.send({ event: "revoked", session, lock: "a", token: 20 });
    return { result: "granted", token: requestId === 2 ? 20 : 30 };
  };
  assert.equal((await peer.client().acquire("a")).token, 30);
});

test("an unconfirmed release fails a lease, but not the work that it protected", async (t) => {
  const peer = await FakePeer.start(t);
  const client = peer.client({ timeoutMillis: 1000 });
  peer.script = ({ op }) => (op === "release" ? null : undefined);
  const lease = await client.acquire("a");
  const [value] = await Promise.all([
    client.withLock("b", undefined, () => 4),
    (await client.acquire("c"))[Symbol.asyncDispose](),
    assert.rejects(lease.release(), OutcomeUnknownError),
  ]);
  assert.equal(value, 4);
});

test("work fails if its hold is reported as revoked while its release is unanswered", async (t) => {
  const peer = await FakePeer.start(t);
  peer.script = ({ op, session, lock, token }) => {
    if (op !== "release") return undefined;
    peer.send({ event: "revoked", session, lock, token });
    return null;
  };
  await assert.rejects(
    peer.client({ timeoutMillis: 2000 }).withLock("a", () => 1),
    { reason: "revoked" },
  );
});

test("work fails if a repeated release finds its hold gone", async (t) => {
  const peer = await FakePeer.start(t);
  peer.script = ({ op }) => {
    if (op !== "release") return undefined;
    if (peer.all(op).length > 1) return failure("not-holder");
    for (const socket of peer.sockets) socket.destroy();
    return null;
  };
  await assert.rejects(
    peer.client().withLock("a", () => 1),
    { reason: "revoked" },
  );
});

test("work succeeds if a release with an earlier id may have ended its hold", async (t) => {
  const peer = await FakePeer.start(t);
  const responses = [{ ...failure("request-too-old"), definite: false }, failure("not-holder")];
  peer.script = ({ op }) => (op === "release" ? responses.shift() : undefined);
  assert.equal(await peer.client().withLock("a", () => 4), 4);
  assert.deepEqual(responses, []);
});

test("work that has ended under its lease succeeds, although the session then expires", async (t) => {
  const peer = await FakePeer.start(t);
  const value = await peer.client({ ttlMillis: 1500 }).withLock("a", () => {
    peer.script = ({ op }) => (op === "hello" ? undefined : failure("no-leader", true));
    return 4;
  });
  assert.equal(value, 4);
});

test("a peer below the lowest feature level is named, and another one is used", async (t) => {
  const [old, current] = [await FakePeer.start(t), await FakePeer.start(t)];
  old.script = () => ({ peer: "old", cluster: "fake", level: 9 });
  await assert.rejects(old.client({ timeoutMillis: 2000 }).read("a"), {
    code: "unavailable",
    message: /old supports only feature level 9, and this client needs 10; upgrade the peers/,
  });
  const client = current.client({ endpoints: [old.endpoint, current.endpoint] });
  assert.equal(await client.withLock("a", () => 4), 4);
  assert.deepEqual(new Set(old.requests.map((it) => it.op)), new Set(["hello"]));
});

test("only a standby waits through an outage, for the same period", async (t) => {
  const peer = await FakePeer.start(t);
  const warned = Promise.withResolvers();
  const client = peer.client({ timeoutMillis: 500, onWarning: warned.resolve });
  peer.script = ({ op }) => (op === "openSession" ? failure("no-leader", true) : undefined);
  await assert.rejects(
    client.once("a", { every: "1h" }, () => 1),
    { code: "unavailable" },
  );
  const standby = client.once("a", { every: "1h", standBy: true }, () => 1);
  const called = Date.now();
  assert.match(String(await warned.promise), /waits for the service/);
  peer.script = () => undefined;
  assert.equal((await standby).status, "granted");
  assert.ok(Date.parse(String((await peer.received("acquire")).at)) <= called);
});

test("a closed client refuses calls", async (t) => {
  const client = (await FakePeer.start(t)).client();
  const pending = assert.rejects(client.acquire("a"), ClientClosedError);
  await client.close();
  await pending;
  await assert.rejects(client.acquire("a"), ClientClosedError);
});

test("a read without a response is unavailable, and lists no revoked hold", async (t) => {
  const peer = await FakePeer.start(t);
  peer.script = ({ op }) => (op === "getLock" ? null : undefined);
  await assert.rejects(peer.client({ timeoutMillis: 500 }).read("a"), { code: "unavailable" });
  const holders = [{ token: 1, owner: "main", kept: true, revoked: true }];
  peer.script = ({ op }) => (op === "getLock" ? { holders, waiting: 2, value: "old" } : undefined);
  assert.deepEqual(await peer.client().read("a"), { holders: [], waiting: 2, value: undefined });
  assert.deepEqual(peer.all("openSession"), []);
});

test("a lock whose value is refused is released, and its work does not begin", async (t) => {
  const peer = await FakePeer.start(t);
  peer.script = ({ op }) => (op === "publish" ? failure("limit-exceeded") : undefined);
  const running = peer.client().withLock("a", { value: "host" }, () => assert.fail());
  await assert.rejects(running, { code: "limit-exceeded" });
  assert.equal((await peer.received("release")).token, peer.all("publish")[0]?.token);
});

test("a listener finds every lease invalid that was reported as lost with its own", async (t) => {
  const peer = await FakePeer.start(t);
  const client = peer.client({ ttlMillis: 3000 });
  const [a, b] = [await client.acquire("a"), await client.acquire("b")];
  const isValid = new Promise(
    (resolve) =>
      (a.signal.onabort = () => {
        resolve(b.isValid());
      }),
  );
  const lost = [a, b].map(({ lock, token }) => ({ lock, token }));
  peer.script = ({ op }) => (op === "keepAlive" ? { lost } : undefined);
  assert.equal(await isValid, false);
});

test("the search for omitted losses is repeated if it gets no response", async (t) => {
  const peer = await FakePeer.start(t);
  const lease = await peer.client({ ttlMillis: 3000, timeoutMillis: 2000 }).acquire("a");
  peer.script = ({ op }) => {
    if (op === "attach") return peer.all(op).length === 2 ? null : { holds: [] };
    return op === "keepAlive" ? { lostOmitted: 1 } : undefined;
  };
  await new Promise((resolve) => (lease.signal.onabort = resolve));
  await assert.rejects(lease.release(), { reason: "revoked" });
});
