import { inspect } from "node:util";

/**
 * The client's relation to its process. No socket or timer of the client keeps the process alive,
 * except one timer here, which exists while a call, a lease or a release is open.
 */
export class Host {
  readonly #onWarning: (message: string) => unknown;
  #open = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(onWarning: (message: string) => unknown) {
    this.#onWarning = onWarning;
  }

  get isIdle(): boolean {
    return this.#open === 0;
  }

  retain(): void {
    if (this.#open++ === 0) this.#timer = setInterval(() => undefined, 3_600_000);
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
    Promise.resolve(`holdfast: ${message}`)
      .then(this.#onWarning)
      .catch(() => undefined); // A logger that fails leaves no place to report it.
  }

  /** Runs a task or a callback of the application, whose failure must not end the process. */
  background(task: () => unknown): void {
    Promise.resolve()
      .then(task)
      .catch((error: unknown) => {
        this.warn(`a callback or background task failed: ${inspect(error)}`);
      })
      .catch(() => undefined); // Even describing what the application has thrown can fail.
  }
}
