// These tests need a real peer, such as that of `holdfast dev`, in HOLDFAST_ENDPOINTS.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { after, test } from "node:test";
import { BusyError, Client, DeadlockError, RefusedError } from "holdfast-client";

const warnings: string[] = [];
const client = Client.fromEnvironment({
  timeoutMillis: 60_000,
  onWarning: (it) => warnings.push(it),
});
after(() => client.close());

const isFree = async (name: string): Promise<boolean> =>
  (await client.tryWithLock(name, () => undefined)).acquired;

test("callers of one client exclude each other, and get growing tokens", async () => {
  const name = randomUUID();
  const seen: number[] = [];
  const work = (): Promise<void> =>
    client.withLock(name, async ({ token }) => {
      seen.push(token);
      await new Promise(setImmediate);
      assert.equal(seen.at(-1), token);
    });
  await Promise.all(Array.from({ length: 50 }, work));
  assert.deepEqual(
    seen,
    [...new Set(seen)].sort((a, b) => a - b),
  );
});

test("an abort after the grant releases nothing", async () => {
  const [name, call] = [randomUUID(), new AbortController()];
  const value = await client.withLock(name, { signal: call.signal }, async (lease) => {
    call.abort();
    assert.equal(await isFree(name), false);
    return lease.isValid() && !lease.signal.aborted;
  });
  assert.ok(value && (await isFree(name)));
});

test("the error of the work is thrown after the release, and is never taken for a skip", async () => {
  const name = randomUUID();
  await assert.rejects(
    client.tryWithLock(name, () => client.acquire(name, { waitMillis: 20 })),
    BusyError,
  );
  assert.ok(await isFree(name));
});

test("disposal releases once, and reports no loss", async () => {
  const name = randomUUID();
  const lease = await client.acquire(name);
  await lease[Symbol.asyncDispose]();
  await lease.release();
  assert.ok(!lease.isValid() && !lease.signal.aborted && (await isFree(name)));
});

test("a job records a failure if it throws, no attempt if it gives back, and one success", async () => {
  const name = randomUUID();
  const job = { cron: "0 3 * * *", zone: "Europe/Berlin", at: new Date("2024-06-02T01:00:01Z") };
  const period = new Date("2024-06-02T01:00:00Z");
  await assert.rejects(
    client.once(name, job, () => Promise.reject(new Error("failed"))),
    /failed/,
  );
  await client.once(name, job, (lease) => lease.giveBack());
  assert.deepEqual(await client.once(name, job, () => 7), {
    status: "granted",
    period,
    attempt: 2,
    value: 7,
  });
  const skipped = await client.once(name, { period }, () => assert.fail());
  assert.ok(skipped.status === "done" && skipped.run?.outcome === "succeeded");
});

test("the options of a job reach the service, and a start far from its firing is logged", async () => {
  const name = randomUUID();
  const job = {
    cron: "0 * * * *",
    at: new Date("2024-06-02T01:30:00Z"),
    maxAttempts: 1,
    lateAfterMillis: 1000,
  };
  await assert.rejects(client.once(name, job, () => assert.fail()));
  assert.equal((await client.once(name, job, () => 1)).status, "done");
  assert.match(warnings.join(), /far from its firing/);

  const delayed = {
    every: "1d",
    zone: "UTC",
    offset: "3h",
    at: job.at,
    retryDelayMillis: 60_000,
    waitMillis: 0,
  };
  await assert.rejects(
    client.once(`${name}/delayed`, delayed, () => assert.fail()),
    assert.AssertionError,
  );
  assert.equal((await client.once(`${name}/delayed`, delayed, () => 1)).status, "running");
  await assert.rejects(
    client.once(name, { cron: "61 * * * *" }, () => 1),
    RefusedError,
  );
});

test("transfers in opposite directions end, with a growing token for each account", async () => {
  const [a, b] = [randomUUID(), randomUUID()];
  await client.withLock(a, () => undefined);
  const fences = new Map<string, number>();
  const transfer = (accounts: string[]): Promise<void> =>
    client.withLock(accounts, async (lease) => {
      await new Promise(setImmediate);
      for (const account of new Set(accounts)) {
        assert.ok(lease.tokenOf(account) > (fences.get(account) ?? 0));
        fences.set(account, lease.tokenOf(account));
      }
      assert.throws(() => lease.tokenOf("other"), /not among/);
    });
  await Promise.all(
    Array.from({ length: 20 }, () =>
      [
        [a, b],
        [b, a],
        [a, a],
      ].map(transfer),
    ).flat(),
  );
  await client.withLock(b, async () => {
    assert.deepEqual(await client.tryWithLock([a, b], () => assert.fail()), { acquired: false });
    assert.ok(await isFree(a));
  });
});

test("a read shows the leader and its value until it resigns", async () => {
  const name = randomUUID();
  const free = { holders: [], waiting: 0, value: undefined };
  assert.deepEqual(await client.read(name), free);
  await client.withLock(name, { value: "høst:8080", owner: "me" }, async ({ token }) => {
    const { holders, value } = await client.read(name);
    assert.deepEqual(
      [holders.map((it) => [it.token, it.owner]), value],
      [[[token, "me"]], "høst:8080"],
    );
  });
  assert.deepEqual(await client.read(name), free);
});

test("work that hangs loses all its locks at the maximum hold time", async () => {
  const names = [randomUUID(), randomUUID()];
  const lease = await client.acquire(names, { maxHoldMillis: 1000 });
  await Promise.all([once(lease.signal, "abort"), client.withLock(names, () => undefined)]);
  await assert.rejects(lease.release(), { reason: "hold-expired" });
});

test("a call that waits for its caller fails with the cause, and leaves the queue", async (t) => {
  const hasty = Client.fromEnvironment({ timeoutMillis: 3000 });
  t.after(() => hasty.close());
  const [a, b, permits] = [randomUUID(), randomUUID(), randomUUID()];
  const semaphore = { mode: "semaphore", limit: 2 } as const;
  await hasty.withLock([a, b], () =>
    client.withLock(permits, semaphore, async () => {
      const other = await client.acquire(permits, semaphore);
      const [forOther, bounded] = [
        hasty.acquire(permits, semaphore),
        hasty.acquire(b, { waitMillis: 4000 }),
      ];
      await Promise.all([
        assert.rejects(
          hasty.acquire(a),
          (it) => it instanceof DeadlockError && it.message.includes(a),
        ),
        assert.rejects(hasty.acquire(permits, { ...semaphore, permits: 2 }), DeadlockError),
        assert.rejects(bounded, BusyError),
      ]);
      await other.release();
      await (await forOther).release();
    }),
  );
  await client.withLock([a, b], () => undefined);
});

test("a call that its caller does not await gets the lock afterwards", async () => {
  const name = randomUUID();
  const { later } = await client.withLock(name, async () => {
    const later = client.withLock(name, () => "ran");
    while ((await client.read(name)).waiting === 0);
    return { later };
  });
  assert.equal(await later, "ran");
});
