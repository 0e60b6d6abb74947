// Turns a library's tryLock and unlock into a driver for exclusive locks (docs/driver-kit.md).
// Every function of the driver may be async. Any error except Unavailable means an unknown outcome.
'use strict';
const {createInterface} = require('node:readline');
const {setTimeout: sleep} = require('node:timers/promises');

const POLL_MILLIS_MIN = 20;
const POLL_MILLIS_MAX = 60;
const RENEWALS_PER_TTL = 3;
const WAITS_PER_TTL = 2; // A lease counts from the start of its try, so a longer wait would leave nothing to rely on.
const OPTIONS = ['wait', 'cancel', 'manyLocks'];
const TRUSTED_SHARE_OF_TTL = 0.95; // The server's clock may run faster than ours.

/**
 * @typedef {object} Client The settings for one instance of the library.
 * @property {string[]} endpoints One host:port for each server.
 * @property {string} host Of the first endpoint.
 * @property {number} port Of the first endpoint.
 * @property {number} ttlMillis
 * @property {number} timeoutMillis
 * @property {(close: () => unknown) => void} onClose The last function that is added runs first.
 */
/**
 * @typedef {object} Hold What a driver knows about the hold that one try may grant; all of it is optional.
 * @property {number | bigint | string} [token]
 * @property {number} ttlMillis
 * @property {() => unknown} [renew]
 * @property {() => number} [remainingMillis]
 * @property {() => void} lose
 * @property {number} waitMillis How long this try may wait. It is at most half the TTL, and 0 without the option wait.
 * @property {AbortSignal} signal With the option cancel, it may be aborted before or during this try, but never after it.
 */
/** @typedef {{wait?: boolean, cancel?: boolean, manyLocks?: boolean}} Options Further kinds of call. Only manyLocks is on by default. */
/** @typedef {{name: string, connect: Connect, features: string[]}} Driver */
/** @typedef {(() => unknown) | null | undefined | false} Unlock */
/** @typedef {(name: string, hold: Hold) => Unlock | Promise<Unlock>} TryLock */
/** @typedef {(client: Client) => TryLock | Promise<TryLock>} Connect */
/** @typedef {{client: Client, resources: (() => unknown)[], closed: boolean, tryLock?: Promise<TryLock>}} Instance */
/**
 * @typedef {{id: number, op: string, client: string, endpoints: string[], ttlMillis: number,
 *   requestTimeoutMillis: number, lock: string, mode: string, waitMillis: number, lease: number, call: number,
 *   cancelled?: boolean}} Request
 */

class Failure extends Error {
  /** @param {string} error @param {unknown} cause */
  constructor(error, cause, definite = false) {
    super(String(cause));
    this.response = {ok: false, error, definite, message: this.message};
  }
}

/** The call had no effect and never will. */
class Unavailable extends Failure {
  /** @param {unknown} cause */
  constructor(cause) {
    super('unavailable', cause, true);
  }
}

const write = process.stdout.write.bind(process.stdout);
/** @type {Map<string, Instance>} */
const instances = new Map();
/** @type {Map<number, Lease>} */
const leases = new Map();
/** @type {Map<number, AbortController>} */
const cancellations = new Map();
/** @type {Set<string>} */
const logged = new Set();

/** JSON.stringify cannot write a token above 2^53. @param {object} message */
function send(message) {
  const fields = Object.entries(message).map(([key, it]) => `"${key}":${typeof it === 'bigint' ? it : JSON.stringify(it)}`);
  write(`{${fields.join(',')}}\n`);
}

/** @param {number} id */
const respond = (id, fields = {}) => send({id, ok: true, ...fields});

/** @param {unknown} result */
const isRefusal = result => result === false || result === 0;

/** Once for each type, because faults cause thousands. @param {unknown} cause */
function log(cause) {
  const type = cause instanceof Error ? cause.name : typeof cause;
  if (!logged.has(type)) console.error(cause);
  logged.add(type);
}

