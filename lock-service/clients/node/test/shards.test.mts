// This test needs a real peer in HOLDFAST_ENDPOINTS.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { EventEmitter, once } from "node:events";
import { test } from "node:test";
import { Client } from "holdfast-client";
import { serveShards } from "../examples/shards.mts";

test("each instance of the example gets its share, and a join moves only that", async (t) => {
  const [group, changes, owners] = [randomUUID(), new EventEmitter(), new Map<number, number>()];
  const stops = [0, 1, 2].map(() => new AbortController());
  let [starts, overlaps] = [0, 0];
  const start = async (instance: number): Promise<void> => {
    const client = Client.fromEnvironment({ timeoutMillis: 60_000 });
    const stop = AbortSignal.any([t.signal, stops[instance]?.signal ?? assert.fail()]);
    await serveShards(client, group, 10, stop, async (shard, until) => {
      starts++;
      if (owners.has(shard)) overlaps++;
      owners.set(shard, instance);
      changes.emit("change");
      if (!until.aborted) await once(until, "abort");
      await client.read(group); // Stopping takes time.
      owners.delete(shard);
    });
    await client.close();
  };
  const awaitShares = async (...shares: number[]): Promise<void> => {
    const shareOf = (instance: number): number =>
      [...owners.values()].filter((it) => it === instance).length;
    while (shares.some((share, at) => share !== shareOf(at))) await once(changes, "change");
  };
  const instances = [start(0)];
  await awaitShares(10, 0, 0);
  instances.push(start(1));
  await awaitShares(5, 5, 0);
  instances.push(start(2));
  await awaitShares(4, 3, 3);
  assert.equal(starts, 10 + 5 + 3);
  stops[0]?.abort();
  await awaitShares(0, 5, 5);
  for (const stop of stops) stop.abort();
  await Promise.all(instances);
  assert.deepEqual([overlaps, owners.size], [0, 0]);
});
