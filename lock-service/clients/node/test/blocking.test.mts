// Each program blocks its event loop, under a lock, until the test closes its input.
import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { suite, test } from "node:test";
import { buildSync } from "esbuild";
import { failure, FakePeer, type Program, runNode } from "./fake-peer.mts";
import { directory, file, identity } from "./files.mts";

const TTL = "ttlMillis: 6000, onWarning() {}";
/** The last of so many is sent more than a TTL after the blocking began. */
const KEEP_ALIVES = 4;
const KEPT = { status: 0, output: "blocks\ntrue\n" };

const work = (before = ""): string => `
  client.withLock("a", (lease) => {
    const fs = process.getBuiltinModule("node:fs");
    ${before};
    fs.writeSync(1, "blocks\\n");
    process.getBuiltinModule("node:child_process").execSync("cat", { stdio: "inherit" });
    fs.writeSync(1, lease.isValid() + "\\n");
  }).catch((error) => console.log(error.name, error.reason));`;

const blocked = (program: Program): Promise<unknown> => once(program.child.stdout, "data");

async function resumeAfter(peer: FakePeer, program: Program, keepAlives: number): Promise<unknown> {
  await Promise.race([
    peer.received("keepAlive", peer.all("keepAlive").length + keepAlives),
    program,
  ]);
  program.child.stdin.end();
  return program;
}

void suite("a blocked event loop", { concurrency: 5, timeout: 100_000 }, () => {
  test("keeps its lease through a failover by name, while the thread pool is full", async (t) => {
    const [first, second] = [await FakePeer.start(t), await FakePeer.start(t)];
    const peers = [{ clientAddress: second.endpoint.replace("127.0.0.1", "localhost") }];
    first.script = ({ op }) => (op === "cluster" ? { result: "cluster", peers } : undefined);
    const pipe = JSON.stringify(join(directory, "pipe"));
    const fill = `process.getBuiltinModule("node:child_process").execFileSync("mkfifo", [${pipe}]);
      for (let i = 0; i < 8; i++) fs.open(${pipe}, "r", () => {});
      setImmediate(() => fs.openSync(${pipe}, "r+"))`;
    const program = first.run(work(fill), `{ ${TTL} }`);
    await blocked(program);
    first.script = () => null;
    assert.deepEqual(await resumeAfter(second, program, KEEP_ALIVES + 1), KEPT);
  });

  test("keeps its lease over TLS, through the rotation of its token", async (t) => {
    const { path, cert, key } = identity("blocked", "IP:127.0.0.1");
    const peer = await FakePeer.start(t, { cert, key });
    const files = JSON.stringify({ caFile: path, tokenFile: file("token", "old") });
    const program = peer.run(work(), `{ ${TTL}, ...${files} }`);
    await blocked(program);
    await peer.received("keepAlive");
    file("token", "new");
    peer.script = ({ op }) =>
      op === "keepAlive" && peer.all("hello").at(-1)?.token === "old"
        ? failure("unauthorized")
        : undefined;
    assert.deepEqual(await resumeAfter(peer, program, KEEP_ALIVES), KEPT);
  });

  test("sees a forced release without a turn", async (t) => {
    const peer = await FakePeer.start(t);
    peer.script = ({ op }) =>
      op === "keepAlive" ? { lost: [{ lock: "a", token: 2 }] } : undefined;
    const program = peer.run(work(), `{ ${TTL} }`);
    await blocked(program);
    const output = "blocks\nfalse\nLeaseLostError revoked\n";
    assert.deepEqual(await resumeAfter(peer, program, 2), { status: 0, output });
  });

  test("counts no keep-alive that omits losses", async (t) => {
    const peer = await FakePeer.start(t);
    peer.script = ({ op }) => (op === "keepAlive" ? { lostOmitted: 1 } : undefined);
    const program = peer.run(work(), `{ ${TTL} }`);
    await blocked(program);
    const output = "blocks\nfalse\nLeaseLostError expired\n";
    assert.deepEqual(await resumeAfter(peer, program, KEEP_ALIVES), { status: 0, output });
  });

  test("counts no keep-alive before it has searched for omitted losses", async (t) => {
    const peer = await FakePeer.start(t);
    peer.script = ({ op }) =>
      op === "keepAlive" ? { lost: [{ lock: "other", token: 2 }], lostOmitted: 1 } : undefined;
    const code = `const { signal } = await client.acquire("other");
      ${work("await new Promise((resolve) => (signal.onabort = resolve))").replace("(lease)", "async (lease)")}`;
    const program = peer.run(code, `{ ${TTL} }`);
    await blocked(program);
    const output = "blocks\nfalse\nLeaseLostError expired\n";
    assert.deepEqual(await resumeAfter(peer, program, KEEP_ALIVES), { status: 0, output });
  });

  test("keeps its lease in a worker of the application, with a token that was set there", async (t) => {
    const peer = await FakePeer.start(t);
    const code = `const { Client } = require("holdfast-client");
      const client = new Client({ endpoints: ["${peer.endpoint}"], token: "old", ${TTL} });
      ${work(`client.setToken("new")`)}`;
    const program = runNode(t, [
      "--eval",
      `new worker_threads.Worker(${JSON.stringify(code)}, { eval: true })`,
    ]);
    await blocked(program);
    await peer.received("keepAlive");
    assert.equal(peer.all("hello").at(-1)?.token, "new");
    assert.deepEqual(await resumeAfter(peer, program, KEEP_ALIVES - 1), KEPT);
  });

  for (const [format, extension, load] of [
    ["esm", "mjs", `import { BusyError, Client } from "holdfast-client";`],
    ["cjs", "cjs", `const { BusyError, Client } = require("holdfast-client");`],
  ] as const) {
    test(`keeps its lease in a minified bundle of the format ${format}`, async (t) => {
      const peer = await FakePeer.start(t);
      const project = join(directory, format);
      mkdirSync(join(project, "node_modules"), { recursive: true });
      symlinkSync(join(import.meta.dirname, ".."), join(project, "node_modules/holdfast-client"));
      const contents = `${load} if (new BusyError("a").name !== "BusyError") process.exit(3);
        const client = new Client({ endpoints: ["${peer.endpoint}"], ${TTL} }); ${work()}`;
      const outfile = join(directory, `bundle.${extension}`);
      const stdin = { contents, resolveDir: project };
      buildSync({ stdin, outfile, format, bundle: true, minify: true, platform: "node" });
      const program = runNode(t, [outfile]);
      await Promise.race([blocked(program), program]);
      assert.deepEqual(await resumeAfter(peer, program, KEEP_ALIVES), KEPT);
    });
  }

  test("a platform that forbids workers needs the option", async (t) => {
    const peer = await FakePeer.start(t);
    const code = `console.log(await client.withLock("a", () => "ran").catch(String));`;
    const flags = ["--permission", "--allow-fs-read=*", "--no-warnings", "--allow-net"];
    assert.match(
      (await peer.run(code, "{}", flags)).output,
      /^RefusedError: .*renewInWorker: false/,
    );
    assert.equal((await peer.run(code, "{ renewInWorker: false }", flags)).output, "ran\n");
  });
});
