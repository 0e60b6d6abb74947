// Prints acquire-release pairs a second: pairs.mts HOST:PORT CALLERS SECONDS.
// The callers share one client, and each has a lock of its own.
import { Client } from "holdfast-client";

const WARM_UP_MILLIS = 2000;

const [endpoint = "", callers, seconds] = process.argv.slice(2);
const client = new Client({ endpoints: [endpoint] });
const start = performance.now() + WARM_UP_MILLIS;
let pairs = 0;

async function countPairs(_: unknown, caller: number): Promise<void> {
  for (let now; (now = performance.now()) < start + Number(seconds) * 1000;) {
    await client.withLock(`pairs/node/${caller}`, () => undefined);
    if (now >= start) pairs++;
  }
}

await Promise.all(Array.from({ length: Number(callers) }, countPairs));
await client.close();
console.log(String(Math.floor(pairs / Number(seconds))));
