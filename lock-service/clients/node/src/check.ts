import { util } from "./builtins.js";
import { RefusedError } from "./errors.js";

export const DAY_MILLIS = 86_400_000;

export function invalid(message: string): RefusedError {
  return new RefusedError("invalid-request", message);
}

export function check(holds: boolean, name: string, rule: string, value: unknown): void {
  if (!holds) throw invalid(`${name} must be ${rule}; it is ${util.inspect(value)}`);
}

/** JavaScript has no compiler that finds a mistyped option, and `wait` for `waitMillis` would wait forever. */
export function checkOptions(options: unknown, known: readonly string[]): void {
  check(typeof options === "object" && options !== null, "the options", "an object", options);
  for (const name of Object.keys(options as object)) {
    if (!known.includes(name)) throw invalid(`unknown option '${name}'; use ${known.join(", ")}`);
  }
}

/** The message omits the text, which may be a secret. */
export function checkText(name: string, text: unknown, bytesMax: number): void {
  if (
    typeof text !== "string" ||
    !text ||
    !text.isWellFormed() ||
    Buffer.byteLength(text) > bytesMax
  ) {
    throw invalid(`${name} must be a string of 1 to ${bytesMax} bytes of UTF-8`);
  }
}

export function checkCount(name: string, count: number | undefined, most = 2 ** 31 - 1): void {
  const holds = count !== undefined && Number.isInteger(count) && count >= 1 && count <= most;
  check(holds, name, `an integer from 1 to ${most}`, count);
}

/** Rounds up, because the service refuses fractions and takes 0 to mean none. */
export function millis(name: string, value: number, least: number, most: number): number {
  const holds = typeof value === "number" && value >= least && value <= most;
  check(holds, name, `a number from ${least} to ${most}`, value);
  return Math.ceil(value);
}
