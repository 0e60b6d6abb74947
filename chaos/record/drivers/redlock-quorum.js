// npm's redlock over all servers. The lock is held if a majority says so.
const {serve} = require('holdfast-driver');
const {Redis} = require('ioredis');
const {default: Redlock, ResourceLockedError} = require('redlock');

serve('redlock', client => {
  const options = {commandTimeout: client.timeoutMillis, maxRetriesPerRequest: 0, retryStrategy: () => 200};
  const servers = client.endpoints.map(it => new Redis(`redis://${it}`, options).on('error', () => {}));
  client.onClose(() => servers.forEach(it => it.disconnect()));
  const redlock = new Redlock(servers, {retryCount: 0});
  return async (name, hold) => {
    try {
      const lock = await redlock.acquire([name], client.ttlMillis);
      hold.remainingMillis = () => lock.expiration - Date.now();
      return () => lock.release();
    } catch (/** @type {any} */ failure) {
      const votes = [...(await failure.attempts[0]).votesAgainst.values()];
      if (votes.filter(it => it instanceof ResourceLockedError).length > servers.length / 2) return null;
      throw failure;
    }
  };
});
