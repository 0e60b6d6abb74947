import { clearImmediate, clearTimeout, performance, setImmediate, setTimeout } from "./builtins.js";

/** A reading of both clocks, which all threads of a process share. */
export interface Reading {
  readonly monotonic: number;
  readonly wall: number;
}

export class Moment implements Reading {
  readonly monotonic: number;
  readonly wall: number;

  constructor(reading?: Reading) {
    this.monotonic = reading?.monotonic ?? performance.now();
    this.wall = reading?.wall ?? Date.now();
  }

  /** The monotonic clock stops in a suspend, so the wall clock counts too, but can only add time. */
  ageMillis(): number {
    return Math.max(performance.now() - this.monotonic, Date.now() - this.wall);
  }
}

/** Node fires a longer timer at once. */
const TIMER_MILLIS_MAX = 2 ** 31 - 1;

/**
 * Calls `action` after any time, and returns a function that cancels it. Keeps no process alive.
 *
 * After a blocked event loop, Node runs timers before it reads sockets. The action therefore waits
 * for `setImmediate`, or a request would time out although its response has arrived.
 */
export function after(millis: number, action: () => void): () => void {
  let timer: NodeJS.Timeout | undefined;
  let immediate: NodeJS.Immediate | undefined;
  const arm = (left: number): void => {
    const step = Math.min(Math.max(1, Math.ceil(left)), TIMER_MILLIS_MAX);
    timer = setTimeout(() => {
      if (left > step) arm(left - step);
      else immediate = setImmediate(action);
    }, step).unref();
  };
  if (millis !== Infinity) arm(millis);
  return () => {
    clearTimeout(timer);
    clearImmediate(immediate);
  };
}

/** Doubles `firstMillis` for each earlier failure, up to `mostMillis`, and takes off up to a half. */
export function backoff(firstMillis: number, failures: number, mostMillis: number): number {
  return Math.min(firstMillis * 2 ** failures, mostMillis) * (1 - Math.random() / 2);
}
