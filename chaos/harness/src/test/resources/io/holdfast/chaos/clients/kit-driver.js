// For DriverKitTest: locks in memory, whose names select their behaviour.
const {once} = require('node:events');
const {serve, Unavailable} = require('holdfast-driver');

const held = new Set();
const refused = new Set();

serve('memory', client => {
  console.log("a library's banner");
  if (client.host === 'flaky' && !refused.has(client)) {
    refused.add(client);
    throw new Error(`port ${client.port}`);
  }
  client.onClose(() => held.clear());
  return async (name, hold) => {
    if (name.startsWith('broken')) throw new Error(name);
    if (name === 'down') throw new Unavailable(name);
    if (name === 'x') {
      let isOver = false;
      hold.signal.addEventListener('abort', () => isOver && console.error('a try was cancelled after its end'));
      setImmediate(() => isOver = true);
    }
    if (name === 'blocks') {
      hold.signal.addEventListener('abort', () => Promise.reject(new RangeError('the cancel method failed')));
    }
    if (name === 'blocks' && !hold.signal.aborted) await once(hold.signal, 'abort');
    if (name === 'blocks') throw hold.signal.reason;
    if (held.has(name)) return null;
    held.add(name);
    hold.token = 2n ** 63n - 1n;
    if (name.startsWith('waits')) hold.token = hold.waitMillis;
    if (name === 'lost') hold.lose();
    if (name === 'counted') hold.remainingMillis = () => 42;
    if (['brief', 'renewed', 'revoked'].includes(name)) hold.ttlMillis = 150;
    if (['renewed', 'revoked'].includes(name)) hold.renew = async () => name === 'renewed';
    return async () => held.delete(name) && name !== 'stolen';
  };
}, {'opt-in': {wait: true, cancel: true, manyLocks: true}, 'opt-out': {manyLocks: false}}[process.argv[2]]);
