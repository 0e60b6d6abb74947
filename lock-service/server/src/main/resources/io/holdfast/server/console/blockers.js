// Why the holders of a lock do not get on: what their sessions wait for, who holds that, and what those wait for.
import { circle, link, lockLink, sessionLink, who } from "./parts.js";
import { ask, lockPath } from "./peer.js";
import { h } from "./view.js";
import { forAtLeast, some } from "./words.js";

/** How many sessions are read for one lock, beyond those of its own holders. */
const FURTHER_SESSIONS_MAX = 12;
const WAITS_FOLLOWED_MAX = 3;
const HOLDERS_FOLLOWED_MAX = 3;

/**
 * Follows the waits from each of these holders.
 *
 * @return a tree for each: the `holder`, its `session` if that could be read, and its `waits`, each with the trees of that
 *     lock's `holders` and the number of `more`. `isCircle` marks a holder that is also above itself
 */
export async function blockers(lock, holders) {
  let left = FURTHER_SESSIONS_MAX;

  async function grow(held, holder, above) {
    const leaf = { holder, waits: [], isCircle: !holder.kept && above.includes(holder.session) };
    if (holder.kept || leaf.isCircle || (above.length > 0 && left-- <= 0)) {
      return leaf;
    }
    try {
      const session = await ask("GET", `v1/sessions/${holder.session}`);
      // Other threads of the same program may wait for what it holds. That holds up no other program.
      const waits = session.waits.filter((each) => each.lock !== held && !session.holds.some((hold) => hold.lock === each.lock));
      const followed = waits.slice(0, WAITS_FOLLOWED_MAX).map(async (wait) => {
        const next = (await ask("GET", lockPath(wait.lock))).holders;
        const trees = next.slice(0, HOLDERS_FOLLOWED_MAX).map((each) => grow(wait.lock, each, [...above, holder.session]));
        return { ...wait, holders: await Promise.all(trees), more: next.length - trees.length };
      });
      return { ...leaf, session, waits: await Promise.all(followed), more: waits.length - followed.length };
    } catch {
      return leaf;
    }
  }

  return Promise.all(holders.map((holder) => grow(lock, holder, [])));
}

const hasCircle = (tree) => tree.isCircle || tree.waits.some((wait) => wait.holders.some(hasCircle));

function ending({ holder, session, isCircle }) {
  if (holder.kept) {
    return holder.revoked ? "had it revoked, and its work may still run" : "has released it, and the lock is kept";
  }
  return isCircle ? "completes the cycle" : session === undefined ? "may itself be waiting" : h("strong", null, "is not waiting");
}

function branch(tree) {
  const user = [who(tree.holder), ", ", sessionLink(tree.holder.session), ", "];
  if (tree.waits.length === 0) {
    return h("li", null, user, ending(tree));
  }
  return [
    tree.waits.map((wait) => h("li", null, user, "has been waiting for ", lockLink(wait.lock), forAtLeast(wait.waiter.waitedMillis),
      wait.holders.length === 0 ? ". That lock has no holder." : [". That lock is held by:",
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
