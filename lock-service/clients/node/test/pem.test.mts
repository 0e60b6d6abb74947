import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { FakePeer } from "./fake-peer.mts";
import { directory } from "./files.mts";

const generate = process.env.PEM_FILES ?? join(import.meta.dirname, "../../pem-files/generate");

test("the shared PEM files give the same connections as with OpenSSL", async (t) => {
  const cases = execFileSync(generate, [directory], { encoding: "utf8" }).trim().split("\n");
  const own = readFileSync(join(directory, "plain/own.pem"));
  const ca = readFileSync(join(directory, "plain/ca.pem"));
  const peer = await FakePeer.start(t, { cert: own, key: own, ca, requestCert: true });

  /** A failed handshake warns at once, whereas the call would retry until its timeout. */
  async function connects(name: string): Promise<boolean> {
    const [caFile, keyFile] = [join(directory, name, "ca.pem"), join(directory, name, "own.pem")];
    try {
      const client = peer.client({
        caFile,
        certificateFile: keyFile,
        keyFile,
        onWarning: () => void client.close(),
      });
      return await client.withLock("a", () => true);
    } catch {
      return false;
    }
  }

  for (const [name = "", outcome] of cases.map((line) => line.split("|"))) {
    assert.equal(await connects(name), outcome === "accepted", name);
  }
});
