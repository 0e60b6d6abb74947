// An unsafe client for the scenario 'pause': its lease is valid until a timer says otherwise.
"use strict";
const { createInterface } = require("node:readline");

/** @type {{endpoints: string[], ttlMillis: number}} */
let settings;
let valid = false;

/** @param {any} request */
async function perform(request) {
  switch (request.op) {
    case "hello":
      return { name: "timer-flag", features: ["block"] };
    case "open":
      settings = request;
      return {};
    case "acquire": {
      const { endpoints, ttlMillis } = settings;
      valid = true;
      setTimeout(() => (valid = false), ttlMillis * 0.95);
      const response = await fetch(`http://${endpoints[0]}/v1/locks/${request.lock}/acquire`, {
        method: "POST",
        headers: { "content-type": "application/json" },
        body: JSON.stringify({ ttlMillis }),
      });
      return { ...Object(await response.json()), remainingMillis: 1 };
    }
    case "remaining":
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, request.blockMillis ?? 0);
      return { remainingMillis: valid ? 1 : 0 };
    default:
      return {};
  }
}

createInterface({ input: process.stdin })
  .on("close", () => process.exit())
  .on("line", async (line) => {
    const request = JSON.parse(line);
    console.log(JSON.stringify({ id: request.id, ok: true, ...(await perform(request)) }));
  });
