import { after } from "./time.js";

/** An event that happens once. Unlike a promise in `Promise.race`, it forgets a waiter that has left. */
export class Latch {
  #isSet = false;
  #listeners: Set<() => void> | undefined;

  isSet(): boolean {
    return this.#isSet;
  }

  set(): void {
    const listeners = this.#listeners;
    this.#isSet = true;
    this.#listeners = undefined;
    for (const listener of listeners ?? []) listener();
  }

  on(listener: () => void): void {
    if (this.#isSet) listener();
    else (this.#listeners ??= new Set()).add(listener);
  }

  off(listener: () => void): void {
    this.#listeners?.delete(listener);
  }
}

/** Resolves when the time has passed or one of the latches is set. */
export function waitFor(millis: number, ...latches: Latch[]): Promise<void> {
  if (latches.some((latch) => latch.isSet())) return Promise.resolve();
  return new Promise((resolve) => {
    const end = (): void => {
      cancel();
      for (const latch of latches) latch.off(end);
      resolve();
    };
    const cancel = after(millis, end);
    for (const latch of latches) latch.on(end);
  });
}

/** Is set when the time has passed or one of `latches` is set. It must be cancelled after its use. */
export class Deadline extends Latch {
  readonly cancel: () => void;

  constructor(millis: number, latches: Latch[]) {
    super();
    const set = this.set.bind(this);
    const cancelTimer = after(millis, set);
    for (const latch of latches) latch.on(set);
    this.cancel = () => {
      cancelTimer();
      for (const latch of latches) latch.off(set);
    };
  }
}

/** Runs `work` with a `Deadline`. */
export async function within<T>(
  millis: number,
  latches: Latch[],
  work: (stop: Latch) => Promise<T>,
): Promise<T> {
  const stop = new Deadline(millis, latches);
  try {
    return await work(stop);
  } finally {
    stop.cancel();
  }
}
