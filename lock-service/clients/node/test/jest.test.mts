import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import type { Client } from "holdfast-client";
import { FakePeer, runNode } from "./fake-peer.mts";
import { directory, file } from "./files.mts";

test("Jest's default set-up can use a signal and fake timers, and ends by itself", async (t) => {
  const peer = await FakePeer.start(t);
  const root = join(import.meta.dirname, "..");
  file("package.json", "{}");
  file(
    "lock.test.js",
    `jest.useFakeTimers();
    const { Client } = require(${JSON.stringify(root)});
    test("locks", async () => {
      const client = new Client({ endpoints: ["${peer.endpoint}"] });
      const { signal } = new AbortController();
      expect(await client.withLock("a", { signal }, () => "ran")).toBe("ran");
      expect((await client.once("a", { every: "1h", signal }, () => [Promise.resolve()])).status).toBe("granted");
    }, 60000);`,
  );
  const jest = join(root, "node_modules/jest/bin/jest.js");
  const { status, output } = await runNode(t, [
    jest,
    "--rootDir",
    directory,
    "--config",
    "{}",
    "--cacheDirectory",
    join(directory, "cache"),
  ]);
  assert.equal(status, 0, output);
  assert.equal(peer.all("release").length, 2);
});

// The compiler checks these: a fake needs only the public members, and mocks follow the last overload.
export const asClient = (fake: Pick<Client, keyof Client>): Client => fake;
export const tokenOf = (lease: Awaited<ReturnType<Client["acquire"]>>): number => lease.token;
