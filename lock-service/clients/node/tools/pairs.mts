// The Node client's load in 'holdfast compare': pairs.mts HOST:PORT CALLERS WARM_UP SECONDS.
// The callers share one client, and each has a lock of its own. It prints pairs per second,
// microseconds of CPU time per pair, and the version of Node.
import { setTimeout as sleep } from "node:timers/promises";
import { Client } from "holdfast-client";

const [endpoint = "", callers, warmUp, seconds] = process.argv.slice(2);
const client = new Client({ endpoints: [endpoint] });
const stop = new AbortController();
let pairs = 0;

async function call(_: unknown, caller: number): Promise<void> {
  while (!stop.signal.aborted) {
    await client.withLock(`pairs/node/${caller}`, () => undefined);
    pairs++;
  }
}

const loops = Promise.all(Array.from({ length: Number(callers) }, call));
await sleep(Number(warmUp) * 1000);
pairs = 0;
const start = performance.now();
const used = process.cpuUsage();
await sleep(Number(seconds) * 1000);
const { user, system } = process.cpuUsage(used);
const perSecond = (pairs * 1000) / (performance.now() - start);
console.log(`${perSecond} ${(user + system) / pairs} Node ${process.versions.node}`);
stop.abort();
await loops;
await client.close();
