// Fails if the heap of either thread or the handles grow during many pairs: node --expose-gc ageing.mts [PAIRS].
// The callers share one signal and compete in twos, so half of the acquires can wait.
import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import type { Worker } from "node:worker_threads";
import { Client } from "holdfast-client";

const CALLERS = 256;
const WARM_UP_PAIRS = 50_000;
/** A million pairs exceed this if each leaves one byte. */
const NOISE_BYTES = 1_000_000;

const pairs = Number(process.argv[2] ?? 1_000_000);
const renewer = new Promise<Worker>((resolve) => process.once("worker", resolve));
const client = Client.fromEnvironment();
const { signal } = new AbortController();

async function footprintAfter(
  count: number,
): Promise<{ heap: number; workerHeap: number; handles: number; descriptors: number }> {
  let left = count;
  const call = async (_: unknown, caller: number): Promise<void> => {
    while (left-- > 0)
      await client.withLock(`ageing/${caller >> 1}`, { signal }, (lease) => lease.signal);
  };
  await Promise.all(Array.from({ length: CALLERS }, call));
  await new Promise((resolve) => setTimeout(resolve, 1000)); // Spare connections are closed by then.
  assert.ok(gc, "start Node with --expose-gc");
  const worker = await renewer;
  worker.ref();
  await (await worker.getHeapSnapshot()).toArray(); // It collects the garbage there.
  const { used_heap_size: workerHeap } = await worker.getHeapStatistics();
  worker.unref();
  gc();
  return {
    heap: process.memoryUsage().heapUsed,
    workerHeap,
    handles: process.getActiveResourcesInfo().length,
    descriptors: readdirSync("/dev/fd").length,
  };
}

const before = await footprintAfter(WARM_UP_PAIRS);
const after = await footprintAfter(pairs);
await client.close();
console.log(`Node ${process.version}, before and after ${pairs} pairs:`, before, after);
assert.ok(after.heap <= before.heap + NOISE_BYTES, "the heap has grown");
assert.ok(after.workerHeap <= before.workerHeap + NOISE_BYTES, "the worker's heap has grown");
assert.ok(
  after.handles <= before.handles && after.descriptors <= before.descriptors,
  "handles have leaked",
);
