// Who waits for whom: those who hold up others, and behind them all who wait.
import { may, scopes } from "./access.js";
import { follow } from "./live.js";
import { circle, curl, link, lockLink, readable, sessionLink, state, terminal, who } from "./parts.js";
import { lockPath, path, read } from "./peer.js";
import { first } from "./search.js";
import { h } from "./view.js";
import { count, forAtLeast, some } from "./words.js";

const LOCKS_MAX = 60;
const WAITERS_SHOWN = 6;
const LONG_CHAIN = 3;

/** The locks with the longest queues and the one that was asked for, each with its holders and its queue. */
async function look(wanted) {
  const page = await first("", "waiting", LOCKS_MAX);
  const names = new Set([...page.locks.map((row) => row.lock), ...wanted === undefined ? [] : [wanted]]);
  const locks = await Promise.all([...names].map((lock) => read(lockPath(lock))));
  return { locks: locks.filter((lock) => lock.waiters.length > 0), more: page.more, old: page.old || locks.some((lock) => lock.old) };
}

/** Threads of one program wait for each other every day, and that is no circle. */
const isOwn = (lock, waiter) => lock.holders.some((holder) => holder.session === waiter.session);

/**
 * Puts the waits in order. Each tree begins with a session that holds up others and does not wait itself; where there is none,
 * sessions wait for each other in a circle, and any of them is the beginning.
 */
export function trees(locks) {
  const held = new Map();
  const waits = new Map();
  const holders = new Map();
  for (const lock of locks) {
    for (const holder of lock.holders.filter((each) => !each.kept)) {
      held.set(holder.session, [...held.get(holder.session) ?? [], lock]);
      holders.set(holder.session, holder);
    }
    for (const waiter of lock.waiters.filter((each) => !isOwn(lock, each))) {
      waits.set(waiter.session, [...waits.get(waiter.session) ?? [], lock]);
    }
  }
  const reached = new Set();

  function grow(user, above, isOwnWait = false) {
    const { session } = user;
    const isCircle = !isOwnWait && above.includes(session);
    // A session that waits for several locks has one place with all that it holds itself.
    const isShown = isOwnWait || reached.has(session);
    reached.add(session);
    const locks = isShown ? [] : (held.get(session) ?? []).map((lock) => ({
      lock,
      waiters: lock.waiters.map((waiter) => ({ waiter, ...grow(waiter, [...above, session], isOwn(lock, waiter)) })),
    }));
    const below = locks.flatMap((each) => each.waiters);
    // A request that waits behind several holders, or for several locks, has several places in the tree.
    const blocked = new Set(below.flatMap((each) => [`${each.session} ${each.waiter.index}`, ...each.blocked]));
    return {
      session,
      user,
      isCircle,
      locks,
      hasCircle: isCircle || below.some((each) => each.hasCircle),
      blocked,
      holdsUp: blocked.size,
      depth: below.length === 0 ? 0 : 1 + Math.max(...below.map((each) => each.depth)),
    };
  }

  const free = [...held.keys()].filter((session) => !waits.has(session));
  const found = free.map((session) => grow(holders.get(session), []));
  for (const session of held.keys()) {
    if (!reached.has(session)) {
      found.push(grow(holders.get(session), []));
    }
  }
  return found.sort((one, other) => other.hasCircle - one.hasCircle || other.holdsUp - one.holdsUp);
}

function touches(tree, wanted) {
  return String(tree.session) === wanted.session
    || tree.locks.some((each) => each.lock.lock === wanted.lock || each.waiters.some((waiter) => touches(waiter, wanted)));
}

function box(node, ...more) {
  return h("div", { class: `node${node.isCircle ? " bad" : ""}` }, h("span", null, who(node.user)),
    h("span", { class: "quiet" }, sessionLink(node.session), ...more));
}

