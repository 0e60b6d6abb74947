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

/** Runs `work` with a latch that is set when the time has passed or one of `latches` is set. */
export async function within<T>(
  millis: number,
  latches: Latch[],
  work: (stop: Latch) => Promise<T>,
): Promise<T> {
  const stop = new Latch();
  const set = (): void => {
    stop.set();
  };
  const cancel = after(millis, set);
  for (const latch of latches) latch.on(set);
  try {
    return await work(stop);
  } finally {
    cancel();
    for (const latch of latches) latch.off(set);
  }
}
