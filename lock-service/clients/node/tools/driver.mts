// The Node client behind the driver protocol (docs/driver-protocol.md). Build the client first.
import { readdirSync } from "node:fs";
import { createInterface } from "node:readline";
import {
  BusyError,
  Client,
  HoldfastError,
  type JobLease,
  type Lease,
  type LeaseLostError,
  type MultiLease,
  RefusedError,
} from "holdfast-client";

const FEATURES = [
  ...["shared", "semaphore", "events", "tls", "token", "scoped", "setToken", "resources", "stream"],
  ...["election", "read", "maxHold", "acquireAll"],
  ...["periods", "window", "overload", "wait", "cancel"],
  ...["block", "overtaking", "nonce", "hostName"],
];

interface Request {
  id: number;
  op: string;
  client: string;
  endpoints: string[];
  ttlMillis: number;
  requestTimeoutMillis: number;
  token?: string;
  caFile?: string;
  lock: string;
  locks?: string[];
  owner?: string;
  value?: string;
  holdMillis?: number;
  mode: "exclusive" | "shared" | "semaphore";
  waitMillis: number;
  limit?: number;
  permits?: number;
  scoped?: boolean;
  cancelled?: boolean;
  every?: string;
  atMillis?: number;
  call: number;
  lease: number;
  blockMillis?: number;
  outcome?: string;
}

interface Granted {
  lease: Lease | JobLease | MultiLease;
  release(outcome?: string): Promise<unknown>;
}

const clients = new Map<string, Client>();
const leases = new Map<number, Granted>();
const calls = new Map<number, AbortController>();

function emit(message: object): void {
  process.stdout.write(`${JSON.stringify(message)}\n`);
}

function known<K, V>(map: Map<K, V>, key: K): V {
  const value = map.get(key);
  if (value === undefined) throw new RefusedError("invalid-request", `${String(key)} is unknown`);
  return value;
}

function open({
  client,
  endpoints,
  ttlMillis,
  requestTimeoutMillis,
  token,
  caFile,
}: Request): Client {
  const onSessionLost = (): void => {
    emit({ event: "sessionLost", client });
  };
  return new Client({
    endpoints,
    ttlMillis,
    timeoutMillis: requestTimeoutMillis,
    token,
    caFile,
    onSessionLost,
  });
}

/**
 * Starts work that ends as its release says, and returns a skip's reason. Work that only stands in for
 * a bare lease also ends when its client is closed.
 */
function scope(
  isBare: boolean,
  run: (work: (lease: Lease) => Promise<void>) => Promise<string>,
): Promise<Granted | string> {
  return new Promise((resolve, reject) => {
    const finished = Promise.withResolvers<string | undefined>();
    const planned = new Error("the job fails as requested");
    const running: Promise<string> = run(async (lease) => {
      const release = async (outcome?: string): Promise<void> => {
        finished.resolve("period" in lease ? (outcome ?? "failed") : undefined);
        await running.catch((error: unknown) => {
          if (error !== planned) throw error;
          return lease.release(); // reports the release that the client has made
        });
      };
      resolve({ lease, release });
      lease.signal.addEventListener("abort", () => {
        if (isBare && (lease.signal.reason as LeaseLostError).reason === "closed")
          finished.resolve(undefined);
      });
      const outcome = await finished.promise;
      if (outcome === "failed") throw planned;
      if (outcome === "succeeded" && lease.signal.aborted) await (lease as JobLease).succeed();
      if (outcome === "given-back") await (lease as JobLease).giveBack();
    });
    running.then(resolve, reject);
  });
}

async function take(request: Request, signal: AbortSignal): Promise<Granted | string> {
  const { lock, locks, owner, value, mode, limit, permits, every, atMillis } = request;
  const client = known(clients, request.client);
  const wait = {
    owner,
    signal,
    maxHoldMillis: request.holdMillis,
    waitMillis: request.waitMillis === -1 ? Infinity : request.waitMillis,
  };
  if (every !== undefined) {
    const job = {
      ...wait,
      every,
      at: atMillis === undefined ? undefined : new Date(atMillis),
      standBy: true,
    };
    return scope(!request.scoped, async (work) => (await client.once(lock, job, work)).status);
  }
  const options = { ...wait, mode, limit, permits, value };
  if (request.scoped)
    return scope(false, (work) => client.withLock(lock, options, work).then(() => "granted"));
  const lease = await (locks ? client.acquire(locks, wait) : client.acquire(lock, options));
  return { lease, release: () => lease.release() };
}

async function acquire(request: Request): Promise<object> {
  const call = new AbortController();
  calls.set(request.id, call);
  if (request.cancelled) call.abort();
  try {
    const granted = await take(request, call.signal);
    if (typeof granted === "string") return { result: granted };
    leases.set(request.id, granted);
    const { lease } = granted;
    const run =
      "period" in lease ? { periodMillis: lease.period.getTime(), attempt: lease.attempt } : {};
    return {
      result: "granted",
      token: "token" in lease ? lease.token : lease.tokenOf(request.lock),
      renews: true,
      ...run,
      ...remaining(request.id),
    };
  } catch (error) {
    if (error instanceof BusyError) return { result: "busy" };
    if (error === call.signal.reason) return { result: "cancelled" };
    throw error;
  } finally {
    calls.delete(request.id);
  }
}

function remaining(lease: number): object {
  return { remainingMillis: Math.floor(leases.get(lease)?.lease.remainingMillis() ?? 0) };
}

async function perform(request: Request): Promise<object> {
  switch (request.op) {
    case "hello":
      return { name: "holdfast-node", protocol: 3, features: FEATURES };
    case "open":
      clients.set(request.client, open(request));
      return {};
    case "acquire":
      return acquire(request);
    case "campaign":
      return acquire({ ...request, waitMillis: -1 });
    case "leader":
    case "read": {
      const { holders, ...rest } = await known(clients, request.client).read(request.lock);
      return { token: 0, ...holders[0], ...rest };
    }
    case "cancel":
      calls.get(request.call)?.abort();
      return {};
    case "remaining":
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, request.blockMillis ?? 0);
      return remaining(request.lease);
    case "release": {
      const granted = known(leases, request.lease);
      leases.delete(request.lease);
      await granted.release(request.outcome);
      return {};
    }
    case "setToken":
      known(clients, request.client).setToken(request.token ?? "");
      return {};
    case "resources":
      return { counts: { descriptors: readdirSync("/dev/fd").length } };
    case "close":
      await known(clients, request.client).close();
      return {};
    default:
      throw new RefusedError("unsupported", `op ${request.op}`);
  }
}

function reportEvents(id: number, lease: Lease | MultiLease): void {
  const { signal } = lease;
  const lost = (): void => {
    emit({ event: "lost", lease: id, reason: (signal.reason as LeaseLostError).reason });
  };
  if (signal.aborted) lost();
  signal.addEventListener("abort", lost);
  lease.onAtRisk(() => {
    emit({ event: "atRisk", lease: id });
  });
}

async function respond(request: Request): Promise<void> {
  const { id } = request;
  try {
    emit({ id, ok: true, ...(await perform(request)) });
  } catch (error) {
    if (!(error instanceof HoldfastError)) throw error;
    emit({
      id,
      ok: false,
      error: error.code,
      definite: error instanceof RefusedError,
      message: error.message,
    });
  }
  const granted = leases.get(id);
  if (granted) reportEvents(id, granted.lease);
}

createInterface({ input: process.stdin })
  .on("line", (line) => void respond(JSON.parse(line) as Request))
  .on("close", () => process.stdout.write("", () => process.exit()));
