// The recipe of the manual, for ../../../experiments/updates/table.py.
import express from "express";
import { BusyError, Client, UnavailableError } from "holdfast-client";
import pg from "pg";

const client = Client.fromEnvironment();
const pool = new pg.Pool();
pool.on("error", console.warn); // Otherwise a broken idle connection ends the process.

async function addOne(id: string, token: number): Promise<void> {
  const db = await pool.connect();
  try {
    await db.query("begin");
    await db.query("update accounts set fence = $1 where id = $2 and fence < $1", [token, id]);
    const read = "select balance from accounts where id = $1";
    const [account] = (await db.query<{ balance: string }>(read, [id])).rows;
    if (!account) throw new Error("no such account");
    const write = "update accounts set balance = $1, fence = $2 where id = $3 and fence <= $2";
    const { rowCount } = await db.query(write, [BigInt(account.balance) + 1n, token, id]);
    if (rowCount === 0) throw new Error("a later holder has written");
    await db.query("commit");
    db.release();
  } catch (error) {
    db.release(true); // Closing the connection rolls back.
    throw error;
  }
}

const deposit: express.RequestHandler<{ id: string }> = async ({ params: { id } }, response) => {
  const gone = new AbortController();
  response.on("close", () => {
    gone.abort();
  });
  const options = { waitMillis: 10_000, signal: gone.signal };
  try {
    await client.withLock(`accounts/${id}`, options, (lease) => addOne(id, lease.token));
    response.sendStatus(200);
  } catch (error) {
    if (error instanceof UnavailableError) console.warn(error.message);
    if (error instanceof BusyError || error instanceof UnavailableError) response.sendStatus(503);
    else if (error !== gone.signal.reason) throw error;
  }
};

const app = express().post("/accounts/:id/deposits", deposit);
app.post("/accounts/:id/locked", deposit);
app.post("/accounts/:id/unlocked", async (request, response) => {
  await addOne(request.params.id, 0);
  response.sendStatus(200);
});
app.listen(Number(process.argv[4]), "127.0.0.1");
