import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { FakePeer } from "./fake-peer.mts";

const page = readFileSync(
  process.env.NODE_PAGE ?? join(import.meta.dirname, "../../../../docs/node.md"),
  "utf8",
);

for (const [who, isGranted, status, output] of [
  ["a standby", false, 0, /^$/],
  ["a running job", true, 1, /^report interrupted: .*\n$/],
] as const) {
  test(`SIGTERM ends ${who} of the job example with ${status}`, { timeout: 30_000 }, async (t) => {
    const peer = await FakePeer.start(t);
    peer.script = ({ op, at }) => {
      if (op !== "acquire") return undefined;
      return isGranted
        ? { result: "granted", token: 1, period: at, attempt: 1 }
        : { result: "queued" };
    };
    const example = page.split(/^```.*$/m).find((it) => it.includes("function writeReport")) ?? "";
    const code = `${example.replace(/^declare .*/m, "")}
      function writeReport(day, signal) {
        console.log("started");
        return new Promise((_, reject) => signal.addEventListener("abort", () => reject(signal.reason)));
      }`;
    const child = spawn(process.execPath, ["--input-type=module", "--eval", code], {
      cwd: import.meta.dirname,
      env: { HOLDFAST_ENDPOINTS: peer.endpoint },
      signal: t.signal,
    });
    let errors = "";
    child.stderr.on("data", (chunk: Buffer) => (errors += chunk.toString()));
    await (isGranted ? once(child.stdout, "data") : peer.received("acquire"));
    child.kill("SIGTERM");
    assert.deepEqual(await once(child, "close"), [status, null]);
    assert.match(errors, output);
  });
}
