// Why the holders of a lock do not get on: what their sessions wait for, who holds that, and what those wait for.
import { circle, link, lockLink, sessionLink, who } from "./parts.js";
import { ask, lockPath } from "./peer.js";
import { h } from "./view.js";
import { forAtLeast, some } from "./words.js";

/** How many sessions are read for one lock, beyond those of its own holders. */
const FURTHER_SESSIONS_MAX = 12;
const WAITS_FOLLOWED_MAX = 3;
const HOLDERS_FOLLOWED_MAX = 3;

/** Reads each session and lock that these holders wait for, directly or not, once. What could not be read has no value. */
async function explore(lock, holders) {
  const sessions = new Map();
  const locks = new Map();

  async function readSession(held, holder) {
    if (holder.kept || sessions.has(holder.session) || sessions.size >= holders.length + FURTHER_SESSIONS_MAX) {
      return;
    }
    sessions.set(holder.session, undefined);
    const session = await ask("GET", `v1/sessions/${holder.session}`);
    // Other threads of the same program may wait for what it holds. That holds up no other program.
    const waits = session.waits.filter((each) => each.lock !== held && !session.holds.some((hold) => hold.lock === each.lock));
    sessions.set(holder.session, { session, waits });
    await Promise.allSettled(waits.slice(0, WAITS_FOLLOWED_MAX).map((wait) => readLock(wait.lock)));
  }

  async function readLock(wanted) {
    if (!locks.has(wanted)) {
      locks.set(wanted, undefined);
      locks.set(wanted, (await ask("GET", lockPath(wanted))).holders);
      await Promise.allSettled(locks.get(wanted).slice(0, HOLDERS_FOLLOWED_MAX).map((each) => readSession(wanted, each)));
    }
  }

  await Promise.allSettled(holders.map((holder) => readSession(lock, holder)));
  return { sessions, locks };
}

/**
 * Follows the waits from each of these holders. A session's waits appear once, so the trees are no larger than what was read.
 *
 * @return a tree for each: the `holder`, its `session` if that could be read, and its `waits`, each with the trees of that
 *     lock's `holders` if it `isRead`, and the number of `more`. `isCircle` marks a holder that is also above itself,
 *     and `isRepeated` one whose waits appear earlier
 */
export async function blockers(lock, holders) {
  const { sessions, locks } = await explore(lock, holders);
  const grown = new Set();

  function grow(holder, above) {
    const { session, waits = [] } = (!holder.kept && sessions.get(holder.session)) || {};
    if (waits.length === 0 || grown.has(holder.session)) {
      const isRepeated = waits.length > 0;
      return { holder, session, waits: [], isRepeated, isCircle: isRepeated && above.includes(holder.session) };
    }
    grown.add(holder.session);
    const followed = waits.slice(0, WAITS_FOLLOWED_MAX).map((wait) => {
      const all = locks.get(wait.lock) ?? [];
      // Any holder that is known to wait may close a cycle.
      const shown = all.filter((each, place) => place < HOLDERS_FOLLOWED_MAX || sessions.get(each.session)?.waits.length > 0);
      return { ...wait, isRead: locks.get(wait.lock) !== undefined, more: all.length - shown.length,
        holders: shown.map((each) => grow(each, [...above, holder.session])) };
    });
    return { holder, session, waits: followed, more: waits.length - followed.length };
  }

  return holders.map((holder) => grow(holder, []));
}

const hasCircle = (tree) => tree.isCircle || tree.waits.some((wait) => wait.holders.some(hasCircle));

function ending({ holder, session, isCircle, isRepeated }) {
  if (holder.kept) {
    return holder.revoked ? "had it revoked, and its work may still run" : "has released it, and the lock is kept";
  }
  return isCircle ? "completes the cycle" : isRepeated ? "is waiting, as shown above"
    : session === undefined ? "may itself be waiting" : h("strong", null, "is not waiting");
}

function branch(tree) {
  const user = [who(tree.holder), ", ", sessionLink(tree.holder.session), ", "];
  if (tree.waits.length === 0) {
    return h("li", null, user, ending(tree));
  }
  return [
    tree.waits.map((wait) => h("li", null, user, "has been waiting for ", lockLink(wait.lock), forAtLeast(wait.waiter.waitedMillis),
      !wait.isRead ? ". That lock could not be read." : wait.holders.length === 0 ? ". That lock has no holder." : [". That lock is held by:",
        h("ul", { class: "chain" }, wait.holders.map(branch), wait.more > 0 ? h("li", { class: "quiet" }, some(wait.more, "more holder")) : null)])),
    tree.more > 0 ? h("li", null, user, `has ${some(tree.more, "more wait")}`) : null,
  ];
}

/** The section of a lock's page, if a holder is waiting. */
export function why(lock, trees) {
  const blocked = trees.filter((tree) => tree.waits.length > 0);
  return blocked.length === 0 ? null : h("section", { class: "card", key: "why" },
    h("h2", null, `What is blocking the ${trees.length > 1 ? "holders" : "holder"}`),
    blocked.some(hasCircle) ? circle() : h("p", null, "A holder is waiting for another lock. Start at the end of the chain."),
    h("ul", { class: "chain" }, blocked.map(branch)),
    h("p", null, h("a", { href: link("waits", "", { lock }) }, "Show the wait graph")));
}