function waiters(lock) {
  // Who holds up others stands before those who only wait.
  const sorted = [...lock.waiters].sort((one, other) => (other.holdsUp + other.isCircle) - (one.holdsUp + one.isCircle));
  const shown = sorted.filter((each, place) => place < WAITERS_SHOWN || each.holdsUp > 0 || each.isCircle);
  const rest = lock.lock.waiting - shown.length;
  return h("ul", null,
    shown.map((each) => h("li", { key: `${each.session} ${each.waiter.index}` },
      box(each, each.isCircle ? ", completes the cycle" : `, waiting${forAtLeast(each.waiter.waitedMillis)}`), held(each))),
    rest > 0 ? h("li", { key: "rest" }, h("div", { class: "node quiet" }, `and ${some(rest, "other")}`)) : null);
}

function held(node) {
  return node.locks.length === 0 ? null : h("ul", null, node.locks.map((each) => h("li", { key: each.lock.lock },
    h("div", { class: "node lock" }, h("span", null, "holds ", lockLink(each.lock.lock)), h("span", { class: "quiet" }, some(each.lock.waiting, "waiter"))),
    waiters(each))));
}

function title(tree) {
  if (tree.hasCircle) {
    return circle();
  }
  return h("h2", null, who(tree.user), ` blocks ${some(tree.holdsUp, "request")} `,
    tree.depth >= LONG_CHAIN ? h("span", { class: "badge warn" }, `chain of ${count(tree.depth)} locks`) : null);
}

export function open(app, unused, query) {
  const wanted = { lock: query.get("lock") ?? undefined, session: query.get("session") ?? undefined };
  const isNarrow = wanted.lock !== undefined || wanted.session !== undefined;
  const shown = follow(app, () => look(wanted.lock));

  function view(data) {
    const all = trees(data.locks);
    const found = isNarrow ? all.filter((tree) => touches(tree, wanted)) : all;
    const unheld = data.locks.filter((lock) => lock.holders.every((holder) => holder.kept)
      && (!isNarrow || lock.lock === wanted.lock || lock.waiters.some((waiter) => String(waiter.session) === wanted.session)));
    const isPartial = data.more || !may("read", "");
    return [
      h("p", { class: "quiet" }, "Start at the top of each tree: that session blocks everything below it",
        isPartial ? ". It may itself wait for a lock that is not shown." : "."),
      isNarrow ? h("p", null, "Only waits that involve ", wanted.lock === undefined ? sessionLink(wanted.session) : lockLink(wanted.lock), ". ",
        h("a", { href: link("waits") }, "Show all")) : null,
      found.length + unheld.length === 0 ? h("div", { class: "empty" }, h("p", null, isPartial ? "No waiters on these locks." : "No waiters.")) : null,
      h("div", { class: "trees", key: "trees" }, found.map((tree) => h("section", { class: "card", key: tree.session }, title(tree),
        h("div", { class: "waits", tabindex: 0, role: "group", "aria-label": `Requests blocked by session ${tree.session}` },
          h("ul", null, h("li", null, box(tree), held(tree))))))),
      unheld.length === 0 ? null : h("section", { class: "card", key: "unheld" }, h("h2", null, "Queues without an active holder"),
        h("ul", { class: "chain" }, unheld.map((lock) => h("li", { key: lock.lock }, lockLink(lock.lock), `: ${some(lock.waiting, "waiter")}`,
          lock.holders.length === 0 ? "" : lock.holders.some((holder) => holder.revoked) ? ", revoked" : ", kept after its release")))),
      data.more ? h("p", { class: "quiet" }, `Showing the ${count(LOCKS_MAX)} locks with the longest queues.`) : null,
    ];
  }

  return {
    title: "Wait graph",
    view: () => [
      h("h1", null, "Wait graph"),
      state(shown),
      readable(),
      shown.data === null ? null : view(shown.data),
      terminal("holdfast top", ...scopes("").map((prefix) => curl(path("v1/locks", { prefix, order: "waiting" })))),
    ],
    close: shown.stop,
  };
}
