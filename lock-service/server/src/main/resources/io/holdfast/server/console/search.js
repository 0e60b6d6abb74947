// Finds the locks that the principal may read. The API takes one prefix, so lists are merged and names are matched here.
import { scopes } from "./access.js";
import { read } from "./peer.js";

const PAGE_ROWS = 1_000;
const PAGES_MAX = 100;

/** A listing is reused for this long per page, so that searching costs the cluster one page a second on average. */
const REUSE_MILLIS_PER_PAGE = 1_000;
const REUSE_MILLIS_MIN = 3_000;

/** The last listing, by the identity that read it. Signing out, or a change of permissions, ends an identity. */
const listings = new WeakMap();

async function list(prefixes) {
  const listing = { locks: [], pages: 0, complete: true, old: false, at: new Date() };
  for (const prefix of prefixes) {
    let page = { more: true, locks: [] };
    while (page.more && listing.pages < PAGES_MAX) {
      page = await read("v1/locks", { prefix, after: page.locks.at(-1)?.lock, max: PAGE_ROWS });
      listing.locks.push(...page.locks);
      listing.pages += 1;
      listing.old ||= page.old === true;
    }
    listing.complete &&= !page.more;
  }
  return listing;
}

/** One listing serves every keystroke, also while it is still loading. */
function listing(me, prefixes) {
  const key = JSON.stringify(prefixes);
  const last = listings.get(me);
  if (last?.key !== key || performance.now() > last.until) {
    const own = { key, until: Infinity, loading: list(prefixes) };
    own.loading.then(
      ({ pages }) => { own.until = performance.now() + Math.max(REUSE_MILLIS_MIN, pages * REUSE_MILLIS_PER_PAGE); },
      () => { own.until = 0; });
    listings.set(me, own);
  }
  return listings.get(me).loading;
}

const heldMillis = (row) => (row.holder === undefined ? -1 : row.holder.heldMillis ?? 0);
const ORDERS = {
  busy: (one, other) => other.waiting - one.waiting || heldMillis(other) - heldMillis(one),
  waiting: (one, other) => other.waiting - one.waiting,
  held: (one, other) => heldMillis(other) - heldMillis(one),
  name: () => 0,
};

/** The first locks with a prefix, in one of the API's orders. */
export async function first(prefix, order, max) {
  const pages = await Promise.all(scopes(prefix).map((each) => read("v1/locks", { prefix: each, order, max })));
  const rows = pages.flatMap((page) => page.locks);
  return {
    locks: (pages.length === 1 ? rows : rows.sort(ORDERS[order])).slice(0, max),
    more: rows.length > max || pages.some((page) => page.more),
    old: pages.some((page) => page.old),
  };
}

/**
 * The locks whose name contains the text, ignoring case. Names that start with it are asked for separately, so they are
 * current, and are found even where the listing is incomplete.
 */
export async function matching(me, { prefix, text, order, max }) {
  const prefixes = scopes(prefix);
  const direct = prefixes.some((each) => text.startsWith(each))
    ? read("v1/locks", { prefix: text, max: PAGE_ROWS }) : { locks: [] };
  const [all, fresh] = await Promise.all([listing(me, prefixes), direct]);
  const wanted = text.toLowerCase();
  const rows = new Map([...all.locks.filter((row) => row.lock.toLowerCase().includes(wanted)), ...fresh.locks].map((row) => [row.lock, row]));
  const found = [...rows.values()].sort((one, other) => ORDERS[order](one, other) || (one.lock < other.lock ? -1 : 1));
  return {
    locks: found.slice(0, max),
    more: found.length > max,
    old: all.old || fresh.old,
    search: { matches: found.length, names: all.locks.length, complete: all.complete, at: all.at },
  };
}
