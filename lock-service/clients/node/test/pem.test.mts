import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import type { Client } from "holdfast-client";
import { FakePeer } from "./fake-peer.mts";
import { directory } from "./files.mts";

const generate = process.env.PEM_FILES ?? join(import.meta.dirname, "../../pem-files/generate");

test("the shared PEM files give the same connections as with OpenSSL", async (t) => {
  const cases = execFileSync(generate, [directory], { encoding: "utf8" }).trim().split("\n");
  const own = readFileSync(join(directory, "plain/own.pem"));
  const ca = readFileSync(join(directory, "plain/ca.pem"));
  const peer = await FakePeer.start(t, { cert: own, key: own, ca, requestCert: true });

  for (const [name = "", outcome, cause] of cases.map((line) => line.split("|"))) {
    await t.test(name, async () => {
      const [caFile, keyFile] = [join(directory, name, "ca.pem"), join(directory, name, "own.pem")];
      const warning = Promise.withResolvers<string>();
      const open = (): Client =>
        peer.client({ caFile, certificateFile: keyFile, keyFile, onWarning: warning.resolve });
      if (outcome === "unusable") {
        const message = cause === "is indented" ? /\.pem.*is indented/ : /cannot use .*\.pem/;
        assert.throws(open, { code: "invalid-request", message });
        return;
      }
      const client = open();
      // A failed handshake warns at once, whereas the call retries until its timeout.
      const result = await Promise.race([client.withLock("a", () => "accepted"), warning.promise]);
      await client.close();
      // In one case it is the peer that refuses the client's chain.
      const refusal = name === "commented-intermediate" ? /socket hang up/ : /certificate/;
      assert.match(result, outcome === "accepted" ? /^accepted$/ : refusal);
    });
  }
});
