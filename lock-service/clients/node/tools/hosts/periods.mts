// The requests of ../../../experiments/periods/table.py. The row is the name of the lock.
import { setTimeout } from "node:timers/promises";
import { Client, type JobLease } from "holdfast-client";
import { serve } from "./protocol.mts";

const [lock = "", wait, timeout] = process.argv.slice(3);
const timeoutMillis = Number(timeout) * 1000;
const client = Client.fromEnvironment({ timeoutMillis, ttlMillis: timeoutMillis });
const shutdown = new AbortController();
const died = new Error("the job dies");

async function job({ period, attempt }: JobLease, mode: string): Promise<void> {
  const run = `${period.getTime() / 1000} ${attempt}`;
  console.log(`run ${run}`);
  const millis = attempt === 1 && mode === "hang" ? 3_600_000 : 100;
  await setTimeout(millis, undefined, { signal: shutdown.signal });
  if (attempt === 1 && mode === "die") throw died;
  console.log(`end ${run}`);
}

async function start(now: number, mode: string): Promise<string> {
  const options = {
    ...(now % 2 === 1 ? { cron: "0 * * * *" } : { every: "1h" }),
    at: new Date(now * 1000),
    standBy: true,
    waitMillis: Number(wait) * 1000,
    signal: shutdown.signal,
  };
  try {
    const { status } = await client.once(lock, options, (lease) => job(lease, mode));
    return status === "granted" ? "succeeded" : status;
  } catch (error) {
    if (error === died) return "failed";
    throw error;
  }
}

// Nothing calls exit or close: the client keeps the process alive until its requests have ended.
process.once("SIGTERM", () => {
  shutdown.abort();
  process.stdin.destroy();
});
serve({
  start: async (period, now, mode) => `${await start(Number(now), mode)} ${period}`,
  keep: () => Promise.resolve("unsupported"),
});
