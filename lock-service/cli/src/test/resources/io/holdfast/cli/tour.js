// The tour of a client that was generated from /openapi.json: node tour.js CLIENT-FOLDER URL
'use strict';
const assert = require('node:assert/strict');
const { DefaultApi, Configuration, ResponseError } = require(process.argv[2] + '/index.js');

const api = new DefaultApi(new Configuration({ basePath: process.argv[3] }));

/** The status and body of an answer that is no success. */
async function refused(call) {
  try {
    await call;
  } catch (error) {
    if (error instanceof ResponseError) {
      return { status: error.response.status, body: await error.response.json() };
    }
    throw error;
  }
  throw new Error('it was not refused');
}

async function tour() {
  const lock = 'tour/größe 42';
  const opened = await api.openSession({ openSessionRequest: { ttlMillis: 30000, owner: 'tour' } });
  const other = await api.openSession({ openSessionRequest: { ttlMillis: 30000 } });
  assert.notEqual(opened.session, other.session);
  const session = opened.session;

  const ask = { session, requestId: 'first', owner: 'alice', holdMillis: 60000 };
  const granted = await api.acquire({ lock, acquireRequest: ask });
  assert.equal(granted.lock, lock);
  assert.ok(granted.token > 0);
  assert.equal(granted.repeated, undefined);
  assert.equal((await api.acquire({ lock, acquireRequest: ask })).repeated, true);

  const busy = await refused(
    api.acquire({ lock, acquireRequest: { session: other.session, waitMillis: 50 } }));
  assert.equal(busy.status, 409);
  assert.equal(busy.body.result, 'busy');
  assert.equal(busy.body.holders[0].owner, 'alice');

  assert.equal((await api.keepAlive({ session })).session, session);
  const token = granted.token;
  await api.publish({ lock, publishRequest: { session, token, value: 'host:1' } });
  const state = await api.getLock({ lock });
  assert.equal(state.value, 'host:1');
  assert.equal(state.holders[0].token, token);
  assert.equal((await api.check({ lock, checkRequest: { token } })).current, true);
  assert.equal((await api.listLocks({ prefix: 'tour/' })).locks.length, 1);
  assert.equal((await api.listSessions({})).sessions.length, 2);

  await api.release({ lock, releaseRequest: { session, token } });
  const late = await refused(api.release({ lock, releaseRequest: { session, token } }));
  assert.equal(late.status, 409);
  assert.equal(late.body.error, 'not-holder');
  assert.equal(late.body.definite, true);

  const all = await api.acquireAll({ acquireAllRequest: { session, locks: ['tour/a', 'tour/b'] } });
  assert.equal(all.grants.length, 2);
  const forced = await api.forceRelease({ lock: 'tour/a', forceReleaseRequest: {} });
  assert.equal(forced.released, 1);
  const resized = await api.resize({ lock: 'pools/tour', resizeRequest: { limit: 8 } });
  assert.equal(resized.limit, 8);

  await api.closeSession({ session });
  assert.equal((await refused(api.keepAlive({ session }))).status, 410);
  await api.forget({ lock });
  assert.equal((await api.getLock({ lock })).token, 0);
  assert.equal((await api.cluster()).peers.length, 1);
  await api.closeSession({ session: other.session });
  console.log('the tour is complete');
}

tour().catch((error) => {
  console.error(error);
  process.exitCode = 1;
});
