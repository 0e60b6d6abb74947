import { Latch, waitFor } from "./latch.js";

/** The service forgets a response once the session has so many with higher request ids. */
const WINDOW = 1024;

/** Ids that are added in order, of which the lowest matters. */
class IdSet {
  readonly #ids = new Set<number>();
  /** The next id if the set is empty. */
  lowest = 1;

  add(id: number): void {
    this.#ids.add(id);
  }

  delete(id: number, last: number): void {
    this.#ids.delete(id);
    while (this.lowest <= last && !this.#ids.has(this.lowest)) this.lowest++;
  }
}

/** The request ids of one session; see "The window" in docs/writing-a-client.md. */
export class RequestIds {
  readonly #unanswered = new IdSet();
  readonly #open = new IdSet();
  readonly #waiting = new Set<Latch & { id?: number }>();
  #last = 0;

  /** No lower id will be resent or cancelled. */
  get acknowledged(): number {
    return this.#open.lowest;
  }

  /** Returns undefined while the window is full. */
  open(): number | undefined {
    return this.#hasRoom() ? this.#next() : undefined;
  }

  /** Waits for an id inside a full window, in order of arrival. Returns undefined at a stop. */
  async queue(...stops: Latch[]): Promise<number | undefined> {
    const turn: Latch & { id?: number } = new Latch();
    this.#waiting.add(turn);
    await waitFor(Infinity, turn, ...stops);
    this.#waiting.delete(turn);
    return turn.id;
  }

  /** Moves the window past an id, which stays open. */
  answered(id: number): void {
    this.#unanswered.delete(id, this.#last);
    for (const turn of this.#waiting) {
      if (!this.#hasRoom()) break;
      this.#waiting.delete(turn);
      turn.id = this.#next();
      turn.set();
    }
  }

  /** Lets the service forget the response. */
  close(id: number): void {
    this.answered(id);
    this.#open.delete(id, this.#last);
  }

  #hasRoom(): boolean {
    return this.#last + 1 - this.#unanswered.lowest < WINDOW;
  }

  #next(): number {
    this.#unanswered.add(++this.#last);
    this.#open.add(this.#last);
    return this.#last;
  }
}