/** One try, and the hold that it may grant. */
class Lease {
  sent = performance.now();
  lost = false;
  /** @type {() => unknown} */
  unlock = () => false;
  renewal = Promise.resolve();

  /** @param {number} id @param {Instance} instance @param {number} waitMillis @param {AbortSignal} signal */
  constructor(id, instance, waitMillis, signal) {
    this.id = id;
    this.instance = instance;
    /** @type {Hold} */
    this.hold = {ttlMillis: instance.client.ttlMillis, lose: () => this.lose(), waitMillis, signal};
  }

  get kept() {
    return leases.get(this.id) === this;
  }

  /** @param {() => unknown} unlock */
  grant(unlock) {
    if (typeof unlock !== 'function') throw new TypeError(`tryLock must return a function that unlocks, not ${unlock}`);
    const token = this.hold.token === undefined ? {} : {token: BigInt(this.hold.token)};
    respond(this.id, {result: 'granted', remainingMillis: this.validMillis(), renews: Boolean(this.hold.renew), ...token});
    cancellations.delete(this.id);
    this.unlock = unlock;
    leases.set(this.id, this);
    if (this.lost) this.reportLoss();
    if (this.hold.renew) this.keepRenewing(this.hold.renew);
  }

  lose() {
    if (!this.lost && this.kept) this.reportLoss();
    this.lost = true;
  }

  reportLoss() {
    send({event: 'lost', lease: this.id, reason: 'revoked'});
  }

  validMillis() {
    const counted = this.hold.ttlMillis * TRUSTED_SHARE_OF_TTL - (performance.now() - this.sent);
    return this.lost ? 0 : Math.max(0, Math.floor(this.hold.remainingMillis?.() ?? counted));
  }

  /** Also after the TTL has passed, because the service's decision is under test. @param {() => unknown} renew */
  async keepRenewing(renew) {
    const renewOnce = async () => {
      const now = performance.now();
      if (isRefusal(await renew())) this.lose();
      else this.sent = now;
    };
    for (;;) {
      await sleep(this.hold.ttlMillis / RENEWALS_PER_TTL);
      if (this.lost || !this.kept) return;
      this.renewal = renewOnce().catch(log);
      await this.renewal;
    }
  }

  async release() {
    leases.delete(this.id);
    await this.renewal;
    if (isRefusal(await this.unlock()) || this.lost) throw new Failure('lease-lost', 'the lock was no longer held');
  }
}

/** @param {Instance | undefined} instance */
function requireOpen(instance) {
  if (!instance || instance.closed) throw new Failure('closed', 'the client was closed');
  return instance;
}

/** @param {Request} request */
function open({client: name, endpoints, ttlMillis, requestTimeoutMillis: timeoutMillis}) {
  const [host, port] = endpoints[0].split(/:(?=\d+$)/);
  /** @type {Instance} */
  const instance = {
    client: {endpoints, host, port: Number(port), ttlMillis, timeoutMillis, onClose: it => void instance.resources.unshift(it)},
    resources: [],
    closed: false,
  };
  instances.set(name, instance);
}

/**
 * Passes the cancellation of an acquire on to one try. The listeners of tries that have ended must not see it.
 * @param {AbortSignal} signal @param {AbortController} own @param {() => Unlock | Promise<Unlock>} tryOnce
 */
async function whileLinked(signal, own, tryOnce) {
  const abort = () => own.abort();
  if (signal.aborted) abort();
  signal.addEventListener('abort', abort);
  try {
    return await tryOnce();
  } finally {
    signal.removeEventListener('abort', abort);
  }
}

