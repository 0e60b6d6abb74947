// The programs replace `dns.lookup`, so no query leaves the machine.
import assert from "node:assert/strict";
import { suite, test } from "node:test";
import { FakePeer } from "./fake-peer.mts";

/** Only the first lookup of `peer.test` is answered as usual. */
const resolver = (later: string): string => `
  const asked = [];
  process.getBuiltinModule("node:dns").lookup = (name, _, done) => {
    if (name === "peer.test" && !asked.includes(name))
      setImmediate(done, null, [{ address: "127.0.0.1", family: 4 }]);
    else ${later};
    asked.push(name);
  };`;

const named = ({ endpoint }: FakePeer): string => endpoint.replace("127.0.0.1", "peer.test");

void suite("names", { concurrency: true, timeout: 60_000 }, () => {
  for (const [how, later] of [
    ["is silent", "{}"],
    ["fails", `setImmediate(done, new Error("SERVFAIL"))`],
  ] as const) {
    test(`a client reconnects to a name's last address while the name server ${how}`, async (t) => {
      const peer = await FakePeer.start(t);
      peer.script = ({ op }) => {
        if (op !== "release" || peer.all("hello").length > 2) return undefined;
        for (const socket of peer.sockets) socket.destroy();
        return null;
      };
      const code = `${resolver(later)} await (await client.acquire("a")).release(); console.log("released");`;
      const options = JSON.stringify({ endpoints: [named(peer)] });
      assert.deepEqual(await peer.run(code, options), { status: 0, output: "released\n" });
    });
  }

  test("dials share a pending lookup, and silent members leave one to the application", async (t) => {
    const peer = await FakePeer.start(t);
    const peers = ["a.test:1", "b.test:1", "c.test:1"].map((clientAddress) => ({ clientAddress }));
    peer.script = ({ op }) => {
      if (op === "cluster") return { result: "cluster", peers };
      return ["hello", "openSession"].includes(String(op)) ? undefined : null;
    };
    const code = `${resolver("{}")} await client.acquire("a", { waitMillis: 3000 }).catch(() => {});
      console.log(asked.join()); process.exit();`;
    const options = JSON.stringify({ endpoints: [named(peer)], timeoutMillis: 3000 });
    assert.deepEqual(await peer.run(code, options), { status: 0, output: "peer.test,a.test\n" });
  });

  test("a silent endpoint hides no other", async (t) => {
    const peer = await FakePeer.start(t);
    const code = `${resolver("{}")} console.log(await client.withLock("a", () => "ran"), asked[0]);`;
    const options = `(Math.random = () => 0, ${JSON.stringify({ endpoints: ["a.test", named(peer)] })})`;
    assert.deepEqual(await peer.run(code, options), { status: 0, output: "ran a.test\n" });
  });
});
