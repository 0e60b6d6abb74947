// The protocol of a host, which ../../../experiments/rig/host.py describes.
import { createInterface } from "node:readline";

/** Handles the words of a request, and returns the event that ends it. */
type Verb = (...words: string[]) => Promise<string>;

export function serve(verbs: Record<string, Verb>): void {
  async function handle([verb = "", ...words]: string[]): Promise<string> {
    try {
      if (!verbs[verb]) throw new Error(`there is no request ${verb}`);
      return await verbs[verb](...words);
    } catch (error) {
      return `error ${words.join(" ")} ${String(error)}`;
    }
  }
  const lines = createInterface({ input: process.stdin });
  lines.on("line", (line) => void handle(line.split(" ")).then(console.log));
  console.log("ready");
}
