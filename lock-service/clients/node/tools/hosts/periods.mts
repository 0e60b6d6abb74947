// A host of ../../../once-per-period/experiment.py, which describes its protocol. The name of the
// lock precedes the usual arguments.
import { createInterface } from "node:readline";
import { setTimeout } from "node:timers/promises";
import { Client, type JobLease } from "holdfast-client";

const [lock = "", wait, timeout] = process.argv.slice(2);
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
  const { status } = await client.once(lock, options, (lease) => job(lease, mode));
  return status === "granted" ? "succeeded" : status;
}

async function answer(line: string): Promise<string> {
  const [verb, period = "", now, mode = ""] = line.split(" ");
  if (verb === "keep") return "unsupported";
  try {
    return `${await start(Number(now), mode)} ${period}`;
  } catch (error) {
    return error === died ? `failed ${period}` : `error ${period} ${String(error)}`;
  }
}

// Nothing calls exit or close: the client keeps the process alive until its requests have ended.
process.once("SIGTERM", () => {
  shutdown.abort();
  process.stdin.destroy();
});
createInterface({ input: process.stdin }).on("line", (line) => void answer(line).then(console.log));
console.log("ready");
