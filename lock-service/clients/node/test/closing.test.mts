import assert from "node:assert/strict";
import { once } from "node:events";
import { test } from "node:test";
import { type Client, ClientClosedError, type JobLease, type Lease } from "holdfast-client";
import { failure, FakePeer } from "./fake-peer.mts";

const HOURLY = { every: "1h" };
const CLOSED = { code: "lease-lost", reason: "closed" };

const WAYS: Record<string, (client: Client, work: (lease: Lease) => unknown) => Promise<unknown>> =
  {
    withLock: (client, work) => client.withLock("a", work),
    tryWithLock: (client, work) => client.tryWithLock("a", work),
    once: (client, work) => client.once("a", HOURLY, work),
  };

const frees = (peer: FakePeer): unknown[] =>
  peer.requests
    .filter(({ op }) => op === "release" || op === "closeSession")
    .map(({ op, lock }) => lock ?? op);

for (const [way, call] of Object.entries(WAYS)) {
  test(`close frees the lock of ${way} when its work has settled`, async (t) => {
    const peer = await FakePeer.start(t);
    const client = peer.client({ timeoutMillis: 60_000 });
    const [started, mayEnd] = [Promise.withResolvers<Lease>(), Promise.withResolvers<undefined>()];
    const running = call(client, (lease) => {
      started.resolve(lease);
      return mayEnd.promise;
    });
    const lease = await started.promise;
    peer.script = ({ lock }) => (lock === "b" ? { result: "queued" } : undefined);
    const waiting = assert.rejects(client.acquire("b"), ClientClosedError);
    const bare = await client.acquire("bare"); // The client has read that it is queued.
    const closing = client.close();
    assert.ok(lease.signal.aborted && !lease.isValid() && !bare.isValid());
    await Promise.all([waiting, peer.received("cancelWait"), peer.received("release")]);
    assert.deepEqual(frees(peer), ["bare"]);
    mayEnd.resolve(undefined);
    await Promise.all([assert.rejects(running, CLOSED), closing]);
    assert.deepEqual(frees(peer), ["bare", "a", "closeSession"]);
  });

  test(`close does not wait for its caller inside ${way}`, async (t) => {
    const peer = await FakePeer.start(t);
    const client = peer.client({ timeoutMillis: 3_600_000 });
    const work = async (): Promise<void> => {
      await new Promise(setImmediate);
      await client.close();
      assert.deepEqual(frees(peer), []);
    };
    await assert.rejects(call(client, work), CLOSED);
    await client.close();
    assert.deepEqual(frees(peer), ["a", "closeSession"]);
  });
}

test("close returns after one timeout, and renews the session until the work has settled", async (t) => {
  const peer = await FakePeer.start(t);
  const client = peer.client({ timeoutMillis: 1000, ttlMillis: 3000 });
  const [started, mayEnd] = [
    Promise.withResolvers<undefined>(),
    Promise.withResolvers<undefined>(),
  ];
  const running = client.withLock("a", () => {
    started.resolve(undefined);
    return mayEnd.promise;
  });
  await started.promise;
  await client.close();
  await peer.received("keepAlive", peer.all("keepAlive").length + 1);
  assert.deepEqual(frees(peer), []);
  mayEnd.resolve(undefined);
  await Promise.all([assert.rejects(running, CLOSED), peer.received("closeSession")]);
});

test("work that never settles keeps its lock, but not a process that has closed its client", async (t) => {
  const peer = await FakePeer.start(t);
  const code = `await new Promise((started) => client.withLock("a", () => new Promise(() => started())));
    await client.close();`;
  const { status } = await peer.run(code, "{ timeoutMillis: 2000 }");
  assert.deepEqual([status, frees(peer)], [0, []]);
});

for (const how of ["signal", "close"]) {
  for (const outcome of ["failed", "succeeded"]) {
    test(`a job that ${how} has stopped is recorded as ${outcome}, despite a refusal`, async (t) => {
      const peer = await FakePeer.start(t);
      const [client, call] = [peer.client(), new AbortController()];
      peer.script = ({ op }) =>
        op === "release" && peer.all(op).length === 1 ? failure("unauthorized") : undefined;
      const work = async (lease: JobLease): Promise<void> => {
        const told = once(lease.signal, "abort");
        if (how === "close") await client.close();
        else call.abort();
        await told;
        if (outcome === "succeeded") await lease.succeed();
      };
      const running = client.once("a", { ...HOURLY, signal: call.signal }, work);
      if (outcome === "succeeded") await running;
      else await assert.rejects(running, how === "close" ? CLOSED : { name: "AbortError" });
      assert.deepEqual(
        peer.all("release").map((it) => it.outcome),
        [outcome, outcome],
      );
    });
  }
}

test("a timeout limits only the wait of a job", async (t) => {
  const peer = await FakePeer.start(t);
  const call = new AbortController();
  await peer.client().once("a", { ...HOURLY, signal: call.signal }, (lease) => {
    call.abort(new DOMException("too late", "TimeoutError"));
    assert.equal(lease.signal.aborted, false);
  });
  assert.equal((await peer.received("release")).outcome, "succeeded");
});

test("the end of the session is retried after a refusal of the credentials", async (t) => {
  const peer = await FakePeer.start(t);
  const client = peer.client();
  await client.acquire("a");
  peer.script = ({ op }) =>
    op === "closeSession" && peer.all(op).length === 1 ? failure("unauthorized") : undefined;
  await client.close();
  assert.deepEqual(frees(peer), ["closeSession", "closeSession"]);
});
