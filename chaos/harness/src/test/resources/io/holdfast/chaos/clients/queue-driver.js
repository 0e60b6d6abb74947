// For FurtherCallsIT: a lock library over a QueueServer, with the bug that its argument names.
const {randomUUID} = require('node:crypto');
const {connect} = require('node:net');
const {createInterface} = require('node:readline');
const {setTimeout: sleep} = require('node:timers/promises');
const {serve} = require('holdfast-driver');

const bug = process.argv[2];

serve('queue', client => {
  let holds = 0;
  return async (name, hold) => {
    const entry = randomUUID();
    const deadline = performance.now() + hold.waitMillis;
    const server = connect(client.port, client.host);
    const lines = createInterface({input: server}).on('error', () => {});
    server.on('close', () => lines.close());
    const responses = lines[Symbol.asyncIterator]();
    /** @param {string} command */
    const call = async command => {
      server.write(`${command} ${name} ${entry} ${client.ttlMillis}\n`);
      const {value, done} = await responses.next();
      if (command === 'leave' || command === 'persist') server.destroy();
      if (done) throw new Error('the connection was closed');
      return value;
    };
    const first = await call('join');
    for (let ahead = first; ahead !== 'none' && !(bug === 'wait' && ahead !== first); ahead = await call('look')) {
      if (performance.now() >= deadline || hold.signal.aborted) return call('leave').then(() => null);
      await sleep(50);
    }
    if (bug === 'cancel' && hold.signal.aborted) {
      await call('persist');
      throw hold.signal.reason;
    }
    const number = ++holds;
    return () => {
      holds--;
      return call(bug === 'manyLocks' && number === 60 ? 'persist' : 'leave');
    };
  };
}, bug === 'none' ? {wait: true, cancel: true, manyLocks: true} : {[bug]: true});
