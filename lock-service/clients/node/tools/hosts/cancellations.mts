// A host of ../../../cancellations/row.py, which describes its protocol. Without multi-locks and a
// maximum hold time, it nests every chain, and takes the way `expire` as `cancel`.
import { appendFileSync, existsSync } from "node:fs";
import { createInterface } from "node:readline";
import { setTimeout } from "node:timers/promises";
import {
  BusyError,
  Client,
  type LockOptions,
  OutcomeUnknownError,
  UnavailableError,
} from "holdfast-client";

const LIMIT_ERRORS = [BusyError, OutcomeUnknownError, UnavailableError];

const connect = (): Client =>
  Client.fromEnvironment({ ttlMillis: 3_600_000, timeoutMillis: 60_000 });
let client = connect();

function nest([name, ...inner]: string[], options: LockOptions): Promise<void> {
  return name === undefined
    ? setTimeout(5)
    : client.withLock(name, options, () => nest(inner, options));
}

async function outcome(chain: string, options: LockOptions): Promise<string> {
  try {
    await nest(chain.split(/[,+]/), options);
    return "done";
  } catch (error) {
    const isLimit =
      options.waitMillis !== undefined && LIMIT_ERRORS.some((it) => error instanceof it);
    return isLimit || error === options.signal?.reason ? "gave-up" : String(error);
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
    const options =
      way === "limit" ? { waitMillis: millis } : { signal: AbortSignal.timeout(millis) };
    return `${key} ${await outcome(first, options)} ${await outcome(second, {})}`;
  });
}

createInterface({ input: process.stdin }).on("line", (line) => void answer(line).then(console.log));
