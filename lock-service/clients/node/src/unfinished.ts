import type { ChildProcess } from "node:child_process";
import type { Duplex } from "node:stream";
import { childProcess, net, stream, util } from "./builtins.js";
import type { Enclosing } from "./nesting.js";
import { after } from "./time.js";

type Lazy = { subscribe(observer: never): { unsubscribe(): void } } | Generator | AsyncGenerator;

/**
 * No name has this type if the work returns an Observable or a generator: consume that inside the
 * function. Unlike `never`, the key `any` lets a generic wrapper of the client compile.
 */
export type UnlessObservableOrGenerator<Name, T> = Name & Record<LazyKey<Awaited<T>>, unknown>;
// eslint-disable-next-line @typescript-eslint/no-explicit-any
type LazyKey<T> = T extends Lazy ? (unknown extends T ? never : any) : never;

type Fields = Partial<Record<PropertyKey, unknown>>;

const has = (value: unknown, method: PropertyKey): boolean =>
  typeof (value as Fields | null | undefined)?.[method] === "function";

/**
 * Waits for the work that a function has returned instead of finishing it, and fails if that fails.
 * Refuses work that would only begin after the release. It looks at this one value, and no deeper.
 */
export function finish<T>(value: T, lease: Enclosing): T | Promise<T> {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.some((it) => has(it, "then")) ? settleAll(value) : value;
  if (value instanceof childProcess.ChildProcess) return exit(value).then(() => value);
  if (
    has(value, "@@observable") ||
    has(value, (Symbol as { observable?: symbol }).observable ?? "")
  )
    throw refusal("an Observable", "await lastValueFrom(observable)");
  if (util.types.isGeneratorObject(value)) throw refusal("a generator", "iterate it");
  const isStream = has(value, "on") && (has(value, "pipe") || has(value, "end"));
  const isWebStream = has(value, "getReader") || has(value, "getWriter");
  return isStream || isWebStream ? end(value as unknown as Duplex, lease).then(() => value) : value;
}

function refusal(what: string, remedy: string): TypeError {
  return new TypeError(
    `the function returned ${what}, whose work would run without the lock; ${remedy} inside the function`,
  );
}

/** A query builder runs again for each `then`, so the caller gets a promise in its place. */
async function settleAll<T extends unknown[]>(values: T): Promise<T> {
  const started = values.map((it) => (has(it, "then") ? Promise.resolve(it) : it));
  for (const result of await Promise.allSettled(started))
    if (result.status === "rejected") throw result.reason;
  return started.every((it, at) => Object.is(it, values[at])) ? values : (started as T);
}

async function exit(child: ChildProcess): Promise<void> {
  let failure: Error | undefined;
  if (child.exitCode === null && child.signalCode === null) {
    // Node discards unread output at the exit anyway, and a full pipe would keep the child from that.
    for (const output of [child.stdout, child.stderr])
      if (output?.readableFlowing === null) output.resume();
    await new Promise((resolve) => {
      // A child that has started may still run after an error, such as the abort of its signal.
      child.once("exit", resolve).on("error", (error) => {
        failure ??= error;
        if (child.pid === undefined) resolve(undefined);
      });
    });
  }
  if (child.exitCode === 0) return;
  const how = child.signalCode ?? `the exit code ${String(child.exitCode)}`;
  throw failure ?? new Error(`the child process '${child.spawnfile}' has ended with ${how}`);
}

async function end(value: Duplex, { session, terms }: Enclosing): Promise<void> {
  const fields = value as unknown as Fields;
  const isResponse = has(value, "writeHead");
  // The work on a response is complete at its `end`, and a slow reader must not keep the lock.
  // Under HTTP/2, only its stream shows that the client has left.
  if (isResponse && (value.writableEnded || (fields.stream as Fields | undefined)?.destroyed))
    return;
  if (value.errored) throw value.errored;
  if (value.destroyed && !value.writableEnded) return;
  const remedy = "await pipeline(source, destination)";
  if ([process.stdout, process.stderr].some((it) => it === (value as unknown)))
    throw refusal("a standard stream", remedy);
  const isWritten = (): boolean => value.writableEnded || value.listenerCount("unpipe") > 0;
  // If nothing reads a connection, its work is what is sent. Other streams stall unless they are read.
  const isConnection = value instanceof net.Socket || has(value, "sendTrailers");
  const isSent =
    isConnection &&
    isWritten() &&
    value.listenerCount("data") + value.listenerCount("readable") === 0;
  const isReadable = stream.isReadable(value) === true && !isSent;
  if (isReadable && (value.readableFlowing === null || fields.locked === false)) {
    // The caller never gets it, and so can neither close it nor catch its error.
    if (has(value, "destroy")) value.on("error", () => undefined).destroy();
    throw refusal("a stream that nothing reads", remedy);
  }
  // Anything else only has methods of the same names, like a pool of connections.
  if (!isReadable && fields.writableFinished === undefined && !has(value, "getWriter")) return;
  const cancelWarning = after(session.timeoutMillis, () => {
    if (!value.writable || isWritten()) return;
    session.host.warn(
      `'${terms.label}' stays held until the stream that its function returned is ended; ` +
        "do not return a stream that stays open, such as a logger",
    );
  });
  try {
    await stream.promises.finished(value, { cleanup: true, ...(isSent && { readable: false }) });
  } catch (error) {
    const { code } = (error ?? {}) as Fields;
    if (!isResponse || code !== "ERR_STREAM_PREMATURE_CLOSE") throw error; // Its client has left.
  } finally {
    cancelWarning();
  }
}
