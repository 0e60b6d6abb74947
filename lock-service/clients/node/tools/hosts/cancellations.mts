// A host of ../../../cancellations/row.py, which describes its protocol.
import { appendFileSync, existsSync } from "node:fs";
import { createInterface } from "node:readline";
import { setTimeout } from "node:timers/promises";
import {
  BusyError,
  Client,
  LeaseLostError,
  OutcomeUnknownError,
  UnavailableError,
  type WaitOptions,
} from "holdfast-client";

const LIMIT_ERRORS = [BusyError, OutcomeUnknownError, UnavailableError];

const connect = (): Client =>
  Client.fromEnvironment({ ttlMillis: 3_600_000, timeoutMillis: 60_000 });
let client = connect();

function nest([name, ...inner]: string[], options: WaitOptions): Promise<void> {
  if (name === undefined) return setTimeout(5);
  const work = (): Promise<void> => nest(inner, options);
  return name.includes("+")
    ? client.withLock(name.split("+"), options, work)
    : client.withLock(name, options, work);
}

async function outcome(chain: string, options: WaitOptions): Promise<string> {
  try {
    await nest(chain.split(","), options);
    return "done";
  } catch (error) {
    const isLimit =
      options.waitMillis !== undefined && LIMIT_ERRORS.some((it) => error instanceof it);
    const hasExpired = error instanceof LeaseLostError && error.reason === "hold-expired";
    return isLimit || hasExpired || error === options.signal?.reason ? "gave-up" : String(error);
  }
}

async function write(file: string): Promise<void> {
  while (!existsSync(`${file}.end`)) {
    appendFileSync(file, "old\n");
    await setTimeout(5);
  }
}

async function answer(line: string): Promise<string> {
  const [key = "", outer, way, microseconds, first = "", second = ""] = line.split(" ");
  if (outer === undefined) {
    await client.close();
    client = connect();
    return key;
  }
  if (way === "work") {
    await Promise.allSettled([client.withLock(outer, () => write(first))]);
    return key;
  }
  const millis = Math.ceil(Number(microseconds) / 1000);
  return client.withLock(outer, async () => {
    const limit = way === "limit" ? { waitMillis: millis } : { maxHoldMillis: Math.max(1, millis) };
    const options = way === "cancel" ? { signal: AbortSignal.timeout(millis) } : limit;
    return `${key} ${await outcome(first, options)} ${await outcome(second, {})}`;
  });
}

createInterface({ input: process.stdin }).on("line", (line) => void answer(line).then(console.log));
