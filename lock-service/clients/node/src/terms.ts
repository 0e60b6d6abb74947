import { performance, util } from "./builtins.js";
import {
  check,
  checkCount,
  checkOptions,
  checkText,
  DAY_MILLIS,
  invalid,
  millis,
} from "./check.js";
import type { JobOptions, LockOptions, WaitOptions } from "./options.js";
import type { Request } from "./protocol.js";
import { OWNER_BYTES_MAX } from "./settings.js";

const NAME_BYTES_MAX = 512;
const SCHEDULE_BYTES_MAX = 1024;
const VALUE_BYTES_MAX = 65_536;
const YEAR_MILLIS = 365 * DAY_MILLIS;
const WAIT_OPTIONS = ["waitMillis", "signal", "owner", "maxHoldMillis"];
const LOCK_OPTIONS = [...WAIT_OPTIONS, "mode", "limit", "permits", "value"];
const JOB_OPTIONS = [
  ...[...WAIT_OPTIONS, "cron", "every", "period", "zone", "offset", "at"],
  ...["standBy", "maxAttempts", "retryDelayMillis", "lateAfterMillis"],
];

/** The checked arguments of one acquire. They stay the same in every retry and session. */
export interface Terms {
  readonly locks: readonly [string, ...string[]];
  /** The names, for a message. */
  readonly label: string;
  readonly waitMillis: number;
  /** By `performance.now()`. */
  readonly waitEnd: number;
  readonly signal: AbortSignal | undefined;
  readonly maxHoldMillis: number;
  readonly fields: Request;
  readonly value?: string | undefined;
  readonly job?: { readonly standsBy: boolean; readonly lateAfterMillis: number | undefined };
}

export function checkName(lock: unknown): asserts lock is string {
  checkText("the lock's name", lock, NAME_BYTES_MAX);
}

export function checkSignal(signal: unknown): void {
  check(
    signal === undefined || typeof (signal as AbortSignal | null)?.throwIfAborted === "function",
    "signal",
    "an AbortSignal",
    signal,
  );
}

function termsOf(locks: Terms["locks"], options: WaitOptions, fields: Request): Terms {
  const { signal, owner, waitMillis: wait = Infinity, maxHoldMillis: hold = Infinity } = options;
  locks.forEach(checkName);
  if (owner !== undefined) checkText("owner", owner, OWNER_BYTES_MAX);
  checkSignal(signal);
  const waitMillis = millis("waitMillis", wait, 0, Infinity);
  const holdMillis = hold === Infinity ? undefined : millis("maxHoldMillis", hold, 1, YEAR_MILLIS);
  return {
    locks,
    label: locks.join("', '"),
    waitMillis,
    waitEnd: performance.now() + waitMillis,
    signal,
    maxHoldMillis: holdMillis ?? Infinity,
    fields: { owner, holdMillis, ...fields },
  };
}

export function multiTerms(names: readonly string[], options: WaitOptions): Terms {
  checkOptions(options, WAIT_OPTIONS);
  check(names.length > 0, "the locks", "a list of one or more names", names);
  const locks = [...new Set(names)] as [string, ...string[]];
  return termsOf(locks, options, { op: "acquireAll", locks });
}

export function lockTerms(lock: string, options: LockOptions): Terms {
  checkOptions(options, LOCK_OPTIONS);
  const { mode = "exclusive", limit, permits, value } = options;
  check(
    ["exclusive", "shared", "semaphore"].includes(mode),
    "mode",
    "exclusive, shared or semaphore",
    mode,
  );
  if (mode === "semaphore") {
    checkCount("limit", limit);
    checkCount("permits", permits ?? 1, limit);
  } else if (limit !== undefined || permits !== undefined) {
    throw invalid("limit and permits need the mode 'semaphore'");
  }
  const terms = termsOf([lock], options, { op: "acquire", lock, mode, limit, permits });
  if (value === undefined) return terms;
  checkText("value", value, VALUE_BYTES_MAX);
  if (mode !== "exclusive") throw invalid("value needs the mode 'exclusive'");
  return { ...terms, value };
}

export function jobTerms(lock: string, options: JobOptions): Terms {
  checkOptions(options, JOB_OPTIONS);
  const { cron, every, period, zone, offset, maxAttempts, retryDelayMillis, lateAfterMillis } =
    options;
  if ([cron, every, period].filter((it) => it !== undefined).length !== 1) {
    throw invalid("name the period with exactly one of cron, every and period");
  }
  for (const [name, text] of Object.entries({ cron, every, zone, offset })) {
    if (text !== undefined) checkText(name, text, SCHEDULE_BYTES_MAX);
  }
  if (cron?.trim().split(/\s+/).length === 6) {
    throw invalid(
      `cron '${cron}' has six fields, but a crontab has five: remove the first, which node-cron ` +
        "reads as seconds, or use every for a period of less than a minute",
    );
  }
  if (maxAttempts !== undefined) checkCount("maxAttempts", maxAttempts);
  const terms = termsOf([lock], options, {
    op: "acquire",
    lock,
    cron,
    every,
    zone,
    offset,
    maxAttempts,
    period: instant("period", period),
    at: instant("at", options.at ?? (period === undefined ? new Date() : undefined)),
    retryDelayMillis: millis("retryDelayMillis", retryDelayMillis ?? 0, 0, DAY_MILLIS) || undefined,
  });
  const grace =
    lateAfterMillis === undefined
      ? undefined
      : millis("lateAfterMillis", lateAfterMillis, 1, YEAR_MILLIS);
  return { ...terms, job: { standsBy: options.standBy ?? false, lateAfterMillis: grace } };
}

function instant(name: string, date: Date | undefined): string | undefined {
  check(
    date === undefined || (util.types.isDate(date) && !isNaN(date.getTime())),
    name,
    "a valid Date",
    date,
  );
  return date?.toISOString();
}

/** The request, with the time that is left to wait. */
export function acquireRequest(terms: Terms): Request {
  const left = Math.max(1, Math.ceil(terms.waitEnd - performance.now()));
  // JSON turns Infinity into null, which would mean "do not wait".
  const waitMillis = terms.waitMillis === 0 ? 0 : left > DAY_MILLIS ? -1 : left;
  const request: Request = { waitMillis, ...terms.fields };
  if (terms.job) {
    request.confirmsStart = request.confirmsEveryStart = true;
    request.lateAfterMillis = terms.job.lateAfterMillis;
  }
  return request;
}
