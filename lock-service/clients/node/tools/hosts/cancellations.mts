// The requests of ../../../experiments/cancellations/row.py.
import { appendFileSync, existsSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import {
  BusyError,
  Client,
  LeaseLostError,
  OutcomeUnknownError,
  UnavailableError,
  type WaitOptions,
} from "holdfast-client";
import { serve } from "./protocol.mts";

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

serve({
  async connect(caller) {
    await client.close();
    client = connect();
    return `answer ${caller}`;
  },
  async write(caller, lock, file) {
    await Promise.allSettled([client.withLock(lock, () => write(file))]);
    return `answer ${caller}`;
  },
  call(caller, outer, way, microseconds, first, second) {
    const millis = Math.ceil(Number(microseconds) / 1000);
    const limit = way === "limit" ? { waitMillis: millis } : { maxHoldMillis: Math.max(1, millis) };
    return client.withLock(outer, async () => {
      const options = way === "cancel" ? { signal: AbortSignal.timeout(millis) } : limit;
      return `answer ${caller} ${await outcome(first, options)} ${await outcome(second, {})}`;
    });
  },
});
