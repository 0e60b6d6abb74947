import assert from "node:assert/strict";
import { AsyncLocalStorage } from "node:async_hooks";
import { test } from "node:test";
import { FakePeer } from "./fake-peer.mts";

test("listeners run in the context of the call that has registered them", async (t) => {
  const peer = await FakePeer.start(t);
  const request = new AsyncLocalStorage<string>();
  const seen: Record<string, string | undefined> = {};
  const lost = Promise.withResolvers<undefined>();
  const note = (listener: string) => () => (seen[listener] = request.getStore());
  const onSessionLost = (): void => {
    note("onSessionLost")();
    lost.resolve(undefined);
  };
  const client = request.run("start", () =>
    peer.client({ ttlMillis: 3000, onWarning: note("onWarning"), onSessionLost }),
  );
  await request.run("first", () => client.withLock("a", () => undefined));
  const lease = await request.run("second", () => client.acquire("b"));
  request.run("third", () => {
    lease.onAtRisk(note("onAtRisk"));
  });
  request.run("fourth", () => (lease.signal.onabort = note("signal")));
  peer.script = ({ op }) => (op === "keepAlive" ? null : undefined);
  await lost.promise;
  assert.deepEqual(seen, {
    onWarning: "start",
    onSessionLost: "start",
    onAtRisk: "third",
    signal: "fourth",
  });
});

test("the client keeps no store of a request that has ended", { timeout: 30_000 }, async (t) => {
  const code = `const request = new (process.getBuiltinModule("node:async_hooks").AsyncLocalStorage)();
    const store = new WeakRef({});
    const held = new Promise((resolve) => request.run(store.deref(), () => client.withLock("a", () => resolve())));
    await Promise.all([held, client.acquire("b")]);
    while (store.deref()) await new Promise((resolve) => setTimeout(() => resolve(gc()), 10));
    await client.close();`;
  const { status } = await (await FakePeer.start(t)).run(code, "{}", ["--expose-gc"]);
  assert.equal(status, 0);
});
