import assert from "node:assert/strict";
import { once } from "node:events";
import { test } from "node:test";
import { LeaseLostError } from "holdfast-client";
import { block, FakePeer, moveWallClock } from "./fake-peer.mts";

// A fake peer in this thread cannot answer the worker thread while a test blocks.
const HOUR = 3_600_000;

test("isValid finds a loss right after blocking work, and aborts the signal", async (t) => {
  const warnings: string[] = [];
  const client = (await FakePeer.start(t)).client({
    ttlMillis: 1500,
    onWarning: (it) => warnings.push(it),
  });
  const lease = await client.acquire("a");
  const { signal } = lease;
  assert.ok(lease.isValid());
  block(1500);
  assert.equal(lease.isValid(), false);
  assert.ok(signal.reason instanceof LeaseLostError);
  await assert.rejects(lease.release(), { reason: "expired" });
  assert.match(warnings.join(), /event loop blocked .* \d{4,} ms/);
});

test("work whose lease expires while it blocks reports no success", async (t) => {
  const peer = await FakePeer.start(t);
  const client = peer.client({ ttlMillis: 1000 });
  await assert.rejects(
    client.withLock("a", () => {
      block(1000);
    }),
    LeaseLostError,
  );
  await assert.rejects(
    client.once("a", { every: "1h" }, () => {
      block(1000);
    }),
    LeaseLostError,
  );
  assert.deepEqual(peer.all("release"), []);
});

test("work does not begin if other work has blocked beyond its lease", async (t) => {
  const peer = await FakePeer.start(t);
  const client = peer.client({ ttlMillis: HOUR });
  peer.script = ({ op }) => (op === "acquire" ? null : undefined);
  let begun = 0;
  const work = (): void => {
    begun++;
    moveWallClock(t, HOUR);
  };
  const calls = ["a", "b"].map((it) => assert.rejects(client.withLock(it, work), LeaseLostError));
  await peer.received("acquire", 2);
  peer.send(peer.all("acquire").map(({ id }) => ({ id, ok: true, result: "granted", token: 7 })));
  await Promise.all(calls);
  assert.equal(begun, 1);
});

test("a lease that is released on the loss of another is lost too", async (t) => {
  const client = (await FakePeer.start(t)).client({ ttlMillis: HOUR });
  const outer = await client.acquire("a");
  await assert.rejects(
    client.withLock("b", (inner) => {
      outer.signal.onabort = () => void inner.release().catch(() => undefined);
      moveWallClock(t, HOUR);
    }),
    LeaseLostError,
  );
});

test("a response that arrived during a stall is read before its timeout", async (t) => {
  const peer = await FakePeer.start(t);
  const client = peer.client({ timeoutMillis: 3000 });
  await client.withLock("warm", () => undefined);
  peer.script = ({ op }) => (op === "acquire" ? null : undefined);
  const trying = client.tryWithLock("a", () => "ran");
  const { id } = await peer.received("acquire", 2);
  // After this phase of the event loop, timers run before sockets are read.
  setImmediate(() => {
    peer.send({ id, ok: true, result: "granted", token: 7 });
    block(1100);
  });
  assert.deepEqual(await trying, { acquired: true, value: "ran" });
});

test(
  "a suspend ends the lease at the next look, without a call",
  { timeout: 20_000 },
  async (t) => {
    const lease = await (await FakePeer.start(t)).client({ ttlMillis: HOUR }).acquire("a");
    const lost = once(lease.signal, "abort");
    await new Promise(setImmediate);
    moveWallClock(t, HOUR);
    await lost;
    assert.equal(lease.remainingMillis(), 0);
  },
);

test("a wall clock that steps back extends no lease, and 5% are kept for drift", async (t) => {
  const lease = await (await FakePeer.start(t)).client({ ttlMillis: HOUR }).acquire("a");
  moveWallClock(t, -HOUR);
  assert.ok(lease.isValid() && lease.remainingMillis() <= HOUR * 0.95);
});

test("a client connects lazily, and after a freeze opens a session with a new nonce", async (t) => {
  const peer = await FakePeer.start(t);
  const client = peer.client({ ttlMillis: HOUR });
  await peer.client().withLock("other", () => undefined);
  assert.equal(peer.sockets.size, 1);
  await client.withLock("a", () => undefined);
  assert.equal(peer.all("release").length, 2);
  moveWallClock(t, HOUR);
  await client.withLock("a", () => undefined);
  assert.equal(new Set(peer.all("acquire").map((it) => it.session)).size, 3);
  const nonces = new Set(peer.all("openSession").map((it) => String(it.nonce)));
  assert.equal([...nonces].filter((it) => it.length >= 32).length, 3);
});

test("a wait beyond the longest timer of Node goes on", async (t) => {
  const peer = await FakePeer.start(t);
  peer.script = ({ op }) => (op === "acquire" ? { result: "queued" } : undefined);
  const waiting = peer.client({ ttlMillis: 1500 }).acquire("a", { waitMillis: 2 ** 32 });
  const { session, requestId, waitMillis } = await peer.received("acquire");
  await peer.received("keepAlive");
  peer.send({ event: "granted", session, requestId, lock: "a", token: 9 });
  assert.equal((await waiting).token, 9);
  assert.equal(waitMillis, -1);
});

test("the maximum hold time is read from the clocks, and its release says so", async (t) => {
  const peer = await FakePeer.start(t);
  peer.script = ({ op }) => (op === "hello" ? { cluster: "fake", level: 11 } : undefined);
  const client = peer.client({ ttlMillis: 10 * HOUR });
  const running = client.once("a", { every: "1h", maxHoldMillis: HOUR }, (lease) => {
    assert.ok(lease.remainingMillis() <= HOUR);
    moveWallClock(t, HOUR);
  });
  await assert.rejects(running, { reason: "hold-expired" });
  const { outcome, maxHold } = await peer.received("release");
  assert.deepEqual([peer.all("acquire")[0]?.holdMillis, outcome, maxHold], [HOUR, "failed", true]);
});

test("a grant that may be older than half a TTL has less of its maximum hold time", async (t) => {
  const peer = await FakePeer.start(t);
  peer.script = ({ op }) => {
    if (op === "acquire") moveWallClock(t, 6 * HOUR);
    return undefined;
  };
  const lease = await peer
    .client({ ttlMillis: 10 * HOUR })
    .acquire("a", { maxHoldMillis: 2 * HOUR });
  assert.ok(lease.isValid() && lease.remainingMillis() <= HOUR);
});
