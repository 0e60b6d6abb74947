import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { test, type TestContext } from "node:test";
import { Client } from "holdfast-client";
import { failure, FakePeer } from "./fake-peer.mts";
import { directory, file, identity } from "./files.mts";

function fromEnvironment(t: TestContext, variables: Record<string, string>): Client {
  const { env } = process;
  process.env = variables;
  try {
    const client = Client.fromEnvironment();
    t.after(() => client.close());
    return client;
  } finally {
    process.env = env;
  }
}

test("the variables name the endpoints, the token, the CA and a client certificate", async (t) => {
  const [server, user] = [identity("server", "IP:127.0.0.1"), identity("user", "DNS:user")];
  const peer = await FakePeer.start(t, {
    cert: server.cert,
    key: server.key,
    ca: user.cert,
    requestCert: true,
  });
  await fromEnvironment(t, {
    HOLDFAST_ENDPOINTS: ` ${peer.endpoint},`,
    HOLDFAST_BEARER_TOKEN: "second choice",
    HOLDFAST_BEARER_TOKEN_FILE: file("token", Buffer.from("\ufeffsecret\r\n", "utf16le")),
    HOLDFAST_TLS_CA: server.path,
    HOLDFAST_TLS_CERTIFICATE: user.path,
    HOLDFAST_TLS_KEY: user.path,
  }).withLock("a", () => undefined);
  assert.equal((await peer.received("hello")).token, "secret");
});

test(
  "a certificate of another host or CA is refused, even by a standby",
  { timeout: 30_000 },
  async (t) => {
    const [right, other] = [
      identity("right", "IP:127.0.0.1"),
      identity("other", "DNS:other.invalid"),
    ];
    for (const [{ cert, key }, message] of [
      [other, /altnames/],
      [right, /self.signed/],
    ] as const) {
      const peer = await FakePeer.start(t, { cert, key });
      const client = peer.client({ caFile: other.path, timeoutMillis: 1000 });
      await assert.rejects(
        client.once("a", { every: "1h", standBy: true }, () => 1),
        { code: "unavailable", message },
      );
      assert.deepEqual(peer.requests, []);
    }
  },
);

test(
  "a failed handshake names its likely cause, and warns once however often it is retried",
  { timeout: 60_000 },
  async (t) => {
    const [own, other] = [identity("own", "IP:127.0.0.1"), identity("foreign", "IP:127.0.0.1")];
    const secured = await FakePeer.start(t, { cert: own.cert, key: own.key });
    const mutual = await FakePeer.start(t, { cert: own.cert, key: own.key, requestCert: true });
    for (const [peer, options, message] of [
      [secured, { caFile: other.path }, /self.signed/],
      [mutual, { caFile: own.path }, /certificate required/],
      [secured, {}, /the peer may require TLS/],
      [await FakePeer.start(t), { caFile: own.path }, /the peer may not use TLS/],
    ] as const) {
      const warnings: string[] = [];
      const client = peer.client({
        ...options,
        timeoutMillis: 1000,
        onWarning: (it) => warnings.push(it),
      });
      await assert.rejects(client.acquire("a"), { code: "unavailable", message });
      await client.close();
      assert.equal(warnings.length, 1);
      assert.match(warnings.join(), message);
    }
  },
);

test("a refusal says if the client has no token", async (t) => {
  const peer = await FakePeer.start(t);
  peer.script = () => failure("unauthorized");
  await assert.rejects(peer.client().acquire("a"), {
    code: "unauthorized",
    message: /has no token/,
  });
  await assert.rejects(peer.client({ token: "wrong" }).acquire("a"), { message: /as scripted$/ });
});

test("settings that would weaken TLS, or cannot work, fail when the client is created", (t) => {
  const cases: [Record<string, string>, RegExp][] = [
    [{ HOLDFAST_ENDPOINTS: "" }, /HOLDFAST_ENDPOINTS is not set/],
    [{ HOLDFAST_ENDPOINTS: "http://localhost:7070" }, /must be host:port/],
    [{ HOLDFAST_TLS_CA: "" }, /HOLDFAST_TLS_CA is empty/],
    [{ HOLDFAST_TLS_CA: file("empty", "") }, /cannot use .*empty/],
    [{ HOLDFAST_TLS_CA: file("text", "no certificate") }, /cannot use .*text/],
    [{ HOLDFAST_BEARER_TOKEN_FILE: file("latin", Buffer.from("é", "latin1")) }, /latin.*utf-8/],
    [{ HOLDFAST_TLS_KEY: "key" }, /set together/],
    [{ HOLDFAST_TLS_CERTIFICATE: "certificate", HOLDFAST_TLS_KEY: "key" }, /needs a CA/],
    [{ HOLDFAST_BEARER_TOKEN_FILE: join(directory, "missing") }, /cannot use .*missing/],
  ];
  for (const [variables, message] of cases) {
    assert.throws(() => fromEnvironment(t, { HOLDFAST_ENDPOINTS: "localhost", ...variables }), {
      code: "invalid-request",
      message,
    });
  }
  assert.throws(() => new Client({ endpoints: ["localhost"], caFile: "" }), {
    code: "invalid-request",
  });
});

test("a refused token is reread from its file, and a missing file keeps the last one", async (t) => {
  const peer = await FakePeer.start(t);
  const tokenFile = file("rotated", "old");
  const lease = await peer.client({ tokenFile, ttlMillis: 6000 }).acquire("a");
  file("rotated", "new");
  peer.script = ({ op }) =>
    op === "release" && peer.all("hello").length === 1 ? failure("unauthorized") : undefined;
  await lease.release();
  rmSync(tokenFile);
  for (const socket of peer.sockets) socket.destroy();
  await peer.received("hello", 3);
  assert.deepEqual(
    peer.all("hello").map((it) => it.token),
    ["old", "new", "new"],
  );
});

test("a TLS connection keeps no idle process alive", { timeout: 30_000 }, async (t) => {
  const { path, cert, key } = identity("idle", "IP:127.0.0.1");
  const peer = await FakePeer.start(t, { cert, key });
  const code = `await client.withLock("a", () => console.log("ran"));`;
  assert.deepEqual(await peer.run(code, JSON.stringify({ caFile: path })), {
    status: 0,
    output: "ran\n",
  });
});

test("a relative token file is reread after a change of directory", async (t) => {
  const peer = await FakePeer.start(t);
  const before = process.cwd();
  file("relative", "old");
  process.chdir(directory);
  const client = peer.client({ tokenFile: "relative" });
  process.chdir(before);
  file("relative", "new");
  await client.acquire("a");
  assert.equal((await peer.received("hello")).token, "new");
});
