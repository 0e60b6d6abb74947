// PostgreSQL's session-level advisory locks, with one connection for each try.
const {serve, Unavailable} = require('holdfast-driver');
const {Client} = require('pg');

serve('advisory-locks', ({host, port, timeoutMillis, onClose}) => {
  const open = new Set();
  onClose(() => open.forEach(it => it.end()));
  return async (name, hold) => {
    const db = new Client({host, port, user: 'postgres', connectionTimeoutMillis: timeoutMillis, query_timeout: timeoutMillis});
    open.add(db.on('error', hold.lose).on('end', () => open.delete(db)));
    await db.connect().catch((/** @type {Error} */ cause) => Promise.reject(new Unavailable(cause)));
    /** @param {string} call */
    const ask = async call => (await db.query(`select ${call}(hashtext($1)) as done`, [name])).rows[0].done;
    let granted = false;
    try {
      granted = await ask('pg_try_advisory_lock');
    } finally {
      if (!granted) db.end();
    }
    return granted && (() => ask('pg_advisory_unlock').finally(() => db.end()));
  };
});
