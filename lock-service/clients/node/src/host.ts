import { asyncHooks, clearInterval, setInterval, util } from "./builtins.js";

/**
 * The client's relation to its process. No socket or timer of the client keeps the process alive,
 * except one timer here, which exists while a call, a lease or a release is open.
 */
export class Host {
  readonly #onWarning: (message: string) => unknown;
  /** That of the client's creator. */
  readonly #context = new asyncHooks.AsyncResource("holdfast");
  #open = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(onWarning: (message: string) => unknown) {
    this.#onWarning = onWarning;
  }

  get isIdle(): boolean {
    return this.#open === 0;
  }

  /** Starts what outlives a call, so that it neither keeps nor shows the caller's `AsyncLocalStorage`. */
  detached<T>(start: () => T): T {
    return this.#context.runInAsyncScope(start);
  }

  retain(): void {
    if (this.#open++ === 0)
      this.#timer = this.detached(() => setInterval(() => undefined, 3_600_000));
  }

  release(): void {
    if (--this.#open === 0) clearInterval(this.#timer);
  }

  async during<T>(work: () => Promise<T>): Promise<T> {
    this.retain();
    try {
      return await work();
    } finally {
      this.release();
    }
  }

  warn(message: string): void {
    this.detached(() => Promise.resolve(message).then(this.#onWarning)).catch(() => undefined); // A logger that fails leaves no place to report it.
  }

  /** Runs a task or a callback of the application, whose failure must not end the process. */
  background(task: () => unknown): void {
    this.detached(() => Promise.resolve().then(task))
      .catch((error: unknown) => {
        this.warn(`a callback or background task failed: ${util.inspect(error)}`);
      })
      .catch(() => undefined); // Even describing what the application has thrown can fail.
  }
}
