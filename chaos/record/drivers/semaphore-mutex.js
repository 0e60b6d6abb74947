// The Mutex of redis-semaphore. It renews by itself, so a hold counts from the start of the last successful renewal.
const {serve} = require('holdfast-driver');
const {Redis} = require('ioredis');
const {Mutex} = require('redis-semaphore');

serve('redis-semaphore', client => {
  const server = new Redis(client.port, client.host, {retryStrategy: () => 200}).on('error', () => {});
  client.onClose(() => server.disconnect());
  return async (name, hold) => {
    const options = {lockTimeout: client.ttlMillis, acquireAttemptsLimit: 1, retryInterval: 0, onLockLost: hold.lose};
    const mutex = new Mutex(server, name, options);
    const refresh = mutex._refresh.bind(mutex);
    let sent = performance.now();
    mutex._refresh = async () => {
      const now = performance.now();
      const renewed = await refresh();
      if (renewed) sent = now;
      return renewed;
    };
    hold.remainingMillis = () => sent + client.ttlMillis * 0.95 - performance.now();
    return await mutex.tryAcquire() ? () => mutex.release() : null;
  };
});
