import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { test } from "node:test";
import * as imported from "holdfast-client";
import { failure, FakePeer } from "./fake-peer.mts";

const LIMIT = { timeout: 30_000 };

test("import and require give the same classes", () => {
  const required = createRequire(import.meta.url)("holdfast-client") as Record<string, unknown>;
  assert.ok(Object.keys(required).length > 1);
  for (const [name, value] of Object.entries(required))
    assert.equal(Reflect.get(imported, name), value);
});

test(
  "a process waits for its call and its release, and then exits without close",
  LIMIT,
  async (t) => {
    const peer = await FakePeer.start(t);
    // Each is answered only when it is repeated, so the process has nothing but the client to wait for.
    peer.script = ({ op }) =>
      ["acquire", "release"].includes(String(op)) && peer.all(String(op)).length === 1
        ? null
        : undefined;
    const code = `await client.withLock("a", () => undefined); console.log("done");`;
    assert.deepEqual(await peer.run(code, "{ timeoutMillis: 2000 }"), {
      status: 0,
      output: "done\n",
    });
    assert.equal(peer.all("release").length, 2);
  },
);

test("a lease keeps its process alive until it is lost", LIMIT, async (t) => {
  const peer = await FakePeer.start(t);
  const code = `(await client.acquire("a")).signal.onabort = () => console.log("lost");`;
  const running = peer.run(code, "{ ttlMillis: 3000, onWarning() {} }");
  await peer.received("acquire");
  peer.script = ({ op }) => (op === "keepAlive" ? failure("session-expired") : undefined);
  assert.deepEqual(await running, { status: 0, output: "lost\n" });
});

test("a process withdraws an aborted wait before it exits", LIMIT, async (t) => {
  const peer = await FakePeer.start(t);
  peer.script = ({ op }) =>
    op === "acquire" || (op === "release" && peer.all(op).length === 1) ? null : undefined;
  const code = `await client.withLock("a", { mode: "shared", signal: AbortSignal.abort() }, () => {}).catch(() => {});
    await client.acquire("a", { signal: AbortSignal.timeout(1500) }).catch((it) => console.log(it.name));`;
  assert.deepEqual(await peer.run(code, "{ timeoutMillis: 4000 }"), {
    status: 0,
    output: "TimeoutError\n",
  });
  assert.equal(peer.all("release").length, 2);
  assert.ok(peer.all("acquire").every((it) => it.mode === "exclusive"));
});

test("malformed frames, resets and failing callbacks do not end the process", LIMIT, async (t) => {
  const peer = await FakePeer.start(t);
  const harms = [
    () => {
      peer.send(null);
    },
    () => {
      peer.send([{ event: "later", holds: 1 }, 5]);
    },
    () => {
      peer.sockets.forEach((it) => it.write(Buffer.alloc(8, 255)));
    },
    () => {
      peer.sockets.forEach((it) => it.resetAndDestroy());
    },
  ];
  peer.script = ({ op }) => {
    if (op === "keepAlive") harms.shift()?.();
    return op === "keepAlive" ? null : undefined;
  };
  const options = `{ ttlMillis: 3000, onWarning() { throw 1; }, async onSessionLost() { throw Object.create(null); } }`;
  const code = `const signals = () => process.eventNames().filter((it) => /^SIG|^un/.test(String(it)));
    const lease = await client.acquire("a");
    lease.onAtRisk(async () => { throw Object.assign(new Error(), { message: { status: 500 } }); });
    await new Promise((resolve) => (lease.signal.onabort = resolve));
    console.log(lease.signal.reason.reason, signals());`;
  assert.deepEqual(await peer.run(code, options), { status: 0, output: "expired []\n" });
  assert.equal(harms.length, 0);
});

test(
  "many waits may share one signal without a warning, and leave no listener",
  LIMIT,
  async (t) => {
    const code = `const { signal } = new AbortController();
    await Promise.all(Array.from({ length: 50 }, () => client.withLock("a", { signal }, () => {})));
    console.log(process.getBuiltinModule("events").getEventListeners(signal, "abort"));`;
    assert.deepEqual(await (await FakePeer.start(t)).run(code), { status: 0, output: "[]\n" });
  },
);
