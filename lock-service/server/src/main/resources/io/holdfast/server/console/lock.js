// One lock: who holds it, who waits, why it does not get on, and how to free it.
import { askToEnd, askToFree } from "./free.js";
import { follow } from "./live.js";
import { circle, curl, heldFor, link, liveness, lockLink, sessionLink, state, table, terminal, waitedFor, who } from "./parts.js";
import { past } from "./past.js";
import { ask, lockPath, read } from "./peer.js";
import { h } from "./view.js";
import { count, forAtLeast, name, shell, some, span } from "./words.js";

const LINKS_MAX = 12;
const EVENTS_KEPT = 200;
const EVENTS_SHOWN = 20;
const HOLDERS_SHOWN = 10;
const EXPLAINED_MILLIS = 4_000;
const QUEUE = [
  { title: "Position", kind: "number" },
  { title: "Client", kind: "main" },
  { title: "Waiting (at least)" },
  { title: "Session" },
];

/**
 * Follows who waits for whom from a holder on: what its session waits for, who holds that, what that one waits for.
 * Ends with one that waits for nothing, or where the circle closes.
 */
async function chainFrom(lock, holder) {
  const links = [];
  const seen = new Set();
  let held = lock;
  let next = holder;
  while (next !== undefined && !seen.has(next.session) && links.length < LINKS_MAX) {
    seen.add(next.session);
    const session = await ask("GET", `v1/sessions/${next.session}`);
    // Other threads of the same program may wait for what it holds. That holds up no other program.
    const wait = session.waits.find((each) => each.lock !== held && !session.holds.some((hold) => hold.lock === each.lock));
    links.push({ holder: next, session, wait });
    held = wait?.lock;
    next = wait === undefined ? undefined : (await read(lockPath(wait.lock))).holders[0];
  }
  return { links, circle: next !== undefined && seen.has(next.session), more: links.length === LINKS_MAX };
}

