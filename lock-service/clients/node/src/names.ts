// Host names. A lookup cannot be cancelled, and waits behind the application's work in libuv's
// thread pool. So all clients of a thread share their lookups, and do not depend on them for a name
// that has had addresses before.
import type { LookupAddress } from "node:dns";
import { dns, net, performance } from "./builtins.js";
import type { Host } from "./host.js";
import { Latch, waitFor } from "./latch.js";

const NAMES_MAX = 256;
/** How long a lookup may take before the previous addresses are used. */
const SLOW_MILLIS = 100;

export type Known = ReadonlyMap<string, readonly LookupAddress[]>;

class Lookup extends Latch {
  readonly askedAt = performance.now();
  isRunning = false;
  /** Of the client that has asked last. */
  host: Host;
  failure = new Error("the name was not looked up, because other lookups are pending");

  constructor(host: Host) {
    super();
    this.host = host;
  }
}

/** The last addresses of each name; the name that was resolved longest ago is first. */
const known = new Map<string, readonly LookupAddress[]>();
/** In the order in which they start. */
const pending = new Map<string, Lookup>();

export function knownNames(): Known {
  return known;
}

export function remember(names: Known): void {
  for (const [name, addresses] of names) {
    known.delete(name);
    known.set(name, addresses);
  }
  for (const name of known.keys()) if (known.size > NAMES_MAX) known.delete(name);
}

export async function resolve(name: string, host: Host): Promise<readonly LookupAddress[]> {
  const lookup = lookUp(name, host);
  const slowAt = known.has(name) ? lookup.askedAt + SLOW_MILLIS : Infinity;
  await waitFor(slowAt - performance.now(), lookup);
  const addresses = known.get(name);
  if (!addresses) throw lookup.failure;
  return addresses;
}

/** Resolves the names that have no addresses yet, and waits for that only briefly. */
export async function resolveAhead(names: readonly string[], host: Host): Promise<void> {
  const slowAt = performance.now() + SLOW_MILLIS;
  const fresh = names.filter((name) => !net.isIP(name) && !known.has(name));
  for (const lookup of fresh.map((name) => lookUp(name, host)))
    await waitFor(slowAt - performance.now(), lookup);
}

function lookUp(name: string, host: Host): Lookup {
  const lookup = pending.get(name) ?? new Lookup(host);
  lookup.host = host;
  pending.set(name, lookup);
  startNext();
  return lookup;
}

/**
 * libuv runs two lookups at a time in the whole process, and one is left to the application. Only
 * while no name has an address, the other keeps a silent name from hiding the rest.
 */
function startNext(): void {
  let free = known.size > 0 ? 1 : 2;
  for (const [name, lookup] of pending) {
    if (free-- <= 0) return;
    if (lookup.isRunning) continue;
    lookup.isRunning = true;
    dns.lookup(name, { all: true, hints: dns.ADDRCONFIG }, (error, addresses) => {
      if (error) lookup.failure = error;
      else remember(new Map([[name, addresses]]));
      for (const [other, it] of pending) {
        // A running lookup delays the exit of the process, so none waits for an idle client.
        if (it !== lookup && (it.isRunning || !it.host.isIdle)) continue;
        pending.delete(other);
        it.set();
      }
      startNext();
    });
  }
}