/** @param {Request} request @param {Driver} driver @param {AbortSignal} signal */
async function acquire({id, client, lock, mode, waitMillis}, {connect, features}, signal) {
  if (mode !== 'exclusive') throw new Failure('unsupported', `the mode ${mode}`, true);
  const deadline = waitMillis < 0 ? Infinity : performance.now() + waitMillis;
  const instance = requireOpen(instances.get(client));
  instance.tryLock ??= Promise.resolve(instance.client).then(connect).catch(cause => {
    instance.tryLock = undefined;
    log(cause);
    throw new Unavailable(cause);
  });
  const tryLock = await instance.tryLock;
  for (;;) {
    const sliceMillis = features.includes('wait') ? instance.client.ttlMillis / WAITS_PER_TTL : 0;
    const leftMillis = Math.max(0, deadline - performance.now());
    const ownCancellation = new AbortController();
    const lease = new Lease(id, requireOpen(instance), Math.ceil(Math.min(sliceMillis, leftMillis)), ownCancellation.signal);
    /** @type {object} */
    let refusal = {result: 'busy'};
    try {
      const unlock = await whileLinked(signal, ownCancellation, () => tryLock(lock, lease.hold));
      requireOpen(instance);
      if (unlock && !signal.aborted) return lease.grant(unlock);
      if (unlock) await unlock();
    } catch (cause) {
      if (signal.aborted) log(cause);
      else if (cause instanceof Unavailable) refusal = cause.response;
      else throw cause;
    }
    if (signal.aborted) return respond(id, {result: 'cancelled'});
    if (performance.now() >= deadline) return respond(id, refusal);
    await sleep(POLL_MILLIS_MIN + Math.random() * (POLL_MILLIS_MAX - POLL_MILLIS_MIN));
  }
}

/** @param {string} name */
async function close(name) {
  const instance = requireOpen(instances.get(name));
  instances.delete(name);
  instance.closed = true;
  for (const lease of leases.values()) if (lease.instance === instance) leases.delete(lease.id);
  await Promise.allSettled([instance.tryLock]);
  for (const closeResource of instance.resources) await closeResource();
}

/** @param {Request} request @param {Driver} driver */
async function handle(request, driver) {
  const lease = leases.get(request.lease);
  switch (request.op) {
    case 'hello':
      return respond(request.id, {name: driver.name, features: driver.features});
    case 'open':
      open(request);
      return respond(request.id);
    case 'acquire': {
      const cancellation = new AbortController();
      if (request.cancelled) cancellation.abort();
      cancellations.set(request.id, cancellation);
      return acquire(request, driver, cancellation.signal).finally(() => cancellations.delete(request.id));
    }
    case 'cancel':
      if (!driver.features.includes('cancel')) throw new Failure('unsupported', request.op, true);
      cancellations.get(request.call)?.abort();
      return respond(request.id);
    case 'remaining':
      return respond(request.id, {remainingMillis: lease?.validMillis() ?? 0});
    case 'release':
      if (!lease) throw new Failure('lease-lost', 'there is no such lease');
      await lease.release();
      return respond(request.id);
    case 'close':
      await close(request.client);
      return respond(request.id);
    default:
      throw new Failure('unsupported', request.op, true);
  }
}

/**
 * Serves standard input, and exits at its end. What the library prints to process.stdout goes to standard error.
 * @param {string} name The driver's name in reports.
 * @param {Connect} connect Called at a client's first acquire, and at the next one if it fails.
 * @param {Options} [options]
 */
function serve(name, connect, options = {}) {
  const features = Object.entries(options).filter(([, isOn]) => isOn).map(([option]) => option);
  for (const option of features) {
    if (!OPTIONS.includes(option)) console.error(`serve ignores the option '${option}'; expected some of ${OPTIONS.join(', ')}`);
  }
  if (options.manyLocks === undefined) features.push('sharedThread');
  process.stdout.write = process.stderr.write.bind(process.stderr);
  const requests = createInterface({input: process.stdin}).on('close', () => process.exit());
  // A library's background renewal or cancel method may fail under a fault, which must not end the other clients.
  process.on('unhandledRejection', log);
  requests.once('line', () => process.on('uncaughtException', log)); // An error in the driver's own script still ends it.
  requests.on('line', line => {
    const request = JSON.parse(line);
    handle(request, {name, connect, features}).catch(cause => {
      if (!(cause instanceof Failure)) log(cause);
      respond(request.id, (cause instanceof Failure ? cause : new Failure('outcome-unknown', cause)).response);
    });
  });
}

module.exports = {serve, Unavailable};
