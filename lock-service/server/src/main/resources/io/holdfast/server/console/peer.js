// Talks to the peer that served this page, by the same interface as any other client. If that one does not answer or
// has no leader, the others are asked, and the one that answers is asked first from then on.

const TOKEN = "holdfast.token";
const PATIENCE_MILLIS = 8_000;

const home = new URL(".", location.href).href;
let peers = [home];

/** Why a request was not done. Without a status, no peer answered. */
export class Problem extends Error {
  constructor(status, body) {
    super(body.detail ?? body.title ?? `the peer returned status ${status}`);
    this.status = status;
    this.code = body.error ?? "";
    this.field = body.field ?? "";
    this.definite = body.definite ?? status < 500;
    /** The same request would be refused again. */
    this.refused = status >= 400 && status < 500 && status !== 408 && status !== 429;
  }
}

/** Kept in this tab alone, and forgotten with it. */
export function signIn(token) {
  if (token === "") {
    sessionStorage.removeItem(TOKEN);
  } else {
    sessionStorage.setItem(TOKEN, token);
  }
}

export function isSignedIn() {
  return sessionStorage.getItem(TOKEN) !== null;
}

/** Learns where the other peers are. */
export function meet(cluster) {
  const addresses = cluster.peers.map((peer) => peer.clientAddress).filter((address) => address !== undefined);
  const others = addresses.map((address) => `${location.protocol}//${address}/`);
  peers = [...new Set([peers[0], home, ...others])];
}

function headers(more) {
  const token = sessionStorage.getItem(TOKEN);
  if (token !== null && /[^\x20-\x7e\xa0-\xff]/.test(token)) {
    throw new Problem(400, { detail: "it contains a character that HTTP cannot carry, such as a curly quote" });
  }
  return token === null ? more : { ...more, authorization: `Bearer ${token}` };
}

/** A path with a query; parameters without a value are left out. */
export function path(base, query = {}) {
  const given = Object.entries(query).filter(([, value]) => value !== undefined && value !== "");
  return given.length === 0
    ? base
    : `${base}?${given.map(([key, value]) => `${key}=${encodeURIComponent(value)}`).join("&")}`;
}

/** The path of a lock; the slashes of its name stay. */
export function lockPath(lock) {
  return `v1/locks/${lock.split("/").map(encodeURIComponent).join("/")}`;
}

/** An id that no other request has. The browser's own UUIDs need TLS. */
export function requestId() {
  return [...crypto.getRandomValues(new Uint8Array(16))].map((byte) => byte.toString(16).padStart(2, "0")).join("");
}

async function problemOf(response) {
  try {
    return new Problem(response.status, await response.json());
  } catch {
    return new Problem(response.status, {});
  }
}

async function askOne(peer, method, where, body) {
  const request = {
    method,
    headers: headers(body === undefined ? { accept: "application/json; countdown=true" } : { "content-type": "application/json" }),
    body: body === undefined ? undefined : JSON.stringify(body),
    signal: AbortSignal.timeout(PATIENCE_MILLIS),
    cache: "no-store",
  };
  let response;
  try {
    response = await fetch(peer + where, request);
    if (response.ok) {
      return await response.json();
    }
  } catch {
    throw new Problem(0, { detail: "no peer is reachable", definite: method === "GET" });
  }
  throw await problemOf(response);
}

/** Asks the first peer that serves. What changes something is asked of one peer only, and then told as unknown. */
export async function ask(method, where, body) {
  let first = null;
  for (const peer of method === "GET" ? peers : peers.slice(0, 1)) {
    try {
      const answer = await askOne(peer, method, where, body);
      peers = [peer, ...peers.filter((other) => other !== peer)];
      return answer;
    } catch (problem) {
      if (problem.status !== 0 && problem.status !== 503) {
        throw problem;
      }
      // A response says more than silence.
      first = first?.status ? first : problem;
    }
  }
  throw first;
}

/**
 * Reads from the leader. If there is none, the answer is what this peer knew last, marked as old.
 */
export async function read(base, query = {}) {
  try {
    return await ask("GET", path(base, query));
  } catch (problem) {
    if (problem.status !== 503) {
      throw problem;
    }
    try {
      return { ...await ask("GET", path(base, { ...query, stale: true })), old: true };
    } catch {
      // A peer that lags may not know a session yet, so its refusal proves nothing.
      throw problem;
    }
  }
}

/**
 * Calls `changed` for each message of a watch, until the signal stops it or the connection ends.
 *
 * @param what "lock" or "prefix"; an empty prefix stands for every lock
 */
export async function watch([what, name], signal, changed) {
  const response = await fetch(`${peers[0]}v1/watch?${what}=${encodeURIComponent(name)}`, { headers: headers({}), signal, cache: "no-store" });
  if (!response.ok) {
    throw await problemOf(response);
  }
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let text = "";
  for (let part = await reader.read(); !part.done; part = await reader.read()) {
    const blocks = (text + part.value).split("\n\n");
    text = blocks.pop();
    blocks.filter((block) => /^data: /m.test(block)).forEach(() => changed());
  }
}
