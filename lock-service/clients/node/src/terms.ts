import { isDate } from "node:util/types";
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
const WAIT_OPTIONS = ["waitMillis", "signal", "owner"];
const LOCK_OPTIONS = [...WAIT_OPTIONS, "mode", "limit", "permits"];
const JOB_OPTIONS = [
  ...[...WAIT_OPTIONS, "cron", "every", "period", "zone", "offset", "at"],
  ...["standBy", "maxAttempts", "retryDelayMillis", "lateAfterMillis"],
];

/** The checked arguments of one acquire. They stay the same in every retry and session. */
export interface Terms {
  readonly lock: string;
  readonly waitMillis: number;
  /** By `performance.now()`. */
  readonly waitEnd: number;
  readonly signal: AbortSignal | undefined;
  readonly fields: Request;
  readonly job?: { readonly standsBy: boolean; readonly lateAfterMillis: number | undefined };
}

function termsOf(lock: string, options: WaitOptions, fields: Request): Terms {
  const { signal, owner, waitMillis: wait = Infinity } = options;
  checkText("the lock's name", lock, NAME_BYTES_MAX);
  if (owner !== undefined) checkText("owner", owner, OWNER_BYTES_MAX);
  check(
    signal === undefined || typeof (signal as AbortSignal | null)?.throwIfAborted === "function",
    "signal",
    "an AbortSignal",
    signal,
  );
  const waitMillis = millis("waitMillis", wait, 0, Infinity);
  return {
    lock,
    waitMillis,
    waitEnd: performance.now() + waitMillis,
    signal,
    fields: { owner, ...fields },
  };
}

export function lockTerms(lock: string, options: LockOptions): Terms {
  checkOptions(options, LOCK_OPTIONS);
  const { mode = "exclusive", limit, permits } = options;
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
  return termsOf(lock, options, { mode, limit, permits });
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
  const terms = termsOf(lock, options, {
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
      : millis("lateAfterMillis", lateAfterMillis, 1, 365 * DAY_MILLIS);
  return { ...terms, job: { standsBy: options.standBy ?? false, lateAfterMillis: grace } };
}

function instant(name: string, date: Date | undefined): string | undefined {
  check(date === undefined || (isDate(date) && !isNaN(date.getTime())), name, "a valid Date", date);
  return date?.toISOString();
}

/** The request for a peer of this feature level, with the time that is left to wait. */
export function acquireRequest(terms: Terms, featureLevel: number): Request {
  const left = Math.max(1, Math.ceil(terms.waitEnd - performance.now()));
  // JSON turns Infinity into null, which would mean "do not wait".
  const waitMillis = terms.waitMillis === 0 ? 0 : left > DAY_MILLIS ? -1 : left;
  const request: Request = { op: "acquire", lock: terms.lock, waitMillis, ...terms.fields };
  if (terms.job && featureLevel >= 9) {
    request.confirmsStart = true;
    request.lateAfterMillis = terms.job.lateAfterMillis;
  }
  if (terms.job && featureLevel >= 10) request.confirmsEveryStart = true;
  return request;
}
