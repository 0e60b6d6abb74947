import type { Message } from "./protocol.js";

const FRAME_BYTES_MAX = 1 << 20;

/** One frame for each JSON text. */
export function encode(texts: readonly string[]): Buffer {
  const frames = Buffer.allocUnsafe(
    texts.reduce((sum, text) => sum + 4 + Buffer.byteLength(text), 0),
  );
  let at = 0;
  for (const text of texts) {
    const size = frames.write(text, at + 4);
    at = frames.writeUInt32BE(size, at) + size;
  }
  return frames;
}

/** Splits the bytes of a connection into messages. */
export class Decoder {
  #rest: Buffer = Buffer.alloc(0);

  /** Throws if a frame is malformed. */
  *messages(chunk: Buffer): Generator<Message> {
    this.#rest = this.#rest.length > 0 ? Buffer.concat([this.#rest, chunk]) : chunk;
    while (this.#rest.length >= 4) {
      const size = this.#rest.readUInt32BE();
      if (size < 1 || size > FRAME_BYTES_MAX) throw new Error(`received a frame of ${size} bytes`);
      if (this.#rest.length < 4 + size) return;
      const parsed = JSON.parse(this.#rest.toString("utf8", 4, 4 + size)) as Message | Message[];
      this.#rest = this.#rest.subarray(4 + size);
      yield* Array.isArray(parsed) ? parsed : [parsed];
    }
  }
}