export function open(app, lock) {
  let chain = null;
  let explained = { token: undefined, at: -EXPLAINED_MILLIS };
  let happened = null;
  let firstTime;
  // Waiters' events, and all of an older peer, name no client, so the names are remembered from the holders and waiters seen.
  let clients = new Map();

  async function load() {
    const known = await read(lockPath(lock));
    happened ??= await remembered();
    const mentioned = new Set(happened.map((event) => event.session));
    clients = new Map([...[...clients].filter(([session]) => mentioned.has(session)),
      ...[...known.holders, ...known.waiters].map((user) => [user.session, user.client])]);
    await explain(known.holders[0]);
    return known;
  }

  /** What the peer saw before this page was opened. */
  async function remembered() {
    try {
      const recent = await ask("GET", lockPath(lock).replace("locks", "recent"));
      firstTime = recent.firstTime;
      return recent.events.map((event) => ({ ...event, at: Date.now() - event.agoMillis }));
    } catch {
      return [];
    }
  }

  /** Costs a few questions, so a busy lock is not explained at each of its changes. */
  async function explain(holder) {
    if (holder?.token === explained.token && performance.now() - explained.at < EXPLAINED_MILLIS) {
      return;
    }
    explained = { token: holder?.token, at: performance.now() };
    try {
      chain = holder === undefined || holder.kept || !app.may("admin", "") ? null : await chainFrom(lock, holder);
    } catch {
      chain = null;
    }
  }

  function note(event) {
    if (event.event === "lock" && happened !== null && !happened.some((known) => known.index === event.index && known.type === event.type && known.token === event.token)) {
      happened = [{ at: Date.now(), ...event }, ...happened].slice(0, EVENTS_KEPT);
    }
  }

  const shown = follow(app, load, { lock }, note);

  function headline(known) {
    const [holder] = known.holders;
    const queue = known.waiting === 0 ? "No waiters."
      : `${some(known.waiting, "waiter")}${forAtLeast(known.waiters[0].waitedMillis, known.waiting === 1 ? "," : ", the first")}.`;
    if (holder === undefined) {
      return ["Free. ", queue];
    }
    const others = known.holders.length > 1 ? ` and ${some(known.holders.length - 1, "other")}` : "";
    if (holder.revoked) {
      return ["Revoked from ", who(holder), others, `, whose work may still run. Free in at most ${span(holder.keptMillisLeft ?? 0)}. `, queue];
    }
    return holder.kept
      ? ["Released by ", who(holder), ` and kept locked for ${holder.keptMillisLeft > 0 ? `another ${span(holder.keptMillisLeft)}` : "the time that it requested"}. `, queue]
      : [holder.cached ? "Cached by " : "Held by ", who(holder), others, `${forAtLeast(holder.heldMillis)}. `, queue];
  }

  function holderCard(known, holder, first) {
    const session = first ? chain?.links[0]?.session ?? null : null;
    const elsewhere = (session?.holding ?? 1) - 1;
    const fact = (title, ...content) => h("div", { key: title }, h("dt", null, title), h("dd", null, content));
    return h("section", { class: "card holder", key: `holder ${holder.token}` },
      h("h2", null, holder.revoked ? "Revoked from " : holder.kept ? "Kept after release by " : holder.cached ? "Cached by " : "Holder: ", who(holder)),
      holder.cached ? h("p", { class: "quiet" }, known.waiting > 0 ? "Recalled: the client releases it when its current use ends."
        : "The client keeps this lock between uses and releases it on request. It may not be in use.") : null,
      h("dl", null,
        fact("Held (at least)", heldFor(holder)),
        fact("Session", sessionLink(holder.session), session?.principal ? [", principal ", name(session.principal)] : null),
        session === null ? null : fact("Liveness", liveness(session)),
        fact("Owner", name(holder.owner)),
        fact("Fencing token", count(holder.token)),
        holder.mode === "exclusive" ? null
          : fact("Mode", holder.mode === "shared" ? "shared" : `${some(holder.permits, "permit")} of ${count(known.limit ?? holder.permits)}`)),
      first ? actions(known, holder, elsewhere) : null);
  }

  const command = (word) => `holdfast ${word} ${lock.startsWith("-") ? "-- " : ""}${shell(lock)}`;

  function actions(known, holder, elsewhere) {
    if (!app.may("admin", lock)) {
      return h("p", { class: "quiet" }, "Force-releasing this lock requires the admin permission, which your principal lacks.");
    }
    return h("div", { class: "actions" },
      h("div", null, h("button", { class: "danger", onclick: () => askToFree(app, known, shown.refresh) }, "Force release..."),
        h("p", { class: "quiet" }, known.holders.length > 1 ? "Revokes this lock from all holders." : "Revokes only this lock. The holder keeps its other locks.")),
      app.may("admin", "") && !holder.kept ? h("div", null,
        h("button", { onclick: () => askToEnd(app, holder.session, shown.refresh) }, `End session ${holder.session}...`),
        h("p", { class: "quiet" }, "Use this if the client is dead. ",
          elsewhere > 0 ? `Also releases ${some(elsewhere, "other lock")}.` : "It holds no other locks.")) : null);
  }

  function why() {
    if (chain === null || chain.links[0]?.wait === undefined) {
      return null;
    }
    const last = chain.links.at(-1);
    return h("section", { class: "card", key: "why" }, h("h2", null, "What is blocking the holder"),
      chain.circle ? circle()
        : h("p", null, "The holder is waiting for another lock. Start with ", who(last.holder), ", at the end of the chain."),
      h("ol", { class: "chain" }, chain.links.map(({ holder, wait }) => h("li", { key: holder.session },
        who(holder), ", ", sessionLink(holder.session), ", ",
        wait === undefined ? "is not waiting" : ["has been waiting for ", lockLink(wait.lock), `${forAtLeast(wait.waiter.waitedMillis)}. That lock is held by:`]))),
      chain.more && !chain.circle ? h("p", { class: "quiet" }, "The chain continues.") : null,
      h("p", null, h("a", { href: link("waits", "", { lock }) }, "Show the wait graph")));
  }

  function holders(known) {
    const shown = known.holders.slice(0, HOLDERS_SHOWN);
    const more = known.holders.length - shown.length;
    return [shown.map((holder, place) => holderCard(known, holder, place === 0)),
      more > 0 ? h("p", { class: "quiet" }, `${some(more, "more holder")}.`) : null];
  }

  function value(known) {
    return known.value === undefined ? null : h("section", { class: "card", key: "value" },
      h("h2", null, "Published value"), h("pre", { tabindex: 0 }, h("code", null, known.value)));
  }

  function queue(known) {
    return known.waiting === 0 ? null : h("section", { class: "card flush", key: "queue" },
      h("h2", null, `Queue: ${some(known.waiting, "waiter")}`),
      table("Queue", QUEUE, known.waiters.map((waiter, place) => ({
        key: `${waiter.session} ${waiter.index}`,
        cells: [place + 1, h("span", null, who(waiter)), waitedFor(waiter), sessionLink(waiter.session)],
      }))),
      known.waiting > known.waiters.length ? h("p", { class: "quiet" }, `Showing the first ${count(known.waiters.length)}.`) : null);
  }

  function history() {
    return past((happened ?? []).map((event) => ({ client: clients.get(event.session), ...event })), shown.data.holders, firstTime, EVENTS_SHOWN);
  }

  return {
    title: lock,
    view: () => [
      h("p", { class: "crumb" }, h("a", { href: link("locks") }, "Locks")),
      h("h1", { class: "lock-name" }, name(lock)),
      state(shown),
      shown.data === null ? (shown.problem === null ? h("p", { class: "waiting" }, "Loading...") : null) : [
        h("p", { class: "headline" }, headline(shown.data)),
        why(),
        shown.data.holders.length + shown.data.waiting === 0 ? history() : h("div", { class: "columns", key: "columns" },
          h("div", null, holders(shown.data), value(shown.data), shown.data.waiting === 0 ? null : history()),
          h("div", null, queue(shown.data) ?? history())),
      ],
      terminal(command("locks"), command("history"), curl(lockPath(lock)), command("force-release")),
    ],
    close: shown.stop,
  };
}
