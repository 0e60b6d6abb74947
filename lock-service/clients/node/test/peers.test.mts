import assert from "node:assert/strict";
import { test, type TestContext } from "node:test";
import { failure, FakePeer, type Fields } from "./fake-peer.mts";

const LIMIT = { timeout: 30_000 };

/** Two members, of which a client knows the first. */
async function members(
  t: TestContext,
  ofFirst: (request: Fields, second: FakePeer) => Fields | null | undefined,
): Promise<[FakePeer, FakePeer]> {
  const [first, second] = [await FakePeer.start(t), await FakePeer.start(t)];
  const peers = [first, second].map((it) => ({ clientAddress: it.endpoint }));
  first.script = (request) =>
    request.op === "cluster" ? { result: "cluster", peers } : ofFirst(request, second);
  return [first, second];
}

test(
  "a client leaves a peer that is going away for a member that it has learned",
  LIMIT,
  async (t) => {
    const [first, second] = await members(t, () => undefined);
    const lease = await first.client().acquire("a");
    first.send({ event: "goingAway" });
    await second.received("attach");
    await lease.release();
    assert.equal(second.all("release").length, 1);
  },
);

test("a client stays while no other peer serves its probes", LIMIT, async (t) => {
  const [first, second] = await members(t, () => undefined);
  second.script = ({ op }) => (op === "hello" ? undefined : failure("no-leader", true));
  const lease = await first.client().acquire("a");
  first.send({ event: "goingAway" });
  await second.received("keepAlive", 3);
  await lease.release();
  assert.deepEqual(new Set(second.requests.map((it) => it.op)), new Set(["hello", "keepAlive"]));
});

test("a learned address that leads to another cluster gets no request", LIMIT, async (t) => {
  const [first, second] = await members(t, () => undefined);
  second.script = () => ({ peer: "stranger", level: 10, cluster: "other" });
  const lease = await first.client().acquire("a");
  first.send({ event: "goingAway" });
  await second.received("hello", 2);
  assert.ok(lease.isValid() && second.requests.every((it) => it.op === "hello"));
});

test("a busy client moves to the leader", LIMIT, async (t) => {
  const [first, second] = await members(t, ({ op }, { endpoint }) =>
    op === "hello"
      ? {
          peer: "p1",
          level: 10,
          cluster: "fake",
          leader: { peer: endpoint, clientAddress: endpoint },
        }
      : undefined,
  );
  const client = first.client();
  while (second.all("acquire").length === 0) await client.withLock("a", () => undefined);
  assert.ok(first.all("acquire").length > 1);
});

test("a client pauses if every connection or every session ends at once", LIMIT, async (t) => {
  for (const opening of ["hello", "openSession"]) {
    const peer = await FakePeer.start(t);
    const began = performance.now();
    peer.script = ({ op }) => {
      if (op !== "acquire" || peer.all(opening).length > 8) return undefined;
      if (opening === "openSession") return failure("session-expired");
      for (const socket of peer.sockets) socket.end();
      return null;
    };
    await peer.client().acquire("a");
    assert.ok(performance.now() - began >= 500, opening);
  }
});
